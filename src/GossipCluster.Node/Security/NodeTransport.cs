using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace GossipCluster.Node.Security;

/// <summary>Gives the node's identity to <see cref="NodeTransport"/>, which Akka.Remote creates.</summary>
/// <param name="identity">Null without a cluster secret: connections are then not encrypted.</param>
/// <param name="log">Where failed connections are reported.</param>
internal sealed class TransportSetup(LinkIdentity? identity, ILogger log) : Setup
{
    public LinkIdentity? Identity => identity;

    public ILogger Log => log;

    /// <summary>Splits the network in <c>gossip dev</c>; null everywhere else.</summary>
    public Testing.DevFileWatcher? Dev { get; init; }
}

/// <summary>The connections of Akka.Remote: TCP, with mutual TLS if the node has a cluster secret.</summary>
/// <remarks>
/// Akka's own transport loses the first message of a connection if it arrives before Akka has registered its reader, which happens with TLS when two nodes connect at the same moment
/// (decision 0033). This one reads only for a registered reader. Each message is preceded by its length in four bytes, as in Akka's, and the settings are those of Akka's.
/// </remarks>
internal sealed partial class NodeTransport : Transport, IDisposable
{
    private const int Backlog = 512;

    // Strangers can open connections. Each one has to prove itself in time, and the number of handshakes is limited, also for each address.
    private const int HandshakesOfAddressMax = 64;
    private const int HandshakesMax = 4_096;

    private readonly LinkIdentity? _identity;
    private readonly ILogger _log;
    private readonly Testing.DevFileWatcher? _dev;
    private readonly TimeSpan _connectTimeout;
    private readonly ConcurrentDictionary<Connection, bool> _open = new(ReferenceEqualityComparer.Instance);
    private readonly CancellationTokenSource _stopped = new();
    private readonly AddressCounter _handshakes = new();
    private Socket? _listener;
    private Address _local = Address.AllSystems;

    /// <summary>Called by Akka.Remote.</summary>
    public NodeTransport(ActorSystem system, Config config)
    {
        var setup = system.Settings.Setup.Get<TransportSetup>().Value;
        (_identity, _log, _dev) = (setup.Identity, setup.Log, setup.Dev);
        (System, Config, SchemeIdentifier) = (system, config, _identity is null ? "tcp" : "ssl.tcp");
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 128_000;
        _connectTimeout = config.GetTimeSpan("connection-timeout");
    }

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var endpoint = await EndpointOfAsync(Config.GetString("hostname"), Config.GetInt("port"));
        _listener = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (endpoint.Address.Equals(IPAddress.IPv6Any)) _listener.DualMode = true;
        _listener.Bind(endpoint);
        _listener.Listen(Backlog);
        var port = ((IPEndPoint)_listener.LocalEndPoint!).Port;
        var host = Config.GetString("public-hostname") is { Length: > 0 } name ? name : Config.GetString("hostname");
        _local = new Address(SchemeIdentifier, System.Name, host, Config.GetInt("public-port") is > 0 and var known ? known : port);
        var listens = new TaskCompletionSource<IAssociationEventListener>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = AcceptAsync(_listener, listens.Task);
        return (_local, listens);
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? stream = null;
        try
        {
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stopped.Token);
            patience.CancelAfter(_connectTimeout);
            if (IsCut()) throw new IOException("The network is split in the dashboard of gossip dev.");
            await socket.ConnectAsync(remoteAddress.Host!, remoteAddress.Port!.Value, patience.Token);
            stream = new NetworkStream(socket, ownsSocket: true);
            if (_identity is not null)
            {
                var tls = new SslStream(stream);
                stream = tls;
                await tls.AuthenticateAsClientAsync(_identity.ClientOptions($"{remoteAddress.Host}:{remoteAddress.Port}"), patience.Token);
            }

            return Open(stream, remoteAddress, _dev is null ? null : IsCut);
        }
        catch (Exception failed)
        {
            if (stream is not null) await stream.DisposeAsync();
            socket.Dispose();
            throw new InvalidAssociationException($"{failed.GetBaseException().Message} {remoteAddress}", failed);
        }

        // An incoming connection does not name its node, so each node cuts the connections that it has opened.
        bool IsCut() => _dev?.IsCut(_local.Port!.Value, remoteAddress.Port!.Value) == true;
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        _listener?.Dispose();
        await Task.WhenAll(_open.Keys.Select(connection => connection.CloseAsync()));
        await _stopped.CancelAsync();
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _listener?.Dispose();
        _stopped.Dispose();
    }

    private static async Task<IPEndPoint> EndpointOfAsync(string host, int port) =>
        new(IPAddress.TryParse(host, out var ip) ? ip : (await Dns.GetHostAddressesAsync(host))[0], port);

    private async Task AcceptAsync(Socket listener, Task<IAssociationEventListener> listens)
    {
        var owner = await listens;
        while (!_stopped.IsCancellationRequested)
        {
            try
            {
                var socket = await listener.AcceptAsync(_stopped.Token);
                _ = Task.Run(() => WelcomeAsync(socket, owner));
            }
            catch (Exception ended) when (ended is ObjectDisposedException or OperationCanceledException)
            {
                return;
            }
            catch (SocketException)
            {
                // The other side has closed the connection already, or the process has too many open files.
                await Task.Delay(10);
            }
        }
    }

    private async Task WelcomeAsync(Socket socket, IAssociationEventListener owner)
    {
        IPAddress? address = null;
        Stream? stream = null;
        try
        {
            socket.NoDelay = true;
            var peer = (IPEndPoint)socket.RemoteEndPoint!;
            address = peer.Address.IsIPv4MappedToIPv6 ? peer.Address.MapToIPv4() : peer.Address;
            if (_handshakes.Enter(address) <= HandshakesOfAddressMax && _handshakes.Total <= HandshakesMax)
            {
                using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stopped.Token);
                patience.CancelAfter(_connectTimeout);
                stream = new NetworkStream(socket, ownsSocket: true);
                if (_identity is not null)
                {
                    var tls = new SslStream(stream);
                    stream = tls;
                    await tls.AuthenticateAsServerAsync(_identity.ServerOptions($"{address}"), patience.Token);
                }

                owner.Notify(new InboundAssociation(Open(stream, new Address(SchemeIdentifier, System.Name, $"{address}", peer.Port))));
                stream = null;
                return;
            }
        }
        catch (Exception refused)
        {
            // Whatever a stranger sends, it costs only its own connection.
            SayFailed(_log, refused, address);
        }
        finally
        {
            if (address is not null) _handshakes.Leave(address);
        }

        if (stream is not null) await stream.DisposeAsync();
        socket.Dispose();
    }

    private Connection Open(Stream stream, Address remote, Func<bool>? isCut = null)
    {
        var connection = new Connection(_local, remote, stream, (int)MaximumPayloadBytes, isCut);
        _open[connection] = true;
        _ = connection.RunAsync().ContinueWith(_ => _open.TryRemove(connection, out var _), TaskScheduler.Default);
        return connection;
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "A connection from {Address} failed")]
    private static partial void SayFailed(ILogger log, Exception error, IPAddress? address);

    /// <summary>One connection: a loop that writes what waits, and one that reads.</summary>
    private sealed class Connection(Address local, Address remote, Stream stream, int messageBytesMax, Func<bool>? isCut) : AssociationHandle(local, remote)
    {
        private const int LengthBytes = 4;
        private const int FlushBytes = 64 << 10;

        // Beyond this, Akka keeps the messages and tries again later.
        private const long WaitingBytesMax = 16 << 20;

        private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(2);

        private readonly Channel<ByteString> _outgoing = Channel.CreateUnbounded<ByteString>(new UnboundedChannelOptions { SingleReader = true });
        private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private long _waiting;

        public override bool Write(ByteString payload)
        {
            if (Interlocked.Read(ref _waiting) > WaitingBytesMax || !_outgoing.Writer.TryWrite(payload)) return false;
            Interlocked.Add(ref _waiting, payload.Length);
            return true;
        }

        [Obsolete("Akka calls the overload with a reason.")]
        public override void Disassociate() => _ = CloseAsync();

        /// <summary>Sends what waits, and closes the connection.</summary>
        public async Task CloseAsync()
        {
            _outgoing.Writer.TryComplete();
            await Task.WhenAny(_closed.Task, Task.Delay(ClosePatience));
            await stream.DisposeAsync();
        }

        /// <summary>Runs until either side closes the connection.</summary>
        public async Task RunAsync()
        {
            var reading = ReadAsync();
            try
            {
                await WriteAsync();
            }
            finally
            {
                _closed.TrySetResult();
                await stream.DisposeAsync();
            }

            await reading;
        }

        private async Task WriteAsync()
        {
            try
            {
                var writer = PipeWriter.Create(stream);
                while (await _outgoing.Reader.WaitToReadAsync() && isCut?.Invoke() != true)
                {
                    while (_outgoing.Reader.TryRead(out var payload))
                    {
                        BinaryPrimitives.WriteInt32LittleEndian(writer.GetSpan(LengthBytes), payload.Length);
                        writer.Advance(LengthBytes);
                        writer.Write(payload.Span);
                        Interlocked.Add(ref _waiting, -payload.Length);
                        if (writer.UnflushedBytes >= FlushBytes) await writer.FlushAsync();
                    }

                    await writer.FlushAsync();
                }
            }
            catch (Exception broken) when (broken is IOException or ObjectDisposedException or InvalidOperationException)
            {
                _outgoing.Writer.TryComplete();
            }
        }

        private async Task ReadAsync()
        {
            // Akka sets the source when it is ready. Until then, nothing is read.
            if (await Task.WhenAny(ReadHandlerSource.Task, _closed.Task) == _closed.Task) return;
            var listener = await ReadHandlerSource.Task;
            try
            {
                var reader = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: FlushBytes));
                while (true)
                {
                    var read = await reader.ReadAsync();
                    if (isCut?.Invoke() == true) break;
                    var rest = read.Buffer;
                    while (TryTake(ref rest) is { } payload) listener.Notify(new InboundPayload(payload));
                    reader.AdvanceTo(rest.Start, rest.End);
                    if (read.IsCompleted) break;
                }
            }
            catch (Exception broken) when (broken is IOException or ObjectDisposedException or InvalidOperationException or InvalidDataException)
            {
                // The peer sees that the connection closes.
            }

            _outgoing.Writer.TryComplete();
            listener.Notify(new Disassociated(DisassociateInfo.Unknown));
        }

        private ByteString? TryTake(ref ReadOnlySequence<byte> rest)
        {
            if (rest.Length < LengthBytes) return null;
            Span<byte> prefix = stackalloc byte[LengthBytes];
            rest.Slice(0, LengthBytes).CopyTo(prefix);
            var length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
            if (length < 0 || length > messageBytesMax) throw new InvalidDataException("A message is larger than akka.remote.dot-netty.tcp.maximum-frame-size.");
            if (rest.Length < LengthBytes + length) return null;
            var payload = UnsafeByteOperations.UnsafeWrap(rest.Slice(LengthBytes, length).ToArray());
            rest = rest.Slice(LengthBytes + length);
            return payload;
        }
    }
}
