using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using GossipCluster.Actors.Links;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Testing;

namespace GossipCluster.Node.Network;

/// <summary>Direct connections for frames. They share the port and the TLS of Akka.Remote.</summary>
/// <remarks>Each side first sends a greeting with its own address and that of the other. No message of Akka.Remote starts with a zero byte, so the port can tell the two kinds apart.</remarks>
internal sealed class FrameTransport(NodePort port, Address self, TransportSetup setup) : IFrameTransport
{
    private readonly string _self = $"{self.Host}:{self.Port}";

    // The peers to which a patient attempt runs: see NodePort.BriefPatience.
    private readonly ConcurrentDictionary<HostPort, bool> _patient = new();
    private volatile IActorRef? _links;

    public IActorRef? Links
    {
        get => _links;
        set => _links = value;
    }

    private static ReadOnlySpan<byte> Greeting => "\0frames 1 "u8;

    /// <summary>Reads the sender and the receiver of a greeting. False for any other message.</summary>
    public static bool TryReadGreeting(ReadOnlySpan<byte> message, out HostPort peer, out string to)
    {
        (peer, to) = (default, string.Empty);
        if (message.Length > 2 * FrameHead.AddressBytesMax || !message.StartsWith(Greeting)) return false;
        if (Encoding.UTF8.GetString(message[Greeting.Length..]).Split(' ') is not [var sender, var receiver, ..]) return false;
        to = receiver;
        return HostPort.TryParse(sender, out peer);
    }

    public void Connect(string address) => _ = Task.Run(() => ConnectAsync(address));

    public bool IsAssociating(string address) => TryPeerOf(address, out var peer) && setup.Associating.ContainsKey(peer);

    /// <summary>Runs a connection that another node has opened.</summary>
    public async Task AcceptAsync(MessagePipe pipe, HostPort peer, string to)
    {
        // The old address of another node can lead here. The end of that connection would close the good ones too.
        if (!to.Equals(_self, StringComparison.OrdinalIgnoreCase)) return;
        if (_links is { } links && MayConnect(peer) && pipe.TrySend(GreetingTo(peer))) await RunAsync(pipe, peer, links);
    }

    private static bool TryPeerOf(string address, out HostPort peer) =>
        HostPort.TryParse(address[(address.IndexOf('@', StringComparison.Ordinal) + 1)..], out peer);

    private async Task ConnectAsync(string address)
    {
        if (!TryPeerOf(address, out var peer) || !MayConnect(peer)) return;
        MessagePipe? pipe = null;
        try
        {
            pipe = await OpenAsync(peer);
            if (_links is { } links) await RunAsync(pipe, peer, links);
        }
        catch (Exception failed)
        {
            // The links try again, and report that the node is unreachable.
            setup.Failures.Failed(peer, failed);
            if (failed is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
                _links?.Tell(new IFrameTransport.Refused(address), ActorRefs.NoSender);
        }
        finally
        {
            pipe?.Abort();
        }
    }

    /// <summary>Connects, and exchanges the greetings.</summary>
    private async Task<MessagePipe> OpenAsync(HostPort peer)
    {
        var isPatient = _patient.TryAdd(peer, true);
        var limit = isPatient ? port.Patience : NodePort.BriefPatience;
        MessagePipe? pipe = null;
        try
        {
            pipe = await port.AttemptAsync(peer, limit);
            pipe.TrySend(GreetingTo(peer));
            var answer = await NodePort.ReceiveAnswerAsync(pipe, limit);
            return TryReadGreeting(answer, out _, out _) ? pipe : throw new IOException("the answer does not come from a node");
        }
        catch
        {
            pipe?.Abort();
            throw;
        }
        finally
        {
            if (isPatient) _patient.TryRemove(peer, out _);
        }
    }

    private async Task RunAsync(MessagePipe pipe, HostPort peer, IActorRef links)
    {
        var connection = new Connection(self.WithHost(peer.Host).WithPort(peer.Port).ToString(), pipe);
        using var faulty = setup.Faults?.Wrap(connection, peer, links);
        var shown = (IFrameConnection?)faulty ?? connection;
        links.Tell(new IFrameTransport.Opened(shown), ActorRefs.NoSender);
        DelayLine<PooledBytes>? delayed = null;
        var isUnused = true;
        try
        {
            while (await pipe.ReceiveAsync(PooledBytes.CopyOf) is { } frame && ReferenceEquals(links, _links) && !IsCutInDev(peer))
            {
                if (isUnused) setup.Failures.Connected(peer);
                isUnused = false;
                if (faulty is not null && !await faulty.PassesAsync(frame.Memory.Length)) continue;
                if (delayed is null && setup.Dev?.DelayBetween(self.Port!.Value, peer.Port) is { Ticks: > 0 } delay)
                    delayed = new DelayLine<PooledBytes>(delay, TimeProvider.System, Deliver);
                if (delayed is null) Deliver(frame);
                else await delayed.AddAsync(frame);
            }
        }
        finally
        {
            if (delayed is not null) await delayed.CompleteAsync();
            links.Tell(new IFrameTransport.Closed(shown) { WasUnused = isUnused }, ActorRefs.NoSender);
        }

        void Deliver(PooledBytes frame) => links.Tell(new IFrameTransport.Received(frame), ActorRefs.NoSender);
    }

    private byte[] GreetingTo(HostPort peer) => [.. Greeting, .. Encoding.UTF8.GetBytes($"{_self} {peer}")];

    private bool MayConnect(HostPort peer) => !IsCutInDev(peer) && setup.Faults?.IsCut(peer) != true;

    private bool IsCutInDev(HostPort peer) => setup.Dev?.IsCut(self.Port!.Value, peer.Port) == true;

    private sealed class Connection(string address, MessagePipe pipe) : IFrameConnection
    {
        public string Address => address;

        public void Send(ReadOnlySpan<byte> frame)
        {
            if (!pipe.TrySend(frame)) Close();
        }

        public void Close() => pipe.Abort();
    }
}
