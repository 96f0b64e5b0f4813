using System.Net;
using System.Net.Sockets;

namespace GossipCluster.Offline.Tests.Sync;

/// <summary>A relay on loopback that can forget its connections without closing them, and can have a slow uplink.</summary>
internal sealed class Router : IAsyncDisposable
{
    private const int PacketBytes = 1_600;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly SemaphoreSlim _uplink = new(1);
    private readonly Task _running;
    private int _restarts;
    private long _uploadedBytes;

    public Router(int serverPort)
    {
        _listener.Start();
        _running = AcceptAsync(serverPort);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public double UplinkBitsPerSecond { get; set; } = double.PositiveInfinity;

    public long UploadedBytes => Interlocked.Read(ref _uploadedBytes);

    /// <summary>Drops all further bytes of the open connections. New ones work.</summary>
    public void Restart() => Interlocked.Increment(ref _restarts);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _uplink.Dispose();
        _end.Dispose();
    }

    private async Task AcceptAsync(int serverPort)
    {
        List<Task> connections = [];
        try
        {
            while (true) connections.Add(RelayAsync(await _listener.AcceptSocketAsync(_end.Token), serverPort));
        }
        finally
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task RelayAsync(Socket accepted, int serverPort)
    {
        using var device = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        device.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, serverPort, _end.Token);
        await Task.WhenAll(PumpAsync(device, server, isUpload: true), PumpAsync(server, device, isUpload: false));
    }

    private async Task PumpAsync(Socket from, Socket to, bool isUpload)
    {
        var restarts = Volatile.Read(ref _restarts);
        var packet = new byte[PacketBytes];
        while (await from.ReceiveAsync(packet, _end.Token) is > 0 and var count)
        {
            if (IsForgotten()) continue;
            if (isUpload) await UseUplinkAsync(count);
            await to.SendAsync(packet.AsMemory(0, count), _end.Token);
        }

        if (!IsForgotten()) to.Shutdown(SocketShutdown.Send);

        bool IsForgotten() => restarts != Volatile.Read(ref _restarts);
    }

    private async Task UseUplinkAsync(int bytes)
    {
        await _uplink.WaitAsync(_end.Token);
        await Task.Delay(TimeSpan.FromSeconds(8 * bytes / UplinkBitsPerSecond), _end.Token);
        Interlocked.Add(ref _uploadedBytes, bytes);
        _uplink.Release();
    }
}
