using System.Text.Json;
using GossipCluster.Commands;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>A working day of an operator. Everything except starting and killing nodes goes through the command line.</summary>
public sealed class OperatorsDaySpec : ClusterTest
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(90);

    [Fact]
    public async Task An_operator_repairs_grows_and_shrinks_a_cluster_with_the_command_line()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        var desk = cluster[0];
        await WaitAsync(desk, "doctor");

        // Creates load while another process watches the divergence. Two copies on three nodes leave one node as a fallback, which holds hints.
        using var evening = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var watched = WatchAsync(desk, evening.Token);
        await SayAsync(desk, ExitCode.Done, "types", "create", "pairs", "counter", "n_val=2");
        await SayAsync(desk, ExitCode.Done, "bench", "--duration", "2s", "--warmup", "0s", "--rate", "300");

        await cluster[2].KillAsync();
        await Eventually.TrueAsync(async _ => (await SayAsync(desk, ExitCode.Done, "cluster", "show")).Contains("| unreachable |", StringComparison.Ordinal) ? null : "n3 is still shown as reachable", Settling, Cancel);
        for (var key = 0; key < 12; key++) await SayAsync(desk, ExitCode.Done, "inc", "pairs", "b", $"k{key}");
        Assert.True(await HintBytesAsync(desk) > 0);
        var findings = Json(await SayAsync(desk, ExitCode.WithFailures, "doctor", "--output", "json")).GetProperty("findings");
        Assert.Equal(("node-down", "n3"), (findings[0].GetProperty("id").GetString(), findings[0].GetProperty("nodes")[0].GetString()));

        await cluster[2].RestartAsync();
        await cluster[2].WaitReadyAsync(Settling, Cancel);
        await SayAsync(desk, ExitCode.Done, "hints", "wait", "--all", "--timeout", "1m");
        Assert.Equal(0, await HintBytesAsync(desk));
        await WaitAsync(desk, "entropy");

        Assert.Contains("replicas would move", await SayAsync(desk, ExitCode.Done, "ring", "plan", "--join", "n4"), StringComparison.Ordinal);
        await cluster.Add().WaitReadyAsync(Settling, Cancel);
        await WaitAsync(desk, "cluster", "status");
        Assert.Contains("Count: 4 nodes", await SayAsync(desk, ExitCode.Done, "cluster", "show"), StringComparison.Ordinal);

        await SayAsync(desk, ExitCode.Done, "cluster", "leave", "n2", "--wait");
        await cluster[1].StopAsync();
        await WaitAsync(desk, "doctor");

        for (var key = 0; key < 12; key++) Assert.Equal("1", (await SayAsync(cluster[3], ExitCode.Done, "get", "pairs", "b", $"k{key}")).Trim());
        await evening.CancelAsync();
        Assert.Contains(await watched, line => line.StartsWith("n1 ", StringComparison.Ordinal) && line.Contains("n3 by", StringComparison.Ordinal) && line.Contains("(unreachable)", StringComparison.Ordinal));
    }

    /// <summary>Repeats a command until its exit code is 0.</summary>
    private static Task WaitAsync(ClusterNode node, params string[] command) => Eventually.TrueAsync(
        async token => await GossipCli.RunAsync(node, command, token) is { ExitCode: not ExitCode.Done } not ? $"gossip {string.Join(' ', command)}: {not.Output}{not.Error}" : null, Settling, Cancel);

    private static async Task<string> SayAsync(ClusterNode node, int code, params string[] command)
    {
        var result = await GossipCli.RunAsync(node, command, Cancel);
        Assert.True(result.ExitCode == code, $"gossip {string.Join(' ', command)} ended with exit code {result.ExitCode} instead of {code}: {result.Output}{result.Error}");
        return result.Output;
    }

    private static async Task<long> HintBytesAsync(ClusterNode node)
    {
        var told = await GossipCli.RunAsync(node, ["hints", "show", "--all", "--output", "json"], Cancel);
        return Json(told.Output).GetProperty("nodes").EnumerateArray().Where(one => one.TryGetProperty("hints", out _)).Sum(one => one.GetProperty("hints").GetProperty("bytes").GetInt64());
    }

    private static async Task<List<string>> WatchAsync(ClusterNode node, CancellationToken until)
    {
        var lines = new List<string>();
        try
        {
            await foreach (var line in GossipCli.LinesAsync(node, ["entropy", "--watch"], until)) lines.Add(line);
        }
        catch (OperationCanceledException) when (!Cancel.IsCancellationRequested)
        {
            // The test has stopped watching.
        }

        return lines;
    }

    private static JsonElement Json(string output)
    {
        using var document = JsonDocument.Parse(output);
        return document.RootElement.Clone();
    }
}
