using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Tests.Slicing;

namespace GossipCluster.Core.Tests.Shards.Replication;

/// <summary>Single answers of the protocol. The simulator tests whole exchanges.</summary>
public sealed class ReplicaProtocolTests
{
    private static readonly NodeName A = NodeName.Of("a");
    private static readonly NodeName B = NodeName.Of("b");
    private static readonly Key Tags = Key.Of("sets", "b", "tags");

    [Fact(DisplayName = "A fallback that becomes a primary while it deletes its data does not act as a primary until the deletion is durable")]
    public void Data_that_is_being_deleted_does_not_count()
    {
        var effects = new List<ReplicaEffect>();
        var fallback = FallbackWithHints(effects);
        fallback.Receive(B, new PeerMessage.Know(new Stamp(fallback.Replica.Clock, 1, IsPrimary: true, HasSynced: true)), effects);
        var emptied = Assert.Single(effects.OfType<ReplicaEffect.Persist>()).Batch;

        fallback.ChangeRing(2, [A, B], [A, B]);

        Assert.True(fallback.IsPrimary);
        Assert.False(fallback.Commit.Stamp.IsPrimary);

        fallback.Durable(emptied, effects);

        Assert.True(fallback.Commit.Stamp.IsPrimary);
        Assert.True(fallback.Commit.Stamp.Clock.IsEmpty);
    }

    [Theory(DisplayName = "Writes that become durable together get one acknowledgement, which leaves out those that do not count or are not durable")]
    [InlineData(true, "1 2+3 not 4 5")]
    [InlineData(false, "1 2 3 not 4 5")]
    public void Acknowledgements_are_joined(bool peerCan, string expected)
    {
        var (effects, source) = (new List<ReplicaEffect>(), TestReplicas.New(1));
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0), () => 7) { Commit = { JoinsAcksFor = _ => peerCan } };
        protocol.ChangeRing(1, [A, B], [A, B]);

        for (var op = 1UL; op <= 6; op++)
        {
            var delta = source.Stage(DataType.Set, Tags, Operation.AddToSet($"{op}"), new WriteContext(DateTimeOffset.UnixEpoch)).Delta!;
            protocol.Receive(B, new PeerMessage.Replicate(op, [delta.ToRecord()], IsWhole: op != 4), effects);
            if (op >= 5) protocol.Durable(effects.OfType<ReplicaEffect.Persist>().Last().Batch, effects);
        }

        Assert.Equal(expected, string.Join(' ', effects.OfType<ReplicaEffect.Send>().Select(send => send.Message is PeerMessage.Replicated one
            ? $"{(one.Counts ? "" : "not ")}{one.Op}"
            : string.Join('+', ((PeerMessage.ReplicatedAll)send.Message).Ops))));
    }

    [Fact(DisplayName = "A record that is refused is not acknowledged")]
    public void Refused_records_are_not_acknowledged()
    {
        var effects = new List<ReplicaEffect>();
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0), () => 7);
        protocol.ChangeRing(1, [A, B], [A, B]);

        protocol.Receive(B, new PeerMessage.Replicate(1, [new Record(RecordKind.Delta, new byte[] { 99 })], IsWhole: true), effects);

        var answer = Assert.IsType<PeerMessage.Replicated>(Assert.Single(effects.OfType<ReplicaEffect.Send>()).Message);
        Assert.False(answer.Counts);
        Assert.Equal(1, protocol.Commit.RecordsRefused);
    }

    [Fact(DisplayName = "An answer to a request of an earlier incarnation does not make a primary synced")]
    public void Answers_to_an_earlier_incarnation_do_not_count()
    {
        var effects = new List<ReplicaEffect>();
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0), () => 7);
        protocol.ChangeRing(1, [A, B], [A, B]);
        protocol.Sync.Start(B, effects);
        var ask = Assert.IsType<PeerMessage.SyncRequest>(Assert.Single(effects.OfType<ReplicaEffect.Send>()).Message).Request;
        var stamp = new Stamp(DotSet.Empty, 1, IsPrimary: true, HasSynced: true);

        protocol.Receive(B, new PeerMessage.SyncPart(ask with { Incarnation = ask.Incarnation + 1 }, [], IsComplete: true, stamp), effects);
        Assert.False(protocol.Role.HasSynced);

        protocol.Receive(B, new PeerMessage.SyncPart(ask, [], IsComplete: true, stamp), effects);
        Assert.True(protocol.Role.HasSynced);
    }

    [Fact(DisplayName = "The only primary of a partition keeps no log for others")]
    public void The_only_primary_trims_its_log()
    {
        var effects = new List<ReplicaEffect>();
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0), () => 7);
        protocol.ChangeRing(1, [A], [A]);
        protocol.Write(1, DataType.Set, Tags, Operation.AddToSet("red"), TestReplicas.Now, effects);

        protocol.Durable(Assert.Single(effects.OfType<ReplicaEffect.Persist>()).Batch, effects);

        Assert.Equal(0, protocol.Replica.LogEntryCount);
    }

    [Fact(DisplayName = "A write to a busy key is sent alone to a peer that lacks much, and with all earlier writes if the peer's acknowledgement is needed")]
    public void The_past_is_sent_if_it_is_short_or_needed()
    {
        var effects = new List<ReplicaEffect>();
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0), () => 7, new ReplicationOptions { PastMax = new PastLimit(1, 0) });
        protocol.ChangeRing(1, [A, B], [A, B]);
        var deltas = Enumerable.Range(0, 3).Select(i => protocol.Replica.Write(DataType.Set, Tags, Operation.AddToSet($"{i}"))!).ToList();

        Assert.Equal((2, true), Sent(deltas[1], isNeeded: false));
        Assert.Equal((1, false), Sent(deltas[2], isNeeded: false));
        Assert.Equal((3, true), Sent(deltas[2], isNeeded: true));

        (int Records, bool IsWhole) Sent(Delta delta, bool isNeeded)
        {
            effects.Clear();
            protocol.ReplicateTo(B, 1, delta, isNeeded, effects);
            var message = Assert.IsType<PeerMessage.Replicate>(Assert.Single(effects.OfType<ReplicaEffect.Send>()).Message);
            return (message.Records.Count, message.IsWhole);
        }
    }

    [Theory]
    [InlineData(10, typeof(PeerMessage.Repair))]
    [InlineData(30_000, typeof(PeerMessage.Offer))]
    public void A_small_key_is_repaired_by_its_state_and_a_large_one_by_a_sync(int elements, Type message)
    {
        var effects = new List<ReplicaEffect>();
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0), () => 7);
        protocol.ChangeRing(1, [A, B], [A, B]);
        protocol.Replica.Write(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, elements).Select(number => $"element-{number}")]));

        protocol.RepairPeer(B, Tags, DotSet.Empty, effects);

        Assert.IsType(message, Assert.IsType<ReplicaEffect.Send>(Assert.Single(effects)).Message);
    }

    [Fact]
    public void While_the_end_of_a_transfer_is_prepared_writes_wait_and_no_other_transfer_starts()
    {
        var (source, effects) = (TestReplicas.New(1), new List<ReplicaEffect>());
        source.Write(DataType.Set, Tags, Operation.AddToSet("red"));
        var stamp = new Stamp(source.Clock, 1, IsPrimary: true, HasSynced: true);
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0, new ReplicaOptions { SliceBytes = 1 }), () => 7, new ReplicationOptions { DeferredMax = 1 });
        protocol.ChangeRing(1, [A, B], [A, B]);
        protocol.Receive(B, new PeerMessage.TransferNeeded(stamp), effects);
        var records = TestReplicas.Everything(source, 1);
        TestReplicas.Feed(protocol.Replica, records[..^1]);
        effects.Clear();

        protocol.Receive(B, new PeerMessage.TransferPart(records[^1], stamp), effects);
        protocol.Receive(B, new PeerMessage.TransferNeeded(stamp), effects);
        for (ulong op = 1; op <= 3; op++) protocol.Write(op, DataType.Set, Tags, Operation.AddToSet($"{op}"), TestReplicas.Now, effects);
        Assert.IsType<ReplicaEffect.RunSlices>(Assert.Single(effects));

        while (protocol.Replica.Staging.RunSlice()) Assert.Null(protocol.Replica.Read(Tags));
        CarryOut(protocol, effects);

        Assert.Equal(["1", "2", "3", "red"], ((DataValue.Elements)protocol.Replica.Read(Tags)!).Texts);
    }

    [Fact]
    public void Each_large_write_goes_to_disk_before_the_next_one_starts_and_small_writes_keep_their_order()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        protocol.Write(1, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now, effects);
        protocol.Write(2, DataType.Set, Tags, Operation.RemoveFromSet("a7"), TestReplicas.Now, effects);
        protocol.Write(3, DataType.Set, Tags, LargeAdd("b"), TestReplicas.Now, effects);
        protocol.Write(4, DataType.Set, Tags, LargeAdd("c"), TestReplicas.Now, effects);
        Assert.IsType<ReplicaEffect.RunSlices>(Assert.Single(effects));

        CarryOut(protocol, effects);

        Assert.Equal([1UL, 2UL, 3UL, 4UL], effects.OfType<ReplicaEffect.Committed>().Select(committed => committed.Op));
        Assert.Equal(3, effects.OfType<ReplicaEffect.Persist>().Count());
        Assert.Equal(2_999, ((DataValue.Elements)protocol.Replica.Read(Tags)!).Items.Count);
    }

    [Fact]
    public void A_long_queue_behind_a_large_write_keeps_its_room_and_is_worked_off_in_slices()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        protocol.Write(0, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now, effects);
        for (ulong op = 1; op <= 4_000; op++)
        {
            protocol.Write(op, DataType.Set, Tags, Operation.AddToSet($"{op}"), TestReplicas.Now, effects);
            if (op != 2_000) continue;

            // The other half arrives while the large write is on its way to the disk.
            protocol.Replica.Staging.Run();
            protocol.Commit.Persist(effects);
        }

        CarryOut(protocol, effects);

        Assert.Equal(4_001, effects.OfType<ReplicaEffect.Committed>().Count());
        Assert.InRange(effects.OfType<ReplicaEffect.RunSlices>().Count(), 50, 500);
    }

    [Fact]
    public void Of_the_sync_requests_that_a_peer_repeats_during_a_pause_only_one_is_answered()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        protocol.Write(1, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now, effects);
        for (var number = 1; number <= 3; number++) protocol.Receive(B, new PeerMessage.SyncRequest(new RequestNumber(9, number), new Stamp(DotSet.Empty, 1, IsPrimary: true, HasSynced: true)), effects);

        CarryOut(protocol, effects);

        Assert.Single(effects.OfType<ReplicaEffect.Send>());
    }

    [Fact]
    public void Writes_that_wait_on_a_fallback_are_not_stored_if_the_room_for_hints_runs_out()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        protocol.ChangeRing(2, [B], [A, B]);
        protocol.Write(1, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now, effects);
        protocol.Write(2, DataType.Set, Tags, Operation.AddToSet("own"), TestReplicas.Now, effects);
        protocol.Receive(B, new PeerMessage.Replicate(3, [TestReplicas.New(1).Write(DataType.Set, Tags, Operation.AddToSet("copy"))!.ToRecord()], true), effects);
        protocol.Fallback.IsFull = () => true;

        CarryOut(protocol, effects);

        Assert.Equal(2UL, Assert.Single(effects.OfType<ReplicaEffect.Refused>()).Op);
        Assert.Empty(effects.OfType<ReplicaEffect.Send>());
        Assert.Equal(1_000, ((DataValue.Elements)protocol.Replica.Read(Tags)!).Items.Count);
    }

    [Fact]
    public void A_waiting_write_is_dropped_if_its_request_has_ended()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        for (ulong op = 1; op <= 3; op++) protocol.Write(op, DataType.Set, Tags, LargeAdd($"{op}-"), TestReplicas.Now, effects, isWanted: waiting => waiting != 2);

        CarryOut(protocol, effects);

        Assert.Equal([1UL, 3UL], effects.OfType<ReplicaEffect.Committed>().Select(committed => committed.Op));
    }

    [Fact]
    public void A_paused_write_is_discarded_with_the_batch_that_the_disk_refused_before_it()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        protocol.Write(1, DataType.Set, Tags, Operation.AddToSet("lost"), TestReplicas.Now, effects);
        protocol.Write(2, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now, effects);
        effects.RemoveAll(effect => effect is ReplicaEffect.Persist);

        protocol.Lost(effects);
        protocol.Write(3, DataType.Set, Tags, LargeAdd("b"), TestReplicas.Now, effects);
        CarryOut(protocol, effects);

        Assert.Equal(3UL, Assert.Single(effects.OfType<ReplicaEffect.Committed>()).Op);
        Assert.Equal(Enumerable.Repeat('b', 1_000), ((DataValue.Elements)protocol.Replica.Read(Tags)!).Texts.Select(text => text[0]));
        TestReplicas.AssertAuditIsTrue(protocol.Replica);
    }

    [Fact]
    public void Nothing_is_settled_or_reported_while_a_write_is_paused()
    {
        var (protocol, effects) = (Alone(), new List<ReplicaEffect>());
        protocol.Write(1, DataType.Set, Tags, Operation.AddToSet("red"), TestReplicas.Now with { Id = WriteId.OfNode(5, 1) }, effects);
        CarryOut(protocol, effects);
        effects.Clear();
        protocol.Settling.RefusedUpTo = () => 10;
        protocol.Write(2, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now, effects);

        protocol.Settling.StartRound(effects);
        protocol.Receive(B, new PeerMessage.StampRequest(1), effects);

        Assert.Equal(0, protocol.Replica.SettledUpTo);
        Assert.Empty(effects.OfType<ReplicaEffect.Send>());
        CarryOut(protocol, effects);
        Assert.Equal(10, protocol.Replica.SettledUpTo);
        Assert.Equal(protocol.Replica.Clock, Assert.IsType<PeerMessage.StampReply>(Assert.Single(effects.OfType<ReplicaEffect.Send>()).Message).Stamp.Clock);
    }

    private static Operation LargeAdd(string prefix) => Operation.AddToSet([.. Enumerable.Range(0, 1_000).Select(number => $"{prefix}{number}")]);

    private static ReplicaProtocol Alone()
    {
        var protocol = new ReplicaProtocol(A, TestReplicas.New(0, new ReplicaOptions { SliceBytes = 1_000 }), () => 7);
        protocol.ChangeRing(1, [A], [A]);
        return protocol;
    }

    /// <summary>Runs slices and completes batches, until no effect asks for more.</summary>
    private static void CarryOut(ReplicaProtocol protocol, List<ReplicaEffect> effects)
    {
        for (var i = 0; i < effects.Count; i++)
        {
            if (effects[i] is ReplicaEffect.Persist persist) protocol.Durable(persist.Batch, effects);
            if (effects[i] is not ReplicaEffect.RunSlices) continue;
            protocol.Replica.Staging.Run();
            protocol.Commit.Persist(effects);
        }
    }

    private static ReplicaProtocol FallbackWithHints(List<ReplicaEffect> effects)
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Tags, Operation.AddToSet("red"));
        var protocol = new ReplicaProtocol(A, replica, () => 7);
        protocol.ChangeRing(1, [B], [A, B]);
        Assert.False(protocol.IsPrimary);
        Assert.Empty(effects);
        return protocol;
    }
}
