using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests.Slicing;

namespace GossipCluster.Core.Tests.Shards.Feeds;

public sealed class FeedSourceTests
{
    private static readonly NodeName Reader = NodeName.Of("reader");
    private static readonly FeedScope Bucket = FeedScope.TryOfBucket("counters", "b", out var scope, out _) ? scope : throw new InvalidOperationException();

    private readonly Replica _replica = TestReplicas.New(0);
    private readonly List<FeedDelivery> _told = [];
    private FeedSource _source;
    private TimeSpan _now = TimeSpan.FromSeconds(1);
    private int _number;

    public FeedSourceTests() => _source = new FeedSource(_replica, new FeedLimits(), AtOnce);

    [Fact]
    public void A_live_stream_starts_with_its_position_and_sends_changes()
    {
        Increment("k1");
        Ask(FeedRequestKind.Live);
        Assert.Empty(Told(out var begun));

        Increment("k1");
        Increment("k2", "another bucket");
        var changes = Told(out var position);

        Assert.Equal(["k1=2"], changes);
        Assert.True(position!.Dominates(begun!));
        Assert.Equal(_replica.Clock, position);
    }

    [Fact]
    public void A_large_key_is_encoded_in_slices_and_no_later_state_overtakes_it_on_any_stream_of_the_reader()
    {
        var (slicer, large, parts) = (new Slicer(1_000), Key.Of("counters", "b", "large"), new List<FeedDelivery>());
        _source = new FeedSource(_replica, new FeedLimits(), work => _ = work(slicer));
        _replica.Write(DataType.Set, large, Operation.AddToSet([.. Enumerable.Range(0, 40).Select(number => $"{number}".PadRight(10_000))]));
        var clock = _replica.Clock;
        Ask(FeedRequestKind.Live);
        Told(out _);
        _source.Open(Reader, new CoordinationMessage.FeedRequest(99, FeedRequestKind.CatchUp, Bucket, null, null, TimeSpan.Zero), _now);

        _source.Step(_now, parts);
        _replica.Write(DataType.Set, large, Operation.Delete.Instance);
        Assert.InRange(slicer.Run(() => _source.Step(_now += TimeSpan.FromMilliseconds(100), parts)), 10, 100);
        Assert.True(parts.Count == 0 && _source.IsBusy);
        _source.Step(_now, parts);
        _source.Step(_now, parts);

        var states = parts.Select(part => FeedStates.TryRead(part.Part.States!.Value, out var read, out _) ? read : null).ToArray();
        Assert.Equal([clock, _replica.Clock], states.Select(state => state!.Clock));
        Assert.Equal([40, null], states.Select(state => (state!.Keys[0].Value as DataValue.Elements)?.Items.Count));
    }

    [Fact]
    public void Several_changes_of_a_key_are_sent_as_one_and_a_deleted_key_has_no_value()
    {
        Ask(FeedRequestKind.Live);
        Told(out _);

        Increment("k1");
        Increment("k1");
        Increment("k2");
        Delete("k2");

        Assert.Equal(["k1=2", "k2=gone"], Told(out _));
    }

    [Fact]
    public void A_removed_element_is_not_sent_although_the_note_about_its_remove_uses_another_name_for_its_dot()
    {
        var (writer, set) = (TestReplicas.New(1), KeyOf("set"));
        writer.Write(DataType.Set, set, Operation.AddToSet("kept", "removed"));
        var beforeArrival = TestReplicas.Now with { Observed = writer.Clock, AcceptsUnseen = true };
        _replica.Stage(DataType.Set, set, Operation.RemoveFromSet("removed"), beforeArrival);
        _replica.CommitAll();
        writer.OwnRecords.StageIdentity(new ReplicaId(writer.Self.Node, 7));
        writer.CommitAll();
        Assert.True(writer.TryStageCompaction());
        writer.CommitAll();
        TestReplicas.Sync(_replica, writer);

        Ask(FeedRequestKind.CatchUp);
        Step();

        Assert.True(FeedStates.TryRead(Assert.Single(_told).Part.States!.Value, out var read, out _));
        Assert.Equal(["kept"], Assert.IsType<DataValue.Elements>(read.Keys[0].Value).Texts);
    }

    [Fact]
    public void Changes_are_collected_while_the_window_is_full_and_sent_with_their_current_state()
    {
        Ask(FeedRequestKind.Live);
        for (var i = 0; i < 10; i++)
        {
            Increment("k1");
            Step();
        }

        Assert.Equal(4, _told.Count);
        var all = Told(out _);
        Assert.Equal("k1=3", all[^1]);
        Assert.Equal(["k1=10"], Told(out _));
    }

    [Fact]
    public void A_catch_up_without_a_position_sends_everything_in_parts_and_ends()
    {
        _source = new FeedSource(_replica, new FeedLimits { PartBytesMax = 100 }, AtOnce);
        for (var i = 0; i < 20; i++) Increment($"k{i}");

        Ask(FeedRequestKind.CatchUp);
        var all = new List<string>();
        for (var i = 0; i < 100 && _source.StreamCount > 0; i++) all.AddRange(Told(out _));

        Assert.Equal(Enumerable.Range(0, 20).Select(i => $"k{i}=1").Order(StringComparer.Ordinal), all.Order(StringComparer.Ordinal));
        Assert.Equal(0, _source.StreamCount);
    }

    [Fact]
    public void A_catch_up_ends_without_a_position_if_a_fallback_drops_its_data_between_two_parts()
    {
        _source = new FeedSource(_replica, new FeedLimits { PartBytesMax = 1 }, AtOnce);
        Increment("k1");
        Increment("k2");
        Ask(FeedRequestKind.CatchUp);
        Assert.Single(Told(out _));

        _replica.OwnRecords.StageEmptied();
        _replica.CommitAll();

        Assert.Empty(Told(out var position));
        Assert.Null(position);
        Assert.Equal(0, _source.StreamCount);
    }

    [Fact(DisplayName = "A catch-up sends exactly what has changed since a position, including deleted keys and changes that all primaries have")]
    public void Catch_up()
    {
        Ask(FeedRequestKind.Keep);
        foreach (var key in new[] { "k1", "k2", "k3" }) Increment(key);
        var known = _replica.Clock;
        Increment("k2");
        Delete("k3");
        Increment("k9", "another bucket");
        _replica.Trim(_replica.Clock);

        Ask(FeedRequestKind.CatchUp, known);

        Assert.Equal(["k2=2", "k3=gone"], Told(out var position, out var isReset).Order(StringComparer.Ordinal));
        Assert.False(isReset);
        Assert.Equal(_replica.Clock, position);
    }

    [Fact]
    public void A_stream_starts_again_if_changes_since_its_position_are_no_longer_recorded()
    {
        _source = new FeedSource(_replica, new FeedLimits { JournalEntriesMax = 2 }, AtOnce);
        Increment("k1");
        var known = _replica.Clock;
        for (var i = 0; i < 5; i++) Increment("k2");
        _replica.Trim(_replica.Clock);

        Ask(FeedRequestKind.CatchUp, known);

        Assert.Equal(["k1=1", "k2=5"], Told(out _, out var isReset).Order(StringComparer.Ordinal));
        Assert.True(isReset);
    }

    [Fact]
    public void A_single_key_is_sent_with_its_current_state_whatever_is_recorded()
    {
        Increment("k1");
        var known = _replica.Clock;
        Increment("k1");
        _replica.Trim(_replica.Clock);
        var key = KeyOf("k1");

        _source.Open(Reader, new CoordinationMessage.FeedRequest(7, FeedRequestKind.CatchUp, FeedScope.Of(key), known, null, TimeSpan.Zero), _now);

        Assert.Equal(["k1=2"], Told(out _, out var isReset));
        Assert.False(isReset);
    }

    [Fact]
    public void A_replica_that_lacks_what_the_reader_has_seen_waits_for_a_limited_time()
    {
        var ahead = TestReplicas.New(1);
        ahead.Write(DataType.Counter, KeyOf("k1"), new Operation.Increment(5));
        Increment("k1");

        Ask(FeedRequestKind.Live, ahead.Clock);
        Assert.Empty(Told(out var before));
        Assert.Null(before);

        TestReplicas.Sync(_replica, ahead);
        Assert.Equal(["k1=6"], Told(out var position));
        Assert.NotNull(position);

        Ask(FeedRequestKind.Live, DotSet.Of(TestReplicas.Id(3), 1, 5));
        Assert.Empty(Told(out _));
        _now += TimeSpan.FromSeconds(3);
        Assert.NotEmpty(Told(out position));
        Assert.NotNull(position);
    }

    [Fact]
    public void After_an_overflow_a_stream_sends_everything_since_its_last_complete_round()
    {
        _source = new FeedSource(_replica, new FeedLimits { PendingKeysMax = 3 }, AtOnce);
        Ask(FeedRequestKind.Live);
        Told(out _);

        for (var i = 0; i < 10; i++) Increment($"k{i}");

        Assert.Equal(Enumerable.Range(0, 10).Select(i => $"k{i}=1"), Told(out _, out var isReset).Order(StringComparer.Ordinal));
        Assert.False(isReset);
    }

    [Fact]
    public void An_idle_stream_sends_heartbeats_and_ends_if_its_reader_is_silent()
    {
        Ask(FeedRequestKind.Live);
        Told(out _);
        Increment("k1", "another bucket");
        _now += TimeSpan.FromSeconds(6);
        Assert.Empty(Told(out var position));
        Assert.Equal(_replica.Clock, position);

        _now += TimeSpan.FromSeconds(21);
        Step();

        Assert.Equal(0, _source.StreamCount);
        Assert.Equal(1, _source.Expired);
        Assert.False(_source.TryEnd(_now));
        Assert.True(_source.TryEnd(_now + TimeSpan.FromMinutes(11)));
        Assert.False(_replica.Feed.IsWatched);
    }

    [Fact]
    public void After_an_overflow_a_stream_of_names_sends_a_reset_without_keys()
    {
        _source = new FeedSource(_replica, new FeedLimits { PendingKeysMax = 3 }, AtOnce);
        Ask(FeedRequestKind.Names);
        Told(out _);

        for (var i = 0; i < 10; i++) Increment($"k{i}");

        Assert.Empty(Told(out var position, out var isReset));
        Assert.True(isReset);
        Assert.Equal(_replica.Clock, position);
    }

    [Theory]
    [InlineData(FeedRequestKind.Live, 0)]
    [InlineData(FeedRequestKind.Names, 1)]
    public void Only_a_stream_of_names_reports_an_expired_key_that_is_written_and_deleted_in_one_batch(FeedRequestKind kind, int count)
    {
        Increment("k");
        Ask(kind);
        _replica.Feed.NoteExpired(KeyOf("k"));
        Told(out _);

        _replica.Stage(DataType.Counter, KeyOf("k"), new Operation.Increment(1), new WriteContext(DateTimeOffset.UnixEpoch));
        Delete("k");

        Assert.Equal(count, Told(out _).Count);
    }

    private static Key KeyOf(string name, string bucket = "b") => Key.Of("counters", bucket, name);

    private void Increment(string name, string bucket = "b") => _replica.Write(DataType.Counter, KeyOf(name, bucket), new Operation.Increment(1));

    private void Delete(string name) => _replica.Write(DataType.Counter, KeyOf(name), Operation.Delete.Instance);

    private void Ask(FeedRequestKind kind, DotSet? known = null)
    {
        _number = 0;
        _source.Open(Reader, new CoordinationMessage.FeedRequest(7, kind, Bucket, known, null, TimeSpan.Zero), _now);
    }

    private void Step() => _source.Step(_now += TimeSpan.FromMilliseconds(20), _told);

    private List<string> Told(out DotSet? position) => Told(out position, out _);

    /// <summary>Collects and acknowledges all parts until the source has nothing more to send.</summary>
    private List<string> Told(out DotSet? position, out bool isReset)
    {
        var changes = new List<string>();
        (position, isReset) = (null, false);
        Step();
        foreach (var (to, part) in _told)
        {
            Assert.Equal(Reader, to);
            Assert.Equal(++_number, part.Number);
            isReset |= part.IsReset;
            if (part.IsComplete) position = part.Clock;
            if (part.States is not { } states) continue;
            Assert.True(FeedStates.TryRead(states, out var read, out var error), error.ToString());
            changes.AddRange(read.Keys.Select(state => $"{state.Key.Name}={(state.Value is DataValue.Counter counter ? counter.Sum.ToString(System.Globalization.CultureInfo.InvariantCulture) : "gone")}"));
        }

        _told.Clear();
        _source.Ack(Reader, new CoordinationMessage.FeedAck(7, _number, TimeSpan.Zero), _now);
        return changes;
    }

    private static void AtOnce(Func<Slicer, Sliced> work) => work(Slicer.Unlimited).GetResult();
}
