using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>Failure detection by gossip (docs/design.md#membership). Each rule has a case without it, which must miss the bound.</summary>
[Slow]
public sealed class DetectionTests
{
    // Above 50 members, rumours follow the tree.
    private const int Many = 60;
    private const int Few = 30;

    [Theory]
    [InlineData(Few, true)]
    [InlineData(Many, true)]
    [InlineData(Many, false)]
    public void All_know_of_a_death_within_ten_seconds(int nodes, bool spreads)
    {
        var cluster = Create(nodes, new DetectorRules { SpreadsSuspicions = spreads });
        List<TimeSpan> times = [];

        for (var death = 0; death < 5; death++)
        {
            cluster.Nodes[7 * death].IsAway = true;
            times.Add(cluster.WaitUntilKnown());
        }

        Assert.Equal(spreads, times.Max() <= TimeSpan.FromSeconds(10));
        Assert.Equal(0, cluster.FalseAlarms);
    }

    [Theory]
    [InlineData(Few)]
    [InlineData(Many)]
    public void Lost_frames_raise_no_alarm(int nodes)
    {
        var cluster = Create(nodes, DetectorRules.Standard);

        cluster.Loss = .05;
        cluster.Wait(60);

        Assert.Equal(0, cluster.FalseAlarms);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_broken_link_starts_no_rumour(bool asksHelpers)
    {
        var cluster = Create(Few, new DetectorRules { AsksHelpers = asksHelpers });
        var one = cluster.Nodes[3];
        var other = cluster.Nodes[4];

        cluster.IsCut = (from, to) => from == one && to == other;
        var traffic = cluster.Count(() => cluster.WaitUntilKnown());

        Assert.Equal(asksHelpers, traffic.Of<DisseminationMessage.Gossip>() == 0);
        Assert.Equal(0, cluster.FalseAlarms);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_know_soon_that_a_paused_node_runs_again(bool refutes)
    {
        var cluster = Create(Many, new DetectorRules { Refutes = refutes });
        cluster.Nodes[9].IsAway = true;
        cluster.Wait(90);

        cluster.Nodes[9].IsAway = false;

        Assert.Equal(refutes, cluster.WaitUntilKnown() <= TimeSpan.FromSeconds(5));
    }

    [Theory]
    [InlineData(Few, true)]
    [InlineData(Many, true)]
    [InlineData(Many, false)]
    public void A_small_side_of_a_split_soon_knows_whom_it_reaches(int nodes, bool sweeps)
    {
        var cluster = Create(nodes, new DetectorRules { Sweeps = sweeps });
        var node = cluster.Nodes[0];
        var key = Enumerable.Range(0, 100).Select(LargeClients.KeyOf).First(key => cluster.PrimariesOf(key).All(one => one.Index > 2));

        cluster.IsCut = (from, to) => from.Index < 3 != to.Index < 3;
        cluster.BeginIncrement(node, key, Deciding.Never, _ => { });
        cluster.Wait(5);

        Assert.Equal(sweeps, node.Links.Reachable.Count == 2);
        if (sweeps) Assert.IsType<WriteReply.Written>(cluster.Increment(node, key));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_long_outage_of_the_whole_network_ends_soon_for_all(bool hurries)
    {
        var cluster = Create(Many, new DetectorRules { Hurries = hurries });
        cluster.IsCut = (_, _) => true;
        cluster.Wait(120);

        cluster.IsCut = null;

        Assert.Equal(hurries, cluster.WaitUntilKnown() <= TimeSpan.FromSeconds(2));
    }

    [Fact]
    public void A_client_waits_two_seconds_for_a_dead_node_whose_link_was_closed()
    {
        var cluster = Create(Few, DetectorRules.Standard);
        var key = LargeClients.KeyOf(1);
        var primaries = cluster.PrimariesOf(key);
        var client = cluster.Nodes.Except(primaries).First();
        var start = cluster.Now;

        primaries[0].IsAway = true;
        cluster.Increment(client, key);

        Assert.IsType<WriteReply.Written>(cluster.Increment(client, key));
        Assert.InRange((cluster.Now - start).TotalSeconds, 0, 2.3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_hangs_while_it_owes_an_answer_is_unreachable_after_two_seconds(bool reportsRequests)
    {
        var cluster = new LargeCluster(new LargePlan(Few, Partitions: 8) { ReportsRequests = reportsRequests });
        var key = LargeClients.KeyOf(1);
        var primaries = cluster.PrimariesOf(key);
        var client = cluster.Nodes.Except(primaries).First();
        foreach (var voter in primaries[1..]) voter.IsAway = true;
        cluster.BeginIncrement(client, key, Deciding.Always, _ => { });
        cluster.Wait(1.2);

        primaries[0].IsAway = true;
        cluster.Wait(2.3);

        Assert.Equal(reportsRequests, !client.Links.Reachable.Contains(primaries[0].Name));
    }

    [Fact]
    public void The_links_of_a_rare_write_close_soon_after_its_answer()
    {
        var cluster = Create(Few, DetectorRules.Standard);
        var key = LargeClients.KeyOf(1);
        var primaries = cluster.PrimariesOf(key);

        cluster.Increment(primaries[0], key);

        Assert.InRange(cluster.WaitUntil(() => !primaries[0].Links.IsOpenTo(primaries[1].Name), "closed").TotalSeconds, .1, 1.5);
    }

    [Fact]
    public void The_frames_of_an_idle_node_do_not_grow_with_the_cluster()
    {
        var frames = ((int[])[Many, 2 * Many]).Select(nodes => Create(nodes, DetectorRules.Standard)).Select(FramesAtRest).ToList();

        Assert.InRange(frames[1], 0, 1.1 * frames[0]);

        static double FramesAtRest(LargeCluster cluster) => (double)cluster.Count(() => cluster.Wait(15)).Frames / cluster.Nodes.Count;
    }

    [Theory]
    [InlineData(Few)]
    [InlineData(Many)]
    public void Deaths_a_join_and_a_split_lose_nothing_and_pause_no_key_for_long(int nodes)
    {
        var run = new ScaleRun(new LargePlan(nodes, 2 * nodes));

        Assert.Equal(nodes > Disseminator.DirectMembersMax, run.Cluster.Nodes[0].Gossip.UsesTree);
        Assert.InRange(run.CreateType().TotalSeconds, 0, 2);
        Assert.InRange(run.Kill(.05).Decided.TotalSeconds, 0, 5);
        Assert.InRange(run.Join().TotalSeconds, 0, 5);
        Assert.InRange(run.Split().Decided.TotalSeconds, 0, 5);
        run.CheckEnd();
    }

    private static LargeCluster Create(int nodes, DetectorRules rules) => new(new LargePlan(nodes, Partitions: 8) { Detector = rules });
}
