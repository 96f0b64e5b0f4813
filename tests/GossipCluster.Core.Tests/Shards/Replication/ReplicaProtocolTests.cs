using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;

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
        Assert.IsType<ReplicaEffect.Prepare>(Assert.Single(effects));

        while (protocol.Commit.PrepareSlice()) Assert.Null(protocol.Replica.Read(Tags));
        protocol.Commit.Persist(effects);
        for (var i = 0; i < effects.Count; i++)
        {
            if (effects[i] is ReplicaEffect.Persist persist) protocol.Durable(persist.Batch, effects);
        }

        Assert.Equal(["1", "2", "3", "red"], ((DataValue.Elements)protocol.Replica.Read(Tags)!).Texts);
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
