using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A relay on loopback between a node and a server that the node uses. While the relay holds the traffic, the server seems to hang.</summary>
/// <remarks>
/// While the relay holds, it keeps connections open and accepts new ones. On release, it forwards all bytes, like a server that was paused and resumes.
/// When one end closes its connection, the relay closes the other end after the last byte.
/// </remarks>
public sealed class ByteRelay : IAsyncDisposable
{
    private const int BufferBytes = 64 << 10;

    private readonly string _host;
    private readonly int _port;
    private readonly bool _isProxy;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<Task, Socket> _connections = new();
    private readonly Task _accepting;
    private volatile TaskCompletionSource _open = Opened();
    private volatile bool _isCut;
    private long _byteCount;
    private long _requestByteCount;

    private ByteRelay(string host, int port, bool isProxy)
    {
        (_host, _port) = (host, port);
        _isProxy = isProxy;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>The port on 127.0.0.1.</summary>
    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>How long each read waits before it is forwarded. Delays add up, so this suits one request at a time.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>How long each new connection waits before it reaches the server.</summary>
    public TimeSpan StartDelay { get; set; }

    /// <summary>The forwarded bytes of both directions.</summary>
    public long ByteCount => Interlocked.Read(ref _byteCount);

    /// <summary>The forwarded bytes that clients have sent.</summary>
    public long RequestByteCount => Interlocked.Read(ref _requestByteCount);

    /// <summary>Starts a relay.</summary>
    public static ByteRelay To(string host, int port) => new(host, port, isProxy: false);

    /// <summary>Starts an HTTP proxy that accepts only <c>CONNECT</c>, and only for this server.</summary>
    public static ByteRelay ProxyTo(string host, int port) => new(host, port, isProxy: true);

    /// <summary>Closes all connections, and each new one until <see cref="Reconnect"/>.</summary>
    public void Cut()
    {
        _isCut = true;
        foreach (var client in _connections.Values) client.Dispose();
    }

    /// <summary>Serves new connections again.</summary>
    public void Reconnect() => _isCut = false;

    /// <summary>Stops the traffic in both directions.</summary>
    public void Hold()
    {
        if (_open.Task.IsCompleted) _open = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Forwards the held bytes and all later ones.</summary>
    public void Release() => _open.TrySetResult();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        _listener.Dispose();
        await _accepting;
        await Task.WhenAll(_connections.Keys);
        _end.Dispose();
    }

    private static TaskCompletionSource Opened()
    {
        var open = new TaskCompletionSource();
        open.SetResult();
        return open;
    }

    private async Task AcceptAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            TcpClient client;
            try
            {
                client = await _listener.AcceptTcpClientAsync(_end.Token);
            }
            catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException or SocketException)
            {
                return;
            }

            var socket = client.Client;
            var connection = RelayAsync(client);
            _connections.TryAdd(connection, socket);
            if (_isCut) socket.Dispose();
            _ = connection.ContinueWith(done => _connections.TryRemove(done, out _), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }
    }

    private async Task RelayAsync(TcpClient client)
    {
        using var server = new TcpClient { NoDelay = true };
        using (client)
        {
            client.NoDelay = true;
            try
            {
                await _open.Task.WaitAsync(_end.Token);
                if (_isProxy && !await AcceptTunnelAsync(client.Client)) return;
                await Task.Delay(StartDelay, _end.Token);
                await server.ConnectAsync(_host, _port, _end.Token);
                await Task.WhenAll(PumpAsync(client.Client, server.Client, isOfClient: true), PumpAsync(server.Client, client.Client));
            }
            catch (Exception ended) when (ended is OperationCanceledException or SocketException or ObjectDisposedException)
            {
                // One end is gone, so the connection ends.
            }
        }
    }

    private async Task<bool> AcceptTunnelAsync(Socket client)
    {
        var request = new byte[4096];
        var length = 0;
        while (!request.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
        {
            var read = await client.ReceiveAsync(request.AsMemory(length), _end.Token);
            if (read == 0) return false;
            length += read;
        }

        var expected = FormattableString.Invariant($"CONNECT {_host}:{_port} ");
        if (!Encoding.ASCII.GetString(request, 0, length).StartsWith(expected, StringComparison.Ordinal)) return false;
        await client.SendAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), _end.Token);
        return true;
    }

    private async Task PumpAsync(Socket from, Socket to, bool isOfClient = false)
    {
        var buffer = new byte[BufferBytes];
        try
        {
            while (true)
            {
                var read = await from.ReceiveAsync(buffer, _end.Token);
                await _open.Task.WaitAsync(_end.Token);
                if (read == 0) break;
                await Task.Delay(Delay, _end.Token);
                Interlocked.Add(ref _byteCount, read);
                if (isOfClient) Interlocked.Add(ref _requestByteCount, read);
                for (var sent = 0; sent < read;) sent += await to.SendAsync(buffer.AsMemory(sent, read - sent), _end.Token);
            }
        }
        finally
        {
            // Also after a reset, because otherwise the other pump does not end.
            Close(to);
        }
    }

    private static void Close(Socket to)
    {
        try
        {
            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // Already closed.
        }
    }
}
