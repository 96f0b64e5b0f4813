using System.Net;
using GossipCluster.Cli.Bench;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Bench;

public sealed class LoadGeneratorTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stall_delays_all_requests_that_were_scheduled_during_it()
    {
        // One connection, 100 requests per second for 2 seconds, and one response that takes a second.
        var run = await RunAsync(request => request == 50 ? TimeSpan.FromSeconds(1) : TimeSpan.Zero, "--duration", "2s");

        Assert.Equal((200, 0), (run.Total.Succeeded, run.NotSent));
        Assert.True(run.Total.Latency(80) > 400_000, $"p80 is {run.Total.Latency(80)} µs");
    }

    [Fact]
    public async Task If_the_node_hangs_each_scheduled_request_fails_or_is_counted_as_not_sent()
    {
        var run = await RunAsync(request => request == 0 ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, "--duration", "1s", "--timeout", "400ms");

        Assert.Equal(["timeout"], run.Total.Outcomes.Keys);
        Assert.True(run.NotSent > 0);
        Assert.Equal(100, run.Total.Failed + run.NotSent);
    }

    [Fact]
    public async Task A_short_timeout_does_not_apply_to_the_opening_of_a_connection()
    {
        var opening = TimeSpan.FromMilliseconds(300);

        var run = await RunAsync(request => request == 0 ? opening : TimeSpan.Zero, "--duration", "100ms", "--timeout", "100ms");

        Assert.NotEqual(TimeSpan.Zero, run.Measured);
    }

    /// <summary>Runs against a server that answers one request at a time, each after its delay.</summary>
    private static async Task<LoadGenerator> RunAsync(Func<int, TimeSpan> delayOf, params string[] args)
    {
        using var ports = PortRange.Take();
        var url = $"http://127.0.0.1:{ports.First}/";
        using var server = new HttpListener { Prefixes = { url } };
        server.Start();
        _ = AnswerAsync(server, delayOf);
        var run = new LoadGenerator(BenchCommandTests.Settings(["--node", url, "--mix", "read", "--connections", "1", "--rate", "100", "--warmup", "0s", .. args]), _ => { });
        await run.RunAsync(Cancel);
        return run;
    }

    private static async Task AnswerAsync(HttpListener server, Func<int, TimeSpan> delayOf)
    {
        for (var request = 0; server.IsListening; request++)
        {
            var context = await server.GetContextAsync();
            await Task.Delay(delayOf(request), Cancel);
            context.Response.Close();
        }
    }
}
