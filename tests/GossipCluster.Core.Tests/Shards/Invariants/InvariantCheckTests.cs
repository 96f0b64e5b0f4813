using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Invariants;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Tests.Shards.Replication;

namespace GossipCluster.Core.Tests.Shards.Invariants;

/// <summary>
/// Breaks each rule by hand and expects the matching violation. The simulator tests that the check reports nothing when no rule is broken.
/// </summary>
public sealed class InvariantCheckTests
{
    private static readonly NodeName A = NodeName.Of("a");
    private static readonly NodeName B = NodeName.Of("b");
    private static readonly Key Tags = Key.Of("sets", "b", "tags");
    private static readonly Key Other = Key.Of("sets", "b", "other");
    private readonly ReplicaProtocol _protocol;

    public InvariantCheckTests()
    {
        var host = new TestHost(A, TestReplicas.New(0));
        _protocol = host.Protocol;
        _protocol.ChangeRing(1, [A, B], [B]);
        _protocol.Ids.Assume(TestReplicas.Id(0));
        host.EndTurn();
        Replica.Write(DataType.Set, Tags, Operation.AddToSet("red"));
    }

    private Replica Replica => _protocol.Replica;

    [Fact]
    public void A_correct_replica_has_no_violations_during_writes()
    {
        var invariantCheck = Begin();
        Replica.Write(DataType.Set, Tags, Operation.RemoveFromSet("red"));
        for (var i = 0; i < 2_000; i++) Replica.Write(DataType.Set, Key.Of("sets", "b", $"k{i}"), Operation.AddToSet("x"));

        Walk(invariantCheck);

        Assert.Empty(invariantCheck.Violations);
        Assert.Equal(2, invariantCheck.Items);
    }

    [Fact]
    public void A_superseded_item_that_is_live_is_found()
    {
        var state = Replica.StateOf(Tags);
        Replica.Write(DataType.Set, Tags, Operation.RemoveFromSet("red"));
        DamageInjector.Resurrect(Replica, Tags, state);

        Assert.Contains(Found(), violation => violation.Rule == KernelRule.SupersededIsGone && violation.Key == Tags);
    }

    [Fact]
    public void Items_that_changed_without_a_write_are_found()
    {
        DamageInjector.Spoil(Replica, Tags, DamageKind.LoseItem);

        Assert.Equal([KernelRule.ItemsAsWritten], Found().Select(violation => violation.Rule));
    }

    [Fact]
    public void Items_that_the_clock_does_not_cover_are_found()
    {
        var stranger = TestReplicas.New(1);
        stranger.Write(DataType.Set, Other, Operation.AddToSet("blue"));
        DamageInjector.Resurrect(Replica, Other, stranger.StateOf(Other));

        Assert.Contains(Found(), violation => violation.Rule == KernelRule.ClockHasAll && violation.Key == Other);
    }

    [Fact]
    public void Two_items_with_one_dot_are_found()
    {
        DamageInjector.Resurrect(Replica, Other, Replica.StateOf(Tags));

        Assert.Contains(Found(), violation => violation.Rule == KernelRule.OneItemADot);
    }

    [Fact]
    public void A_gap_in_the_log_is_found()
    {
        Replica.Write(DataType.Set, Tags, Operation.AddToSet("blue"));
        Replica.Log.RemoveKey(Tags);
        Replica.Missing(DotSet.Empty, 1_000);

        Assert.Equal([KernelRule.LogIsWhole], Found().Select(violation => violation.Rule));
    }

    [Fact]
    public void Writes_of_this_node_that_only_peers_have_are_found()
    {
        var beyond = Replica.Clock.With(new Dot(Replica.Self, 1_000));

        var violation = Assert.Single(Found(Told(beyond)));

        Assert.Equal((KernelRule.DurableBeforeSent, B), (violation.Rule, violation.Peer));
        Assert.True(violation.Dots.Contains(Replica.Self, 1_000));
    }

    [Fact]
    public void Peers_with_an_equal_clock_and_different_items_are_found()
    {
        var same = Begin();
        same.Receive(B, Told(Replica.Clock));
        var other = Begin();
        other.Receive(B, Told(Replica.Clock) with { Items = 1 });

        Assert.Equal((1, 0L), (same.PeersCompared, same.ViolationCount));
        Assert.Equal(KernelRule.EqualClocksEqualItems, Assert.Single(other.Violations).Rule);
    }

    [Fact]
    public void A_peer_that_lacks_what_it_had_reported_is_found_unless_it_is_new()
    {
        _protocol.Receive(B, new PeerMessage.Know(new Stamp(Replica.Clock, 1, IsPrimary: true, HasSynced: true)));
        var less = DotSet.Of(Replica.Self, 1, 1);

        Assert.Equal([KernelRule.CountedIsThere], Found(Told(less)).Select(violation => violation.Rule));
        Assert.Empty(Found(Told(less) with { Stamp = new Stamp(less, 1, IsPrimary: true, HasSynced: false) }));
    }

    [Fact]
    public void A_compaction_of_ids_during_the_check_causes_no_violation()
    {
        Replica.OwnRecords.StageIdentity(new ReplicaId(A, 99));
        Replica.CommitAll();
        var invariantCheck = Begin();
        var withOldNames = Told(Replica.Clock);
        Assert.True(Replica.TryStageCompaction());
        Replica.CommitAll();

        // The peer has the same dots, but its items still have the old names.
        invariantCheck.Receive(B, withOldNames with { Stamp = withOldNames.Stamp with { Clock = withOldNames.Stamp.Clock.Union(Replica.Clock) } });
        Walk(invariantCheck);

        Assert.Empty(invariantCheck.Violations);
    }

    [Fact]
    public void The_number_of_parallel_checks_is_limited()
    {
        var running = Enumerable.Range(0, AuditViews.CountMax).Select(_ => Begin()).ToArray();

        Assert.Null(InvariantCheck.TryBegin(_protocol));

        running[0].End();
        Assert.NotNull(InvariantCheck.TryBegin(_protocol));
    }

    private PeerMessage.StampReply Told(DotSet clock) => new(0, new Stamp(clock, 1, IsPrimary: true, HasSynced: true), Replica.HashTree.Root, 0);

    private InvariantCheck Begin() => InvariantCheck.TryBegin(_protocol)!;

    private IReadOnlyList<Violation> Found(PeerMessage.StampReply? told = null)
    {
        var invariantCheck = Begin();
        if (told is not null) invariantCheck.Receive(B, told);
        Walk(invariantCheck);
        return invariantCheck.Violations;
    }

    private static void Walk(InvariantCheck invariantCheck)
    {
        while (!invariantCheck.IsWalked) invariantCheck.Step(checksMax: 1);
        invariantCheck.End();
    }
}
