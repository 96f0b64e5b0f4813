using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Tests.Shards.AntiEntropy;

public sealed class HintDeliveryTests
{
    private static readonly NodeName Target = NodeName.Of("b");
    private static readonly HeldHints First = new(new ReplicaAddress(3, 1), Target, IsReachable: true, Waiting: 10, Delivered: 0);
    private static readonly HeldHints Second = First with { Replica = new ReplicaAddress(3, 2) };

    private readonly HintDelivery _delivery = new(TimeSpan.FromSeconds(1), ShardRules.Default);

    [Fact]
    public void Hints_are_offered_as_soon_as_their_node_is_back()
    {
        Assert.Empty(Update(second: 0, First with { IsReachable = false }));
        Assert.Null(_delivery.RepeatAt);

        Assert.Equal([1], Update(second: 1, First));
    }

    [Fact]
    public void Only_hints_of_a_further_replica_are_offered_before_the_repetition()
    {
        Update(second: 0, First);

        Assert.Equal([2], Update(second: 0, First, Second));
    }

    [Fact]
    public void Without_progress_the_wait_doubles_up_to_eight_intervals()
    {
        Update(second: 0, First);

        var repeatedAt = Enumerable.Range(1, 31).Where(second => _delivery.Repeat(TimeSpan.FromSeconds(second)).Count > 0);

        Assert.Equal([1, 3, 7, 15, 23, 31], repeatedAt);
    }

    [Fact]
    public void Progress_ends_the_long_wait()
    {
        Update(second: 0, First);
        foreach (var second in (int[])[1, 3, 7]) _delivery.Repeat(TimeSpan.FromSeconds(second));

        Update(second: 8, First with { Waiting = 12 });
        Assert.Equal(TimeSpan.FromSeconds(15), _delivery.RepeatAt);
        Update(second: 9, First with { Waiting = 6, Delivered = 6 });

        Assert.Equal(TimeSpan.FromSeconds(10), _delivery.RepeatAt);
    }

    [Fact]
    public void Nothing_is_offered_during_a_pause_and_everything_after_it()
    {
        Update(second: 0, First, Second);

        Assert.Empty(_delivery.Update(new WaitingHints([First, Second], IsPaused: true), TimeSpan.Zero));
        Assert.Empty(_delivery.Repeat(TimeSpan.FromSeconds(60)));

        Assert.Equal([1, 2], Update(second: 61, First, Second));
    }

    [Fact]
    public void The_hints_of_all_shards_for_one_node_are_delivered_together()
    {
        var targets = new HintTargets(shardCount: 2);
        var other = NodeName.Of("c");
        targets.Receive(new HintReport(1, IsPaused: false, [First, First with { Target = other }]));
        targets.Receive(new HintReport(0, IsPaused: false, [Second]));
        Assert.Equal(20, targets.For(Target).Changes);

        var concerned = targets.Receive(new HintReport(1, IsPaused: false, []));

        Assert.Equal([Target, other], concerned);
        Assert.Equal([Second], targets.For(Target).Hints.ToArray());
        Assert.Empty(targets.For(other).Hints);
    }

    [Fact]
    public void A_shard_that_became_empty_during_a_pause_does_not_keep_the_others_paused()
    {
        var targets = new HintTargets(shardCount: 2);
        targets.Receive(new HintReport(0, IsPaused: true, []));

        targets.Receive(new HintReport(1, IsPaused: false, [First]));

        Assert.False(targets.For(Target).IsPaused);
    }

    /// <summary>Returns the partitions that are offered.</summary>
    private List<int> Update(int second, params HeldHints[] hints) =>
        _delivery.Update(new WaitingHints([.. hints], IsPaused: false), TimeSpan.FromSeconds(second))
            .ConvertAll(offer => offer.Replica.Partition);
}
