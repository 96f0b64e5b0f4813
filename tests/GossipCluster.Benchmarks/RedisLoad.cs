using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>Like <c>redis-benchmark -t set -d 100</c>. Each pipeline can end with a wait, which that program cannot send.</summary>
internal sealed record RedisLoad(int Port, int Pipeline, int Keys, string? Wait)
{
    private static readonly string Value = new('x', 100);

    /// <summary>True to send GET instead. All keys must exist.</summary>
    public bool Reads { get; init; }

    private bool WaitsForDisks => Wait!.StartsWith("WAITAOF", StringComparison.Ordinal);

    /// <summary>Returns the number of SET commands in a second, from 64 connections.</summary>
    public async Task<double> RateAsync()
    {
        var watch = Stopwatch.StartNew();
        var connections = await RunAsync(64, TimeSpan.FromSeconds(2));
        return connections.Sum(latencies => latencies.Count) * Pipeline / watch.Elapsed.TotalSeconds;
    }

    /// <summary>Returns the latencies of each connection's pipelines, in milliseconds.</summary>
    public Task<List<double>[]> RunAsync(int connections, TimeSpan time) =>
        Task.WhenAll(Enumerable.Range(0, connections).Select(_ => SendAsync(time)));

    /// <summary>Writes each key once.</summary>
    public async Task FillAsync()
    {
        var load = new Memory.KeyLoad("values", key => Invariant($"SET key:{key:D12} {Value}"));
        await load.RunAsync([Port], Keys, key => key);
    }

    private async Task<List<double>> SendAsync(TimeSpan time)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, Port);
        await using var stream = new NetworkStream(socket);
        var done = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(Reads ? $"$100\r\n{Value}\r\n" : "+OK\r\n", Pipeline)));
        var replies = new byte[done.Length + (Wait is null ? 0 : WaitsForDisks ? "*2\r\n:1\r\n:1\r\n".Length : ":1\r\n".Length)];
        List<double> latencies = [];
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed is var start && start < time)
        {
            var commands = string.Concat(Enumerable.Range(0, Pipeline).Select(_ => CommandFor(Random.Shared.Next(Keys))));
            await stream.WriteAsync(Encoding.ASCII.GetBytes(Wait is null ? commands : $"{commands}{Wait}\r\n"));
            await stream.ReadExactlyAsync(replies);
            if (!replies.AsSpan().StartsWith(done) || (Wait is not null && replies is not [.., (byte)':', > (byte)'0', _, _]))
                throw new InvalidOperationException($"A write was not confirmed: {Encoding.ASCII.GetString(replies)}");
            latencies.Add((watch.Elapsed - start).TotalMilliseconds);
        }

        return latencies;
    }

    private string CommandFor(int key) => Reads
        ? Invariant($"*2\r\n$3\r\nGET\r\n$16\r\nkey:{key:D12}\r\n")
        : Invariant($"*3\r\n$3\r\nSET\r\n$16\r\nkey:{key:D12}\r\n${Value.Length}\r\n{Value}\r\n");
}
