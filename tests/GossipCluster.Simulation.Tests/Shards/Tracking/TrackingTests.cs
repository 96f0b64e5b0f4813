using GossipCluster.Redis.Tracking;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Tracking;

/// <summary>The caches of Redis clients in a cluster (see <c>Tracker</c>).</summary>
public sealed class TrackingTests
{
    private static readonly Dictionary<string, TrackingRules> Mutants = new(StringComparer.Ordinal)
    {
        [nameof(TrackingRules.ChecksLag)] = new() { ChecksLag = false },
        [nameof(TrackingRules.ChecksOvertaking)] = new() { ChecksOvertaking = false },
        [nameof(TrackingRules.InvalidatesAtGaps)] = new() { InvalidatesAtGaps = false },
        [nameof(TrackingRules.AnnouncesWrites)] = new() { AnnouncesWrites = false },
    };

    [Fact]
    public void No_cache_stays_stale_after_the_faults() => Seeds.Run(
        countDefault: 60, [CachingClients.AreCurrent, CachingClients.SeeOwnWrites],
        (seed, trace) => RunOf(seed, TrackingRules.Standard, trace));

    [Fact]
    public void No_cache_of_expiring_sets_stays_stale_after_the_faults() => Seeds.Run(
        countDefault: 60, [CachingClients.AreCurrent],
        (seed, trace) => new DecidingRun(seed, random => new CachingClients(random, TrackingRules.Standard, usesSets: true), trace: trace));

    [Theory]
    [InlineData(nameof(TrackingRules.ChecksLag), 1)]
    [InlineData(nameof(TrackingRules.ChecksOvertaking), 1)]
    [InlineData(nameof(TrackingRules.InvalidatesAtGaps), 5)]
    [InlineData(nameof(TrackingRules.AnnouncesWrites), 11)]
    public void A_cache_is_stale_without_a_rule(string rule, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(RunOf(seed, Mutants[rule], trace: false), CachingClients.Stale));

    [Fact]
    public void The_feed_sends_no_values_and_stops_with_its_reader()
    {
        var story = new Scenario(nodes: 3);
        var node = Caching(story, story[0], TrackingRules.Standard);

        new CachedCall(story.World, $"SET k {new string('x', 50_000)}").SendTo(story[1]);
        story.Pass(2);
        Assert.Empty(node.Caches[0].Values);
        Assert.InRange(node.ReceivedBytes, 1, 200);

        story[0].Do(shard => shard.Parts.Subscriptions.Close(node));
        story.Pass(2);
        Assert.DoesNotContain(story.Nodes, each => each.Shard.HasFeeds || each.ReplicaOf(0).Feed.IsWatched);
    }

    [Fact]
    public void A_node_empties_its_caches_when_it_loses_the_majority()
    {
        var story = new Scenario(nodes: 3);
        var node = Caching(story, story[0], TrackingRules.Standard);

        story.Crash(story[1]);
        story.Settle();
        Assert.Single(node.Caches[0].Values);

        story.Crash(story[2]);
        story.Settle();
        Assert.Empty(node.Caches[0].Values);
    }

    [Fact]
    public void A_node_whose_disk_is_full_follows_another_copy()
    {
        var story = new Scenario(nodes: 3);
        var node = Caching(story, story[0], TrackingRules.Standard);
        story[0].DiskFault = DiskFault.RefusesWrites;
        story[0].Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));

        new CachedCall(story.World, "SET k 1").SendTo(story[1]);
        story.Pass(10);

        Assert.Empty(node.Caches[0].Values);
        Assert.Equal(1, node.Tracker.LiveCount);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void A_write_that_was_read_and_then_lost_with_its_disk_is_invalidated(bool awaitsSeenChanges, int staleCount)
    {
        var story = new Scenario(Mutant.None, nodes: 3, n: 3, isWatched: true);
        var node = ReadingAhead(story, new TrackingRules { AwaitsSeenChanges = awaitsSeenChanges });

        story.LoseDisk(story[1]);
        story.Pass(35);

        Assert.Equal(staleCount, node.Caches[0].Values.Count);
    }

    [Fact]
    public void A_write_that_was_read_is_invalidated_if_a_full_transfer_brings_it_with_its_delete()
    {
        var story = new Scenario(Mutant.None, nodes: 3, n: 3, logEntriesMax: 2, isWatched: true);
        var node = ReadingAhead(story, TrackingRules.Standard);
        foreach (var command in (string[])["DEL k", "SET a 1", "SET b 1", "SET c 1"]) WriteAlone(story, command);

        story.Sync(asker: story[0], peer: story[1]);
        story.Pass(2);

        Assert.Empty(node.Caches[0].Values);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void A_key_that_a_slow_clock_showed_after_its_expiry_is_invalidated_before_its_cleanup(bool timesExpiry, int staleCount)
    {
        var story = new Scenario(nodes: 3, hasRealTimes: true);
        var node = Caching(story, story[0], new TrackingRules { TimesExpiry = timesExpiry });
        story[1].ClockBehind = TimeSpan.FromSeconds(5);
        new CachedCall(story.World, "SET k 1 PX 1000").SendTo(story[0]);
        story.Pass(4);
        new CachedCall(story.World, "GET k").SendFor(node, node.Caches[0], replica: story[1]);
        story.Settle();
        Assert.Equal("1", node.Caches[0].Values["k"].Text);

        story.Pass(2.5);

        Assert.Equal(staleCount, node.Caches[0].Values.Count);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 10)]
    public void The_expiry_of_a_write_that_survived_a_delete_is_invalidated_by_its_timer_or_its_cleanup(bool timesExpiry, int delay)
    {
        var story = new Scenario(nodes: 3, hasRealTimes: true);
        var node = Caching(story, story[0], new TrackingRules { TimesExpiry = timesExpiry });

        // The replicas check the key at its first expiry, and must then find the later one.
        new CachedCall(story.World, "SADD k old; EXPIRE k 10").SendTo(story[0]);
        story.Pass(1);
        new CachedCall(story.World, "EXPIRE k 60").SendTo(story[0]);
        story.Pass(1);
        story.Unheard(() =>
        {
            foreach (var (writer, command) in new[] { (0, "SADD k late"), (1, "DEL k"), (1, "SADD k new") })
            {
                new CachedCall(story.World, command) { W = 1 }.SendTo(story[writer]);
                story.Pass(0.01);
            }
        });
        foreach (var (asker, peer) in new[] { (0, 1), (1, 0), (2, 0) }) story.Sync(story[asker], story[peer]);
        story.Pass(49);
        new CachedCall(story.World, "SCARD k").SendFor(node, node.Caches[0]);
        story.Pass(1);
        Assert.Equal("2", node.Caches[0].Values["k"].Text);

        story.Pass(9 + delay);

        var read = new CachedCall(story.World, "SCARD k").SendTo(story[0]);
        story.Settle();
        Assert.Equal("1", read.Text);
        Assert.Empty(node.Caches[0].Values);
    }

    /// <summary>The feed follows the first node. Its client has read a write that only the second node has.</summary>
    private static TrackingNode ReadingAhead(Scenario story, TrackingRules rules)
    {
        var node = Caching(story, story[0], rules);
        WriteAlone(story, "SET k 1");
        new CachedCall(story.World, "GET k").SendFor(node, node.Caches[0], replica: story[1]);
        story.Settle();
        Assert.Equal("1", node.Caches[0].Values["k"].Text);
        return node;
    }

    private static void WriteAlone(Scenario story, string command) => story.Unheard(() =>
    {
        new CachedCall(story.World, command) { W = 1 }.SendTo(story[1]);
        story.Settle();
    });

    private static DecidingRun RunOf(int seed, TrackingRules rules, bool trace) =>
        new(seed, random => new CachingClients(random, rules), trace: trace);

    /// <summary>A node whose first client has the key <c>k</c> in its cache.</summary>
    private static TrackingNode Caching(Scenario story, SimNode at, TrackingRules rules)
    {
        var node = new TrackingNode(story.World, at, new Tracker(bytesMax: 1 << 20) { Rules = rules });
        story.Pass(1);
        new CachedCall(story.World, "GET k").SendFor(node, node.Caches[0]);
        story.Pass(1);
        Assert.Single(node.Caches[0].Values);
        return node;
    }
}
