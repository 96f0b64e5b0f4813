using System.Collections.Concurrent;
using System.Net;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport;
using Google.Protobuf;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Network;

/// <summary>Connects the node with its <see cref="NodeTransport"/>, which Akka.Remote creates.</summary>
/// <param name="identity">Null without a cluster secret: connections are then not encrypted.</param>
/// <param name="log">Where failed connections are reported.</param>
internal sealed class TransportSetup(LinkIdentity? identity, ILogger log) : Setup
{
    public LinkIdentity? Identity => identity;

    public ConnectionFailures Failures { get; } = new(log, TimeProvider.System);

    /// <summary>The peers to which Akka.Remote is opening a connection.</summary>
    public ConcurrentDictionary<HostPort, bool> Associating { get; } = new();

    /// <summary>Splits the network in <c>gossip dev</c>; null everywhere else.</summary>
    public Testing.DevFileWatcher? Dev { get; init; }

    /// <summary>Null outside tests.</summary>
    public Testing.LinkFaults? Faults { get; init; }

    /// <summary>Set when the transport listens.</summary>
    public FrameTransport? Frames { get; set; }
}

/// <summary>The connections of Akka.Remote, over a <see cref="NodePort"/>.</summary>
/// <remarks>
/// Akka's own transport loses the first message of a connection if it arrives before Akka has registered its reader, which happens with TLS
/// when two nodes connect at the same moment. This one keeps messages until the reader is registered. The settings are those of Akka's
/// transport.
/// </remarks>
internal sealed class NodeTransport : Transport
{
    private readonly TransportSetup _setup;
    private readonly NodePort _port;
    private readonly ConcurrentDictionary<MessagePipe, bool> _open = new();
    private readonly TaskCompletionSource<IAssociationEventListener> _owner = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Address _local = Address.AllSystems;
    private volatile bool _isStopped;

    /// <summary>Called by Akka.Remote.</summary>
    public NodeTransport(ActorSystem system, Config config)
    {
        _setup = system.Settings.Setup.Get<TransportSetup>().Value;
        (System, Config, SchemeIdentifier) = (system, config, _setup.Identity is null ? "tcp" : "ssl.tcp");
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 128_000;
        _port = new NodePort(_setup.Identity, (int)MaximumPayloadBytes, config.GetTimeSpan("connection-timeout"));
    }

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var bind = Config.GetString("hostname");
        var port = await _port.ListenAsync(new IPEndPoint(IPAddress.TryParse(bind, out var ip) ? ip : (await Dns.GetHostAddressesAsync(bind))[0], Config.GetInt("port")), ServeAsync);
        var host = Config.GetString("public-hostname") is { Length: > 0 } name ? name : bind;
        _local = new Address(SchemeIdentifier, System.Name, host, Config.GetInt("public-port") is > 0 and var known ? known : port);
        _setup.Frames = new FrameTransport(_port, _local.WithProtocol(string.Join('.', ["akka", .. Config.GetStringList("applied-adapters", []), SchemeIdentifier])), _setup);
        return (_local, _owner);
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var peer = new HostPort(remoteAddress.Host!, remoteAddress.Port!.Value);
        if (IsCut()) throw new InvalidAssociationException($"The network is split in the dashboard of gossip dev. {remoteAddress}");
        _setup.Associating[peer] = true;
        try
        {
            var association = new Association(_local, remoteAddress, await _port.ConnectAsync(peer), IsCut);
            _ = RunAsync(association, ReceiveHandshakeAsync(association.Pipe, peer));
            return association;
        }
        catch (Exception failed)
        {
            EndAssociating(peer, failed);
            throw new InvalidAssociationException($"{failed.GetBaseException().Message} {remoteAddress}", failed);
        }

        // An incoming connection does not name its node, so each node cuts the connections that it has opened.
        bool IsCut() => _setup.Dev?.IsCut(_local.Port!.Value, remoteAddress.Port!.Value) == true;
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        _isStopped = true;
        await Task.WhenAll(_open.Keys.Select(pipe => pipe.CloseAsync()));
        await _port.StopAsync();
        return true;
    }

    private async Task ServeAsync(MessagePipe pipe, byte[] first, IPEndPoint from)
    {
        var owner = await _owner.Task;
        if (FrameTransport.TryReadGreeting(first, out var peer, out var to))
        {
            await _setup.Frames!.AcceptAsync(pipe, peer, to);
            return;
        }

        var association = new Association(_local, new Address(SchemeIdentifier, System.Name, $"{from.Address}", from.Port), pipe, () => false);
        owner.Notify(new InboundAssociation(association));
        await RunAsync(association, Task.FromResult<byte[]?>(first));
    }

    /// <summary>The first message of a connection that this node has opened; null if none arrives.</summary>
    private async Task<byte[]?> ReceiveHandshakeAsync(MessagePipe pipe, HostPort peer)
    {
        try
        {
            var answer = await NodePort.ReceiveAnswerAsync(pipe, _port.Patience);
            EndAssociating(peer, failure: null);
            return answer;
        }
        catch (Exception failed) when (failed is IOException or TimeoutException)
        {
            EndAssociating(peer, failed);
            return null;
        }
    }

    private void EndAssociating(HostPort peer, Exception? failure)
    {
        _setup.Associating.TryRemove(peer, out _);
        if (failure is null) _setup.Failures.Connected(peer);
        else if (!_isStopped) _setup.Failures.Failed(peer, failure);
    }

    private async Task RunAsync(Association association, Task<byte[]?> first)
    {
        _open[association.Pipe] = true;
        try
        {
            if (!_isStopped) await association.ReadAsync(first);
        }
        finally
        {
            association.Pipe.Abort();
            _open.TryRemove(association.Pipe, out _);
        }
    }

    private sealed class Association(Address local, Address remote, MessagePipe pipe, Func<bool> isCut) : AssociationHandle(local, remote)
    {
        public MessagePipe Pipe => pipe;

        /// <summary>After false, Akka keeps the message and tries again later.</summary>
        public override bool Write(ByteString payload)
        {
            if (isCut()) pipe.Abort();
            return pipe.TrySend(payload.Span);
        }

        [Obsolete("Akka calls the overload with a reason.")]
        public override void Disassociate() => _ = pipe.CloseAsync();

        public async Task ReadAsync(Task<byte[]?> first)
        {
            // Akka sets the source when it is ready.
            if (await Task.WhenAny(ReadHandlerSource.Task, pipe.Closed) == pipe.Closed) return;
            var listener = await ReadHandlerSource.Task;
            for (var message = await first; message is not null && !isCut(); message = await pipe.ReceiveAsync())
                listener.Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(message)));
            listener.Notify(new Disassociated(DisassociateInfo.Unknown));
        }
    }
}
