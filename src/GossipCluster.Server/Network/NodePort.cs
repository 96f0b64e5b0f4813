using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace GossipCluster.Node.Network;

/// <summary>The port for other nodes, and connections to theirs: TCP, with mutual TLS if the node has a cluster secret.</summary>
/// <param name="identity">Null without a cluster secret.</param>
/// <param name="messageBytesMax">The size of the largest message.</param>
/// <param name="patience">How long each step of a new connection may take.</param>
internal sealed class NodePort(LinkIdentity? identity, int messageBytesMax, TimeSpan patience)
{
    /// <summary>
    /// The time limit of the attempts that run beside a patient one. The patient one gets through a slow network. The brief ones find a
    /// node soon after it returns: TCP resends ever more rarely, and the node may have a new IP address.
    /// </summary>
    public static readonly TimeSpan BriefPatience = TimeSpan.FromSeconds(3);

    // Strangers can open connections. Each one has to prove itself in time, and the number of handshakes is limited, also for each address.
    private const int HandshakesOfAddressMax = 64;
    private const int HandshakesMax = 4_096;

    // The connection of a closed link can be silent for minutes. A firewall would forget it, and the next request would be lost.
    private const int KeepAliveSeconds = 60;

    private readonly AddressCounter _handshakes = new();
    private WebApplication? _server;

    public TimeSpan Patience => patience;

    /// <summary>Starts to accept connections, and returns the number of the port.</summary>
    /// <param name="endpoint">Where to listen.</param>
    /// <param name="serve">Runs a connection until it ends. It also receives the first message, which says what the connection is for.</param>
    public async Task<int> ListenAsync(IPEndPoint endpoint, Func<MessagePipe, byte[], IPEndPoint, Task> serve)
    {
        // Not the server for HTTP: that one stops first, while the node still hands off its data.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory, EnvironmentName = Environments.Production });
        builder.Services.Replace(ServiceDescriptor.Singleton<IHostLifetime, NoLifetime>());
        ListenOptions? bound = null;
        builder.WebHost.UseKestrelCore().UseSockets(sockets => (sockets.UnsafePreferInlineScheduling, sockets.WaitForDataBeforeAllocatingBuffer) = (true, false));
        SocketBuffers.Use(builder.Services);
        OpenFiles.Guard(builder.Services, OpenFiles.KeptFromNodes);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(endpoint, port =>
        {
            bound = port;
            port.Protocols = HttpProtocols.Http1;
            port.Use(next => connection => AdmitAsync(connection, next));
            port.Use(next => connection => FairInput.RunAsync(connection, next));
            if (identity is not null)
                port.UseHttps(new TlsHandshakeCallbackOptions { HandshakeTimeout = patience, OnConnection = tls => ValueTask.FromResult(identity.ServerOptions($"{PeerOf(tls.Connection).Address}")) });
            port.Run(connection => ServeAsync(connection, serve));
        }));
        _server = builder.Build();
        await _server.StartAsync();
        return bound!.IPEndPoint!.Port;
    }

    /// <summary>Closes the port and all accepted connections.</summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is not { } server) return;
        await server.StopAsync(new CancellationToken(canceled: true));
        await server.DisposeAsync();
    }

    /// <summary>Connects to another node with one patient attempt, and brief ones meanwhile. Throws if that fails.</summary>
    public async Task<MessagePipe> ConnectAsync(HostPort peer)
    {
        var patient = AttemptAsync(peer, patience);
        await ((Task)patient).WaitAsync(BriefPatience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!patient.IsCompleted)
        {
            var brief = AttemptAsync(peer, BriefPatience);
            var first = await Task.WhenAny(patient, brief);
            if (first == brief && brief.Exception?.InnerException is TimeoutException) continue;

            _ = DiscardAsync(first == brief ? patient : brief);
            return await first;
        }

        return await patient;
    }

    /// <summary>Makes one attempt to connect. Throws if that fails.</summary>
    public async Task<MessagePipe> AttemptAsync(HostPort peer, TimeSpan limit)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? stream = null;
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            using var deadline = new CancellationTokenSource(limit);
            await socket.ConnectAsync(peer.Host, peer.Port, deadline.Token);
            stream = new NetworkStream(socket, ownsSocket: true);
            if (identity is not null)
            {
                var tls = new SslStream(stream);
                stream = tls;
                await tls.AuthenticateAsClientAsync(identity.ClientOptions(peer.ToString()), deadline.Token);
            }

            return new MessagePipe(
                PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: MessagePipe.BufferBytes)),
                PipeWriter.Create(stream, new StreamPipeWriterOptions(minimumBufferSize: MessagePipe.BufferBytes)),
                messageBytesMax,
                stream.Dispose);
        }
        catch (Exception failed)
        {
            if (stream is not null) await stream.DisposeAsync();
            socket.Dispose();
            if (failed is OperationCanceledException) throw TimedOut(stream is null ? "the TCP connection" : "the TLS handshake", limit);
            throw;
        }
    }

    /// <summary>The first message of a connection; null if it does not arrive in time.</summary>
    public async Task<byte[]?> ReceiveFirstAsync(MessagePipe pipe)
    {
        using var deadline = new CancellationTokenSource(patience);
        await using var abort = deadline.Token.Register(pipe.Abort);
        return await pipe.ReceiveAsync();
    }

    /// <summary>The answer to the first message of this node. Throws if it does not arrive in time.</summary>
    public static async Task<byte[]> ReceiveAnswerAsync(MessagePipe pipe, TimeSpan limit)
    {
        using var deadline = new CancellationTokenSource(limit);
        await using var abort = deadline.Token.Register(pipe.Abort);
        if (await pipe.ReceiveAsync() is { } answer) return answer;
        if (deadline.IsCancellationRequested) throw TimedOut("the greeting", limit);
        throw new IOException("the connection ended before the node answered. Check its address, and that both nodes have the same secret");
    }

    private static TimeoutException TimedOut(string step, TimeSpan limit) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{step} timed out after {limit.TotalSeconds} s"));

    private static async Task DiscardAsync(Task<MessagePipe> attempt)
    {
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully) (await attempt).Abort();
    }

    private static IPEndPoint PeerOf(ConnectionContext connection)
    {
        var peer = (IPEndPoint)connection.RemoteEndPoint!;
        return peer.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(peer.Address.MapToIPv4(), peer.Port) : peer;
    }

    /// <summary>An abort by Kestrel would discard the last messages, such as those with which a node leaves.</summary>
    private static void Shut(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The other side was faster.
        }
    }

    private async Task AdmitAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using var handshake = new Handshake(_handshakes, PeerOf(connection).Address);
        connection.Features.Set(handshake);
        if (handshake.IsAllowed) await next(connection);
    }

    private async Task ServeAsync(ConnectionContext connection, Func<MessagePipe, byte[], IPEndPoint, Task> serve)
    {
        var socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        var pipe = new MessagePipe(connection.Transport.Input, connection.Transport.Output, messageBytesMax, () => Shut(socket));
        try
        {
            if (await ReceiveFirstAsync(pipe) is not { } first) return;
            connection.Features.GetRequiredFeature<Handshake>().Dispose();
            await serve(pipe, first, PeerOf(connection));
        }
        finally
        {
            // Kestrel takes its buffers back when this method returns.
            pipe.Abort();
            await pipe.Closed;
        }
    }

    /// <summary>Counts a connection until its first message.</summary>
    private sealed class Handshake(AddressCounter counter, IPAddress address) : IDisposable
    {
        private bool _hasEnded;

        public bool IsAllowed { get; } = counter.Enter(address) <= HandshakesOfAddressMax && counter.Total <= HandshakesMax;

        public void Dispose()
        {
            if (!_hasEnded) counter.Leave(address);
            _hasEnded = true;
        }
    }
}
