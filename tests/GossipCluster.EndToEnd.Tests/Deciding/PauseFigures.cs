using System.Diagnostics;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.EndToEnd.Tests.Releases;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>Measures how long decisions pause if a fault meets a reconfiguration. See docs/operate/benchmarks.md.</summary>
public sealed class PauseFigures(ITestOutputHelper output) : ClusterTest
{
    private const int Rounds = 8;

    // So many keys are in nearly all partitions.
    private const int Keys = 160;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan SplitTime = TimeSpan.FromSeconds(4);

    private readonly Random _random = new(1);

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task A_node_falls_silent_or_the_network_splits_while_a_node_joins_or_leaves()
    {
        var cluster = await StartCompleteAsync(6, new ClusterPlan { Redis = true, LinkFaults = true });
        await WarmUpAsync(cluster);
        for (var round = 0; round < 2 * Rounds; round++)
        {
            var leaves = round % 2 == 0;
            if (leaves) await Operator.LeaveAsync(cluster[0], cluster[5].Name, Cancel);
            else await Operator.JoinAsync(cluster[0], cluster[5].Name, Cancel);

            await Task.Delay(_random.Next(800), Cancel);
            var pause = round < Rounds ? await SilenceAsync(cluster) : await SplitAsync(cluster);
            output.WriteLine($"{(leaves ? "leave" : "join")}, {pause}");

            var size = leaves ? 5 : 6;
            await Operator.WaitSettledAsync([.. cluster.Take(size)], size, Patience, Cancel);
            await DecideAllAsync(cluster[0]);
        }
    }

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task The_network_splits_while_a_home_moves()
    {
        var plan = new ClusterPlan { Redis = true, LinkFaults = true, ExtraOf = name => ["--region", name[^1] <= '3' ? "eu" : "us"] };
        var cluster = await StartCompleteAsync(6, plan);
        await WarmUpAsync(cluster);
        for (var round = 0; round < Rounds; round++)
        {
            await cluster[0].ChangeAsync(HttpMethod.Put, "/cluster/homes/redis", $$"""{"region":"{{(round % 2 == 0 ? "us" : "eu")}}"}""");
            await Task.Delay(_random.Next(200), Cancel);
            output.WriteLine($"move, {await SplitAsync(cluster)}");
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        }
    }

    private static async Task WarmUpAsync(ProcessCluster cluster)
    {
        foreach (var node in Enumerable.Repeat(cluster, 4).SelectMany(nodes => nodes)) await DecideAllAsync(node);
    }

    /// <summary>Says how long the slowest key took, and its last refusal.</summary>
    private static async Task<string> DecideAllAsync(ClusterNode node)
    {
        var time = Stopwatch.StartNew();
        string? refusal = null;
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => Eventually.TrueAsync(_ => TryAsync(key), Patience, Cancel)));
        return $"{time.Elapsed.TotalSeconds:0.0} s {refusal}";

        async Task<string?> TryAsync(int key)
        {
            var reply = await RedisClients.SendAsync(node, $"SET k{key} v NX PX 1");
            if (reply == "+OK") return null;
            refusal = $"k{key}: {reply}";
            return refusal;
        }
    }

    private async Task<string> SilenceAsync(ProcessCluster cluster)
    {
        var silent = cluster[_random.Next(1, cluster.Count)];
        await silent.PauseAsync();
        var pause = await DecideAllAsync(cluster[0]);
        await silent.ResumeAsync();
        return $"after {silent.Name} fell silent: {pause}";
    }

    private async Task<string> SplitAsync(ProcessCluster cluster)
    {
        ClusterNode[] nodes = [.. cluster];
        _random.Shuffle(nodes);
        await cluster.Links.PartitionAsync([.. nodes.Chunk(_random.Next(2, 4))]);
        await Task.Delay(SplitTime, Cancel);
        await cluster.Links.HealAllAsync();
        return $"after a split has ended: {await DecideAllAsync(cluster[0])}";
    }
}
