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
        var (fallback, host) = Hosted([B]);
        fallback.Replica.Write(DataType.Set, Tags, Operation.AddToSet("red"));
        fallback.Receive(B, new PeerMessage.Know(new Stamp(fallback.Replica.Clock, 1, IsPrimary: true, HasSynced: true)));
        host.EndTurn();
        var emptied = Assert.Single(host.Batches);

        fallback.ChangeRing(2, [A, B], [B]);

        Assert.True(fallback.IsPrimary);
        Assert.False(fallback.Commit.Stamp.IsPrimary);

        fallback.Durable(emptied);

        Assert.True(fallback.Commit.Stamp.IsPrimary);
        Assert.True(fallback.Commit.Stamp.Clock.IsEmpty);
    }

    [Theory]
    [InlineData(true, "1+2")]
    [InlineData(false, "not 1 not 2")]
    public void Copies_in_one_message_are_answered_together_once_they_are_durable(bool isWhole, string expected)
    {
        var ((protocol, host), source) = (Hosted([A, B]), TestReplicas.New(1));
        var records =
            Array.ConvertAll(["red", "blue"], (string name) => source.Write(DataType.Set, Tags, Operation.AddToSet(name))!.ToRecord());

        protocol.Receive(B, new PeerMessage.ReplicateAll([1, 2], records, isWhole));
        host.EndTurn();
        Assert.Empty(host.Sent);
        host.Commit();

        Assert.Equal(expected, string.Join(' ', host.Sent.Select(sent => sent is PeerMessage.Replicated one
            ? $"{(one.Counts ? "" : "not ")}{one.Op}"
            : string.Join('+', ((PeerMessage.ReplicatedAll)sent).Ops))));
    }

    [Fact]
    public void The_writes_of_a_turn_share_one_batch()
    {
        var (protocol, host) = Alone();
        for (ulong op = 1; op <= 3; op++) protocol.Write(op, DataType.Set, Tags, Operation.AddToSet($"{op}"), TestReplicas.Now);
        Assert.Empty(host.Batches);

        host.EndTurn();

        Assert.Equal(3, Assert.Single(host.Batches).Records.Count);
    }

    [Fact(DisplayName = "A record that is refused is not acknowledged")]
    public void Refused_records_are_not_acknowledged()
    {
        var (protocol, host) = Hosted([A, B]);

        protocol.Receive(B, new PeerMessage.Replicate(1, [new Record(RecordKind.Delta, new byte[] { 99 })], IsWhole: true));

        var answer = Assert.IsType<PeerMessage.Replicated>(Assert.Single(host.Sent));
        Assert.False(answer.Counts);
        Assert.Equal(1, protocol.Commit.RecordsRefused);
    }

    [Fact(DisplayName = "An answer to a request of an earlier incarnation does not make a primary synced")]
    public void Answers_to_an_earlier_incarnation_do_not_count()
    {
        var (protocol, host) = Hosted([A, B]);
        protocol.Sync.Start(B);
        var ask = Assert.IsType<PeerMessage.SyncRequest>(Assert.Single(host.Sent)).Request;
        var stamp = new Stamp(DotSet.Empty, 1, IsPrimary: true, HasSynced: true);

        protocol.Receive(B, new PeerMessage.SyncPart(ask with { Incarnation = ask.Incarnation + 1 }, [], IsComplete: true, stamp));
        Assert.False(protocol.Role.HasSynced);

        protocol.Receive(B, new PeerMessage.SyncPart(ask, [], IsComplete: true, stamp));
        Assert.True(protocol.Role.HasSynced);
    }

    [Fact(DisplayName = "The only primary of a partition keeps no log for others")]
    public void The_only_primary_trims_its_log()
    {
        var (protocol, host) = Hosted([A]);
        protocol.Write(1, DataType.Set, Tags, Operation.AddToSet("red"), TestReplicas.Now);

        host.Settle();

        Assert.Equal(0, protocol.Replica.Log.EntryCount);
    }

    [Fact(DisplayName = "A write to a busy key is sent alone to a peer that lacks much, and with all earlier writes if the peer's acknowledgement is needed")]
    public void The_past_is_sent_if_it_is_short_or_needed()
    {
        var (protocol, host) = Hosted([A, B], new ReplicationOptions { PastMax = new PastLimit(1, 0) });
        var deltas = Enumerable.Range(0, 3).Select(i => protocol.Replica.Write(DataType.Set, Tags, Operation.AddToSet($"{i}"))!).ToList();

        Assert.Equal((2, true), Sent(deltas[1], isNeeded: false));
        Assert.Equal((1, false), Sent(deltas[2], isNeeded: false));
        Assert.Equal((3, true), Sent(deltas[2], isNeeded: true));

        (int Records, bool IsWhole) Sent(Delta delta, bool isNeeded)
        {
            host.Sent.Clear();
            protocol.ReplicateTo(B, 1, Tags, delta, isNeeded);
            var message = Assert.IsType<PeerMessage.Replicate>(Assert.Single(host.Sent));
            return (message.Records.Count, message.IsWhole);
        }
    }

    [Theory]
    [InlineData(10, typeof(PeerMessage.Repair))]
    [InlineData(30_000, typeof(PeerMessage.Offer))]
    public void A_small_key_is_repaired_by_its_state_and_a_large_one_by_a_sync(int elements, Type message)
    {
        var (protocol, host) = Hosted([A, B]);
        protocol.Replica.Write(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, elements).Select(number => $"element-{number}")]));

        protocol.RepairPeer(B, Tags, DotSet.Empty);

        Assert.IsType(message, Assert.Single(host.Sent));
    }

    [Fact]
    public void While_the_end_of_a_transfer_is_prepared_writes_wait_and_no_other_transfer_starts()
    {
        var source = TestReplicas.New(1);
        source.Write(DataType.Set, Tags, Operation.AddToSet("red"));
        var stamp = new Stamp(source.Clock, 1, IsPrimary: true, HasSynced: true);
        var (protocol, host) = Hosted([A, B], new ReplicationOptions { DeferredMax = 1 }, new ReplicaOptions { SliceBytes = 1 });
        protocol.Receive(B, new PeerMessage.TransferNeeded(stamp));
        var records = TestReplicas.Everything(source, 1);
        TestReplicas.Feed(protocol.Replica, records[..^1]);
        host.Sent.Clear();

        protocol.Receive(B, new PeerMessage.TransferPart(records[^1], stamp));
        host.EndTurn();
        protocol.Receive(B, new PeerMessage.TransferNeeded(stamp));
        for (ulong op = 1; op <= 3; op++) protocol.Write(op, DataType.Set, Tags, Operation.AddToSet($"{op}"), TestReplicas.Now);
        Assert.Equal([new ReplicaEffect.RunSlices(), new ReplicaEffect.SyncPostponed(B)], host.Effects);
        Assert.Empty(host.Sent);

        while (protocol.Commit.RunSlice()) Assert.Null(protocol.Replica.Read(Tags));
        host.Settle();

        Assert.Equal(["1", "2", "3", "red"], ((DataValue.Elements)protocol.Replica.Read(Tags)!).Texts);
    }

    [Fact]
    public void Each_large_write_goes_to_disk_before_the_next_one_starts_and_small_writes_keep_their_order()
    {
        var (protocol, host) = Alone();
        protocol.Write(1, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now);
        protocol.Write(2, DataType.Set, Tags, Operation.RemoveFromSet("a7"), TestReplicas.Now);
        protocol.Write(3, DataType.Set, Tags, LargeAdd("b"), TestReplicas.Now);
        protocol.Write(4, DataType.Set, Tags, LargeAdd("c"), TestReplicas.Now);
        Assert.IsType<ReplicaEffect.RunSlices>(Assert.Single(host.Effects));

        host.Settle();

        Assert.Equal([1UL, 2UL, 3UL, 4UL], host.Effects.OfType<ReplicaEffect.Committed>().Select(committed => committed.Op));
        Assert.Equal(3, host.Batches.Count);
        Assert.Equal(2_999, ((DataValue.Elements)protocol.Replica.Read(Tags)!).Items.Count);
    }

    [Fact]
    public void A_long_queue_behind_a_large_write_keeps_its_room_and_is_worked_off_in_slices()
    {
        var (protocol, host) = Alone();
        protocol.Write(0, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now);
        for (ulong op = 1; op <= 4_000; op++)
        {
            protocol.Write(op, DataType.Set, Tags, Operation.AddToSet($"{op}"), TestReplicas.Now);
            if (op != 2_000) continue;

            // The other half arrives while the large write is on its way to the disk.
            protocol.Replica.Staging.Run();
            host.EndTurn();
        }

        host.Settle();

        Assert.Equal(4_001, host.Effects.OfType<ReplicaEffect.Committed>().Count());
        Assert.InRange(host.Effects.OfType<ReplicaEffect.RunSlices>().Count(), 50, 500);
    }

    [Fact]
    public void Of_the_sync_requests_that_a_peer_repeats_during_a_pause_only_one_is_answered()
    {
        var (protocol, host) = Alone();
        protocol.Write(1, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now);
        for (var number = 1; number <= 3; number++) protocol.Receive(
            B, new PeerMessage.SyncRequest(new RequestNumber(9, number), new Stamp(DotSet.Empty, 1, IsPrimary: true, HasSynced: true)));

        host.Settle();

        Assert.Single(host.Sent);
    }

    [Fact]
    public void Writes_that_wait_on_a_fallback_are_not_stored_if_the_room_for_hints_runs_out()
    {
        var (protocol, host) = Alone();
        protocol.ChangeRing(2, [B], [B]);
        protocol.Write(1, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now);
        protocol.Write(2, DataType.Set, Tags, Operation.AddToSet("own"), TestReplicas.Now);
        protocol.Receive(
            B, new PeerMessage.Replicate(3, [TestReplicas.New(1).Write(DataType.Set, Tags, Operation.AddToSet("copy"))!.ToRecord()], true));
        host.AreHintsFull = true;

        host.Settle();

        Assert.Equal(2UL, Assert.Single(host.Effects.OfType<ReplicaEffect.Refused>()).Op);
        Assert.Empty(host.Sent);
        Assert.Equal(1_000, ((DataValue.Elements)protocol.Replica.Read(Tags)!).Items.Count);
    }

    [Fact]
    public void A_waiting_write_is_dropped_if_its_request_has_ended()
    {
        var (protocol, host) = Alone();
        for (ulong op = 1; op <= 3; op++)
            protocol.Write(op, DataType.Set, Tags, LargeAdd($"{op}-"), TestReplicas.Now, isWanted: waiting => waiting != 2);

        host.Settle();

        Assert.Equal([1UL, 3UL], host.Effects.OfType<ReplicaEffect.Committed>().Select(committed => committed.Op));
    }

    [Fact]
    public void A_paused_write_is_discarded_with_the_batch_that_the_disk_refused_before_it()
    {
        var (protocol, host) = Alone();
        protocol.Write(1, DataType.Set, Tags, Operation.AddToSet("lost"), TestReplicas.Now);
        host.EndTurn();
        protocol.Write(2, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now);

        host.Lose();
        protocol.Write(3, DataType.Set, Tags, LargeAdd("b"), TestReplicas.Now);
        host.Settle();

        Assert.Equal(3UL, Assert.Single(host.Effects.OfType<ReplicaEffect.Committed>()).Op);
        Assert.Equal(Enumerable.Repeat('b', 1_000), ((DataValue.Elements)protocol.Replica.Read(Tags)!).Texts.Select(text => text[0]));
        TestReplicas.AssertAuditIsTrue(protocol.Replica);
    }

    [Fact]
    public void Nothing_is_settled_or_reported_while_a_write_is_paused()
    {
        var (protocol, host) = Alone();
        protocol.Write(1, DataType.Set, Tags, Operation.AddToSet("red"), TestReplicas.Now with { Id = WriteId.OfNode(5, 1) });
        host.Settle();
        host.Sent.Clear();
        host.RefusedUpTo = 10;
        protocol.Write(2, DataType.Set, Tags, LargeAdd("a"), TestReplicas.Now);

        protocol.Settling.StartRound();
        protocol.Receive(B, new PeerMessage.StampRequest(1));

        Assert.Equal(0, protocol.Replica.Settled.UpTo);
        Assert.Empty(host.Sent);
        host.Settle();
        Assert.Equal(10, protocol.Replica.Settled.UpTo);
        Assert.Equal(protocol.Replica.Clock, Assert.IsType<PeerMessage.StampReply>(Assert.Single(host.Sent)).Stamp.Clock);
    }

    private static Operation LargeAdd(string prefix) => Operation.AddToSet([.. Enumerable.Range(0, 1_000).Select(number => $"{prefix}{number}")]);

    private static (ReplicaProtocol, TestHost) Alone()
    {
        var host = new TestHost(A, TestReplicas.New(0, new ReplicaOptions { SliceBytes = 1_000 }));
        host.Protocol.ChangeRing(1, [A], []);
        return (host.Protocol, host);
    }

    private static (ReplicaProtocol, TestHost) Hosted(NodeName[] primaries, ReplicationOptions? options = null, ReplicaOptions? data = null)
    {
        var host = new TestHost(A, TestReplicas.New(0, data), options);
        host.Protocol.ChangeRing(1, primaries, [B]);
        return (host.Protocol, host);
    }
}
