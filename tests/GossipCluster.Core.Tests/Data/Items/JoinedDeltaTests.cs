using CsCheck;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests.Data.Replicas;

namespace GossipCluster.Core.Tests.Data.Items;

public sealed class JoinedDeltaTests
{
    private static readonly Key Counter = Key.Of("counters", "b", "c");
    private static readonly Key Other = Key.Of("counters", "b", "other");
    // Writes to limits need rights, so only the simulator runs them.
    private static readonly DataType[] Types = [.. Enum.GetValues<DataType>().Except([DataType.Limit])];

    public static TheoryData<DataType> AllTypes => [.. Types];

    [Theory(DisplayName = "A joined run has the same effect as its single deltas, in any order, repeated, and through other replicas")]
    [MemberData(nameof(AllTypes))]
    public void A_joined_run_equals_its_deltas(DataType type) => Property.ForAll(
        Gen.Select(Writes(type), Gen.Int[0, int.MaxValue]),
        (writes, seed) =>
        {
            var history = new DeltaHistory(writes, type);
            var random = new Random(seed);
            var (known, first, second) = (history.Some(random), history.Some(random), history.Some(random));
            var run = history.Joined(first, DotSet.Empty);
            if (run is null) return;

            // Compare the single deltas, in any order, with the joined run, applied twice.
            var oneByOne = history.Receiver(known);
            var joined = history.Receiver(known);
            TestReplicas.Feed(oneByOne, history.Records(first, random));
            TestReplicas.Feed(joined, [run.Value, run.Value]);
            TestReplicas.AssertSame(oneByOne, joined);
            history.AssertItemsAreWhatTheClockNames(joined);
            TestReplicas.AssertAuditIsTrue(joined);
            Assert.Equal(SyncNeed.Nothing, oneByOne.Missing(joined.Clock, 1).Need);

            // Apply the run first, then the deltas that were known before.
            var late = TestReplicas.New(7);
            TestReplicas.Feed(late, [run.Value, .. history.Records(known, random), run.Value]);
            TestReplicas.AssertSame(oneByOne, late);

            // Join two runs that overlap.
            var runs = history.Receiver(known);
            if (history.JoinedOf(run.Value, history.Joined(second, DotSet.Empty)) is { } both) TestReplicas.Feed(runs, [both]);
            TestReplicas.Feed(oneByOne, history.Records(second, random));
            TestReplicas.AssertSame(oneByOne, runs);

            // Sync to a third replica with other deltas, from a log that has the run joined, also after a restart from a snapshot.
            var third = history.Receiver(history.Some(random));
            var restarted = TestReplicas.New(8);
            TestReplicas.Feed(restarted, joined.Snapshot(200));
            TestReplicas.AssertSame(joined, restarted);
            TestReplicas.Sync(third, restarted, bytesMax: 1 + random.Next(400));
            Assert.True(third.Clock.Dominates(joined.Clock));
            history.AssertItemsAreWhatTheClockNames(third);
        },
        times: 150);

    [Theory(DisplayName = "A run for a peer omits what the peer has, and is correct for every other replica too")]
    [MemberData(nameof(AllTypes))]
    public void A_run_for_one_peer_is_correct_for_all(DataType type) => Property.ForAll(
        Gen.Select(Writes(type), Gen.Int[0, int.MaxValue]),
        (writes, seed) =>
        {
            var history = new DeltaHistory(writes, type);
            var random = new Random(seed);
            var (first, peer, stranger) = (history.Some(random), history.Receiver(history.Some(random)), history.Receiver(history.Some(random)));
            var whole = history.Receiver(history.All);
            if (history.Joined(first, peer.Clock) is not { } run) return;

            var expected = TestReplicas.New(7);
            TestReplicas.Sync(expected, peer);
            TestReplicas.Feed(expected, history.Records(first, random));
            TestReplicas.Feed(peer, [run]);
            TestReplicas.Feed(stranger, [run]);

            TestReplicas.AssertSame(expected, peer);
            history.AssertItemsAreWhatTheClockNames(stranger);
            TestReplicas.Sync(stranger, whole, bytesMax: 1 + random.Next(400));
            TestReplicas.AssertSame(whole, stranger);
        },
        times: 150);

    [Theory(DisplayName = "A counter incremented often while a peer is away is sent as one delta and one range of dots")]
    [InlineData(2, 60)]
    [InlineData(10, 60)]
    [InlineData(1000, 70)]
    public void A_counter_is_sent_as_one_delta(int increments, int bytesMax)
    {
        var (source, target) = (TestReplicas.New(0), TestReplicas.New(1));
        for (var i = 0; i < increments; i++) source.Write(DataType.Counter, Counter, new Operation.Increment(1));

        var answer = source.Missing(target.Clock, 64 << 10);

        var record = Assert.Single(answer.Records);
        Assert.InRange(record.WireBytes, 30, bytesMax);
        Assert.True(answer.IsComplete);
        Assert.Equal(source.Clock, answer.Covered);
        TestReplicas.Feed(target, answer.Records);
        TestReplicas.AssertSame(source, target);
        Assert.Equal(1, target.Log.EntryCount);
        Assert.Equal(RecordKind.JoinedDelta, record.Kind);
    }

    [Fact(DisplayName = "Counters written in turn are each sent as one delta with their ranges of dots")]
    public void Counters_written_in_turn_are_sent_as_one_delta_each()
    {
        var (source, target) = (TestReplicas.New(0), TestReplicas.New(1));
        for (var i = 0; i < 200; i++) source.Write(DataType.Counter, i % 2 == 0 ? Counter : Other, new Operation.Increment(1));

        var answer = source.Missing(DotSet.Empty, 64 << 10);

        Assert.Equal(2, answer.Records.Count);
        Assert.InRange(answer.Records.Sum(record => record.WireBytes), 1, 2 * (60 + Chain.WireBytesMin + 200));
        TestReplicas.Feed(target, answer.Records);
        TestReplicas.AssertSame(source, target);
    }

    [Fact(DisplayName = "A run longer than a part is sent in several pieces, each within the limit and valid alone")]
    public void A_long_run_is_sent_in_parts()
    {
        var (source, target) = (TestReplicas.New(0), TestReplicas.New(1));
        var key = Key.Of("sets", "b", "large");
        for (var i = 0; i < 2_000; i++) source.Write(DataType.Set, key, Operation.AddToSet($"an element of some length {i:00000}"));
        const int bytesMax = 8_000;

        var parts = 0;
        while (source.Missing(target.Clock, bytesMax) is { Need: SyncNeed.Records } part)
        {
            parts++;
            Assert.All(part.Records, record => Assert.InRange(record.WireBytes, 1, bytesMax + 1_000));
            TestReplicas.Feed(target, part.Records);
        }

        Assert.InRange(parts, 8, 20);
        TestReplicas.AssertSame(source, target);
    }

    [Fact(DisplayName = "A peer that lacks one element of a logged run receives that element, not the run")]
    public void A_peer_that_lacks_little_receives_little()
    {
        var (source, middle, third) = (TestReplicas.New(0), TestReplicas.New(1), TestReplicas.New(2));
        var key = Key.Of("sets", "b", "s");
        for (var i = 0; i < 500; i++) source.Write(DataType.Set, key, Operation.AddToSet($"element {i}"));
        TestReplicas.Sync(third, source);
        source.Write(DataType.Set, key, Operation.AddToSet("one more"));
        Assert.Equal((1, 0, 0), TestReplicas.Sync(middle, source, bytesMax: 64 << 10));

        var answer = middle.Missing(third.Clock, 64 << 10);

        Assert.InRange(Assert.Single(answer.Records).WireBytes, 1, 80);
        TestReplicas.Feed(third, answer.Records);
        TestReplicas.AssertSame(source, third);
    }

    [Fact(DisplayName = "The log entry of a run has the key of all its dots, is trimmed when every primary has them, and is dropped with the hints of the key")]
    public void A_run_in_the_log_accounts_for_its_dots()
    {
        var (source, target) = (TestReplicas.New(0), TestReplicas.New(1));
        for (var i = 0; i < 10; i++) source.Write(DataType.Counter, Counter, new Operation.Increment(1));
        source.Write(DataType.Counter, Other, new Operation.Increment(1));
        TestReplicas.Sync(target, source);

        Assert.Equal(source.OwnRecords.DotsOfKey(Counter), target.OwnRecords.DotsOfKey(Counter));
        Assert.True(target.OwnRecords.TryStageHintsDropped([Counter]));
        target.CommitAll();
        Assert.Equal(target.OwnRecords.DotsOfKey(Other), target.Clock);

        var again = TestReplicas.New(2);
        TestReplicas.Sync(again, source);
        again.Trim(DotSet.Of(source.Self, 1, 5));
        Assert.Equal(2, again.Log.EntryCount);
        again.Trim(source.Clock);
        Assert.Equal(0, again.Log.EntryCount);
    }

    [Fact(DisplayName = "The past of an increment is sent as one delta, that of an add to a set as single deltas, so that the peer logs only what is new")]
    public void The_past_is_joined_if_it_stays_short()
    {
        var source = TestReplicas.New(0);
        var key = Key.Of("sets", "b", "s");
        Delta? increment = null, add = null;
        for (var i = 0; i < 20; i++)
        {
            increment = source.Write(DataType.Counter, Counter, new Operation.Increment(1));
            add = source.Write(DataType.Set, key, Operation.AddToSet($"{i}"));
        }

        List<Record> past = [];
        Assert.True(source.TryPast(increment!, DotSet.Empty, past));
        Assert.Equal(RecordKind.JoinedDelta, Assert.Single(past).Kind);
        var peer = TestReplicas.New(1);
        TestReplicas.Feed(peer, [.. past, increment!.ToRecord()]);
        Assert.Equal("20", peer.Value(Counter));
        Assert.Equal(source.OwnRecords.DotsOfKey(Counter), peer.Clock);

        past.Clear();
        Assert.True(source.TryPast(add!, DotSet.Empty, past));
        Assert.Equal(19, past.Count);
        Assert.All(past, record => Assert.Equal(RecordKind.Delta, record.Kind));
    }

    [Fact(DisplayName = "If the log has lost one delta of a key, only the state of the key is sent")]
    public void A_key_that_lost_a_delta_is_sent_as_its_state()
    {
        var source = TestReplicas.New(0, new ReplicaOptions { LogDeltaBytesMax = 300 });
        for (var i = 0; i < 20; i++) source.Write(DataType.Counter, Counter, new Operation.Increment(1));
        var target = TestReplicas.New(1);

        var answer = source.Missing(target.Clock, 64 << 10);

        Assert.Equal(RecordKind.KeyStates, Assert.Single(answer.Records).Kind);
        TestReplicas.Feed(target, answer.Records);
        TestReplicas.AssertSame(source, target);
    }

    [Fact(DisplayName = "The log also limits ranges of dots: joined deltas with too many ranges are removed, and peers need a full transfer")]
    public void A_run_of_many_ranges_counts_as_such()
    {
        var (source, target) = (TestReplicas.New(0), TestReplicas.New(1, new ReplicaOptions { LogEntriesMax = 20 }));
        for (var i = 0; i < 200; i++) source.Write(DataType.Counter, i % 2 == 0 ? Counter : Other, new Operation.Increment(1));

        TestReplicas.Sync(target, source, bytesMax: 64 << 10);

        TestReplicas.AssertSame(source, target);
        Assert.Equal((0L, 2L), target.Log.Shed);
        var third = TestReplicas.New(2);
        Assert.Equal(1, TestReplicas.Sync(third, target).Transfers);
        TestReplicas.AssertSame(source, third);
    }

    [Fact(DisplayName = "The parts of a sync leave no gaps in the receiver's clock, however many keys were written in turn")]
    public void Parts_leave_no_gaps()
    {
        var (source, target) = (TestReplicas.New(0), TestReplicas.New(1));
        for (var i = 0; i < 2_000; i++) source.Write(DataType.Counter, Key.Of("counters", "b", $"{i % 300}"), new Operation.Increment(1));

        var parts = 0;
        while (source.Missing(target.Clock, 4_000) is { Need: SyncNeed.Records } part)
        {
            parts++;
            TestReplicas.Feed(target, part.Records);
            Assert.Equal(1, target.Clock.RangeCount);
        }

        Assert.InRange(parts, 2, 60);
        TestReplicas.AssertSame(source, target);
    }

    private static Gen<(int Writer, int Sync, Operation Operation)[]> Writes(DataType type) => Gen.Select(
        Gen.Int[0, 2],
        Gen.Int[0, 5],
        Gen.Frequency((9, Histories.OperationsOf(type)), (1, Gen.Const((Operation)Operation.Delete.Instance)))).Array[2, 30];
}
