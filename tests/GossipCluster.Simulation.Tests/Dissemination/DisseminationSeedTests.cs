using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Simulation.Tests.Dissemination;

/// <summary>Many small networks with all kinds of faults. In the end each message must have reached all live nodes.</summary>
public sealed class DisseminationSeedTests
{
    [Slow]
    [Fact]
    public void Each_message_reaches_all_live_nodes_and_the_overlay_stays_connected()
    {
        var first = Seeds.Setting("GOSSIPCLUSTER_FIRST_SEED") ?? 0;
        var count = Seeds.Setting("GOSSIPCLUSTER_SPREAD_SEEDS") ?? LongTests.Cases(30);
        var failures = new System.Collections.Concurrent.ConcurrentBag<string>();

        Parallel.For(first, first + count, Seeds.OneThreadPerCore, seed =>
        {
            if (Run(seed) is { } failure) failures.Add(failure);
        });

        Assert.True(failures.IsEmpty, string.Join('\n', failures));
    }

    [Slow]
    [Fact]
    public void Two_overlays_join_although_the_first_request_for_a_link_is_lost() => Assert.Null(Run(seed: 14_026_946));

    private static string? Run(int seed)
    {
        var random = new Random(seed);
        var plan = new DisseminationPlan(DisseminationRoute.Cooperative, random.Next(2, 70), random.Next(3) switch { 0 => 0, 1 => 0.02, _ => 0.1 }, seed) { ThroughBytes = true };
        var world = new DisseminationWorld(plan);
        world.Start();
        world.RunFor(TimeSpan.FromSeconds(random.Next(0, 5)));
        List<Spread> spreads = [];
        for (var step = 0; step < 12; step++)
        {
            switch (random.Next(6))
            {
                case 0 when world.LiveCount > (plan.Nodes / 2) + 1:
                    world.Kill(random.Next(1, Math.Max(2, plan.Nodes / 10)));
                    break;
                case 1:
                    world.Restart(random.Next(plan.Nodes));
                    break;
                case 2:
                    var sides = Enumerable.Range(0, plan.Nodes).Select(_ => random.Next(10) < 3).ToArray();
                    var oneWay = random.Next(3) == 0;
                    world.Cut((from, to) => oneWay ? sides[from] && !sides[to] : sides[from] != sides[to]);
                    break;
                case 3:
                    world.Heal();
                    break;
                default:
                    spreads.AddRange(Enumerable.Range(0, random.Next(1, 5)).Select(_ => world.PublishAnywhere()).ToList());
                    break;
            }

            world.RunFor(TimeSpan.FromMilliseconds(random.Next(0, 3_000)));
        }

        world.Heal();
        world.RunFor(TimeSpan.FromSeconds(10));
        spreads.Add(world.PublishAnywhere());
        world.RunFor(TimeSpan.FromSeconds(8));

        // A message is lost if all nodes that had it failed.
        var lost = spreads.Where(spread => world.Live.Any(spread.Has) && !world.ReachedAll(spread)).Select(spread => $"{spread.Id} of {spread.At.TotalSeconds:0.0} s reached {spread.ReachedCount}").ToList();
        var overlays = world.OverlayCount();
        return lost.Count == 0 && overlays == 1 ? null : $"{plan}: {overlays} overlays, {world.LiveCount} live, lost: {string.Join("; ", lost)}";
    }
}
