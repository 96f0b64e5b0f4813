using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>Like redis-benchmark with 64 connections and 10,000 keys, but each pipeline ends with <c>WAIT 1</c>, which redis-benchmark cannot send.</summary>
internal static class RedisLoad
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);

    /// <summary>Returns the number of SET commands in a second.</summary>
    public static async Task<double> RunAsync(int port, int pipeline)
    {
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => SendAsync(port, pipeline, watch)));
        return counts.Sum() / watch.Elapsed.TotalSeconds;
    }

    private static async Task<long> SendAsync(int port, int pipeline, Stopwatch watch)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port);
        await using var stream = new NetworkStream(socket);
        var (replies, count) = (new byte[(pipeline * "+OK\r\n".Length) + ":1\r\n".Length], 0L);
        for (; watch.Elapsed < Duration; count += pipeline)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, pipeline).Select(_ => Invariant($"SET key:{Random.Shared.Next(10_000):000000000000} xxx\r\n"))) + "WAIT 1 0\r\n"));
            await stream.ReadExactlyAsync(replies);
            if (replies is not [.., (byte)':', > (byte)'0', _, _]) throw new InvalidOperationException($"No replica has confirmed: {Encoding.ASCII.GetString(replies)}");
        }

        return count;
    }
}
