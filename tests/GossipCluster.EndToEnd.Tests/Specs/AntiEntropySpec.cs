using System.Net.Http.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Each actor of anti-entropy restarts alone if it fails: requests go on, and repair resumes.</summary>
public sealed class AntiEntropySpec : MultiNodeSpec
{
    private const int Counters = 300;
    private static readonly HttpClient Http = new();

    // The simulator has one shard on each node.
    private static readonly ClusterPlan TwoShards = new()
    {
        Processes = ClusterPlan.EveryNode,
        PartsMayFail = true,
        LinkFaults = true,
        Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__SHARDS__SHARD_COUNT"] = "2" },
    };

    [Fact(DisplayName = "If pairwise-sync fails on every node during a split, requests go on and the split heals")]
    public Task Pairwise_sync_fails()
    {
        var three = MultiNodeConfig.Of(3, TwoShards);
        var (writer, behind) = (three.Roles[0], three.Roles[2]);
        return PlayAsync(three, async play =>
        {
            await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
            await play.EnterBarrierAsync("synced");
            await play.RunOnAsync(() => play.TestConductor.PartitionAsync([writer, three.Roles[1]], [behind]), writer);
            await play.RunOnAsync(() => Healing.IncrementAsync(play.Node, Counters, times: 1, Cancel), writer);
            await play.EnterBarrierAsync("written");

            var failing = FailAsync(play.Node, "pairwise-sync");
            await play.RunOnAsync(() => Healing.IncrementAsync(play.Node, Counters, times: 1, Cancel), writer);
            await failing;
            await play.EnterBarrierAsync("restarted");

            // Three nodes have no fallback, and nobody reads. So only pairwise sync can bring the writes.
            await play.RunOnAsync(play.TestConductor.HealAsync, writer);
            await Eventually.EqualAsync(Counters, token => KeysOnAsync(play.Node, token), Patience, Cancel);
            await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
            await Healing.AssertCountersAsync(play.Node, Counters, value: 2, Cancel);
            Assert.Equal(1, await RestartsAsync(play.Node, Cancel));
            await play.EnterBarrierAsync("healed");
        });
    }

    [Fact(DisplayName = "If hinted-handoff fails while hints wait, requests go on and the hints are delivered when their node returns")]
    public async Task Hinted_handoff_fails()
    {
        var cluster = await StartCompleteAsync(4, TwoShards);
        var (fallback, away) = (cluster[0], cluster[3]);
        var delivery = $"/user/gossip/hinted-handoff/{away.Name}";
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await away.KillAsync();
        await Healing.IncrementAsync(fallback, Counters, times: 2, Cancel);
        await Eventually.EqualAsync(true, token => HasActorAsync(fallback, delivery, token), Patience, Cancel);

        var failing = FailAsync(fallback, "hinted-handoff");
        await Healing.IncrementAsync(fallback, Counters, times: 1, Cancel);
        await failing;
        await Eventually.EqualAsync(true, token => HasActorAsync(fallback, delivery, token), Patience, Cancel);
        await away.RestartAsync();
        await away.WaitReadyAsync(Patience, Cancel);

        // A fallback deletes its hints only after it has offered them.
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await Eventually.EqualAsync(false, token => HasActorAsync(fallback, delivery, token), Patience, Cancel);
        await Healing.AssertCountersAsync(away, Counters, value: 3, Cancel);
        Assert.Contains("Delivering hints to", await fallback.LogAsync(Cancel), StringComparison.Ordinal);
        Assert.Equal(1, await RestartsAsync(fallback, Cancel));
    }

    private static async Task FailAsync(ClusterNode node, string actor)
    {
        using var response = await Http.PostAsync(new Uri(node.Url, $"/testing/failure?actor={actor}"), content: null, Cancel);
        response.EnsureSuccessStatusCode();
        await Eventually.EqualAsync(1, token => RestartsAsync(node, token), Patience, Cancel);
    }

    private static async Task<int> RestartsAsync(ClusterNode node, CancellationToken cancel)
    {
        var lines = (await Http.GetStringAsync(new Uri(node.Url, "/metrics"), cancel)).Split('\n');
        var line = Array.Find(lines, line => line.StartsWith("gossipcluster_node_part_restarts_total", StringComparison.Ordinal));
        return line is null ? 0 : int.Parse(line.Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture);
    }

    private static async Task<int> KeysOnAsync(ClusterNode node, CancellationToken cancel)
    {
        if (await Healing.TryEntropyAsync(node, cancel) is not { } entropy) return 0;
        return entropy.GetProperty("replicas").EnumerateArray().Sum(replica => replica.GetProperty("keys").GetInt32());
    }

    /// <summary>Asks in the way of the adapter for <c>pbm</c>.</summary>
    private static async Task<bool> HasActorAsync(ClusterNode node, string path, CancellationToken cancel)
    {
        var command = new { arguments = new { start = "/user/gossip" } };
        using var response = await Http.PostAsJsonAsync(new Uri(node.Url, "/commands/actor/hierarchy"), command, cancel);
        var actors = (await response.Content.ReadAsStringAsync(cancel)).Split('\n');
        Assert.Contains("/user/gossip/pairwise-sync", actors);
        return actors.Contains(path, StringComparer.Ordinal);
    }
}
