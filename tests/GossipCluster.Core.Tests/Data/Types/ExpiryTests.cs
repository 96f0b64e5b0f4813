using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>Keys that expire: two replicas, which receive each other's writes late.</summary>
public abstract partial class ExpiryTests
{
    private static readonly Key Datum = Key.Of("t", "b", "k");
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly Replica _a;
    private readonly Replica _b;

    // The time to live of the bucket type.
    private readonly TimeSpan? _default;
    private DateTimeOffset _now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    // How far the clock of b is ahead.
    private TimeSpan _ahead;

    private ExpiryTests(TimeSpan? ofType)
    {
        _default = ofType;
        _a = new Replica(Id(0), now: () => _now.ToUnixTimeMilliseconds());
        _b = new Replica(Id(1), now: () => (_now + _ahead).ToUnixTimeMilliseconds());
    }

    public static TheoryData<string> Names => [.. Writes.Keys];

    /// <summary>For each data type: a write with its value, another write with its value, and the value of both.</summary>
    private static readonly Dictionary<string, (DataType Type, Operation First, string FirstValue, Operation Second, string SecondValue, string Both)> Writes = new()
    {
        ["counter"] = (DataType.Counter, new Operation.Increment(3), "3", new Operation.Increment(4), "4", "7"),
        ["set"] = (DataType.Set, Operation.AddToSet("x"), "{x}", Operation.AddToSet("y"), "{y}", "{x y}"),
        ["gset"] = (DataType.GSet, new Operation.AddToGSet(Operation.Utf8("x")), "{x}", new Operation.AddToGSet(Operation.Utf8("y")), "{y}", "{x y}"),
        ["hll"] = (DataType.Hll, new Operation.AddToHll(Operation.Utf8("x", "y")), "~2", new Operation.AddToHll(Operation.Utf8("z")), "~1", "~3"),
        ["register"] = (DataType.Register, Operation.AssignText("v"), "v", Operation.AssignText("w"), "w", "w"),
        ["flag"] = (DataType.Flag, new Operation.SetFlag(true), "true", new Operation.SetFlag(false), "false", "false"),
        ["map"] = (
            DataType.Map, Operation.UpdateField(DataType.Counter, "n", new Operation.Increment(3)), "(n_counter=3)", Operation.UpdateField(DataType.Counter, "m", new Operation.Increment(4)),
            "(m_counter=4)", "(m_counter=4 n_counter=3)"),
    };

    [Fact]
    public void An_expired_share_counts_once_beside_the_next_one_if_the_key_was_renewed_elsewhere()
    {
        Write(_a, DataType.Counter, new Operation.Increment(1), Minute);
        SyncBoth();
        Write(_b, DataType.Counter, Operation.Touch.Instance, 10 * Minute);
        _now += 2 * Minute;
        Write(_a, DataType.Counter, new Operation.Increment(4), Minute);
        Write(_a, DataType.Counter, new Operation.Increment(16));
        Assert.Equal("20", Text(_a));

        SyncBoth();
        Assert.Equal("21", Text(_a));

        Write(_b, DataType.Counter, Operation.Delete.Instance);
        Write(_a, DataType.Counter, new Operation.Increment(64));
        SyncBoth();
        Assert.Equal("64", Text(_a));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_write_after_the_end_starts_from_nothing(string name)
    {
        var (type, first, firstValue, second, secondValue, both) = Writes[name];
        Write(_a, type, first, Minute);
        Assert.Equal(firstValue, Text(_a));

        _now += Minute;
        Assert.Equal("nothing", Text(_a));
        Assert.False(_a.Has(Datum));

        Write(_a, type, second);
        Assert.Equal(secondValue, Text(_a));
        Write(_a, type, first);
        Assert.Equal(both is "w" or "false" ? firstValue : both, Text(_a));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_write_that_arrives_after_the_end_stays_hidden(string name)
    {
        var (type, first, _, second, secondValue, _) = Writes[name];
        Write(_a, type, first, Minute);
        SyncBoth();
        Write(_b, type, first);
        _now += Minute;
        Write(_a, type, second);

        SyncBoth();

        Assert.Equal(secondValue, Text(_a));
        Assert.Equal(secondValue, Text(_b));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_renewal_on_one_side_of_a_split_and_a_new_key_on_the_other_side_both_count(string name)
    {
        var (type, first, _, second, _, both) = Writes[name];
        Write(_a, type, first, Minute);
        SyncBoth();
        Write(_b, type, Operation.Touch.Instance, 10 * Minute);
        _now += Minute;
        Write(_a, type, second);

        SyncBoth();

        // A disable removes only what it has seen, and there the flag had expired.
        Assert.Equal(name == "flag" ? "true" : both, Text(_a).Split('|')[0]);
        Assert.Equal(Text(_a), Text(_b));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Nothing_remains_once_all_members_agree(string name)
    {
        var (type, first, _, second, _, _) = Writes[name];
        Write(_a, type, first, Minute);
        SyncBoth();
        Write(_b, type, second);
        Write(_a, type, Operation.Touch.Instance, 2 * Minute);
        _now += Minute * 2;
        SyncBoth();
        Assert.Equal(1, _a.KeyCount);

        _a.Settled.UpTo = _now.ToUnixTimeMilliseconds();
        DeleteExpired(_a);
        _a.CommitAll();
        SyncBoth();

        Assert.Equal((0, 0), (_a.KeyCount, _b.KeyCount));
    }

    [Fact]
    public void A_key_can_be_given_more_time_less_time_and_no_end()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        Write(_a, DataType.Set, Operation.AddToSet("y"), 10 * Minute);
        Assert.Equal(_now + (10 * Minute), ExpiresAt(_a));
        _now += 5 * Minute;
        Assert.Equal("{x y}", Text(_a));

        Write(_a, DataType.Set, Operation.Touch.Instance, TimeToLive.Never);
        Assert.Null(ExpiresAt(_a));
        _now += TimeSpan.FromDays(1000);
        Assert.Equal("{x y}", Text(_a));

        Write(_a, DataType.Set, Operation.Touch.Instance, Minute);
        _now += Minute;
        Assert.Equal("nothing", Text(_a));
    }

    [Fact]
    public void What_was_written_elsewhere_before_the_key_was_given_less_time_expires_with_it()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), 100 * Minute);
        SyncBoth();
        Write(_b, DataType.Set, Operation.AddToSet("y"));
        Write(_a, DataType.Set, Operation.Touch.Instance, Minute);
        _now += Minute;
        Write(_a, DataType.Set, Operation.AddToSet("z"));

        SyncBoth();

        Assert.Equal("{z}", Text(_a));
        Assert.Equal("{z}", Text(_b));
    }

    [Fact]
    public void Of_two_ends_that_were_given_at_the_same_time_the_later_one_counts()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), 10 * Minute);
        Write(_b, DataType.Set, Operation.AddToSet("y"), Minute);
        SyncBoth();
        _now += 5 * Minute;

        Assert.Equal("{x y}", Text(_a));
        Assert.Equal("{x y}", Text(_b));
    }

    [Fact]
    public void A_deleted_key_forgets_when_it_would_have_expired()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        Write(_a, DataType.Set, Operation.Delete.Instance);
        Assert.Equal(0, _a.KeyCount);

        Write(_a, DataType.Set, Operation.AddToSet("y"));

        Assert.Null(ExpiresAt(_a));
    }

    [Fact]
    public void What_was_added_while_the_key_was_deleted_elsewhere_can_be_renewed()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        SyncBoth();
        Write(_a, DataType.Set, Operation.Delete.Instance);
        Write(_b, DataType.Set, Operation.AddToSet("y"));
        SyncBoth();
        Assert.Equal("{y}", Text(_a));

        Write(_a, DataType.Set, Operation.Touch.Instance, 10 * Minute);
        _now += 5 * Minute;

        Assert.Equal("{y}", Text(_a));
    }

    /// <summary>A client removes what it has seen, through a node on which the key has expired. It was renewed elsewhere.</summary>
    [Fact]
    public void A_remove_with_a_context_applies_to_expired_elements()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        SyncBoth();
        Write(_b, DataType.Set, Operation.Touch.Instance, 10 * Minute);
        _now += Minute;

        var removed = _a.Stage(DataType.Set, Datum, Operation.RemoveFromSet("x"), Context(null) with { Observed = _a.Clock });
        _a.CommitAll();
        SyncBoth();

        Assert.Null(removed.Error);
        Assert.Equal("{}", Text(_b));
    }

    [Fact]
    public void Nothing_remains_of_a_key_that_was_renewed_here_and_deleted_elsewhere()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        SyncBoth();
        Write(_a, DataType.Set, Operation.Delete.Instance);
        Write(_b, DataType.Set, Operation.Touch.Instance, TimeToLive.Never);
        SyncBoth();
        Assert.Equal(("nothing", 1), (Text(_a), _a.KeyCount));

        _a.Settled.CompleteSince = _a.Clock;
        _a.Cleanup.StageSettled(10, deletes: true, Slicer.Unlimited).GetResult();
        _a.CommitAll();
        SyncBoth();

        Assert.Equal((0, 0), (_a.KeyCount, _b.KeyCount));
    }

    [Fact]
    public void An_end_alone_makes_no_key()
    {
        var result = _a.Stage(DataType.Set, Datum, Operation.Touch.Instance, Context(Minute));

        Assert.Equal(OperationProblem.NotPresent, result.Error?.Problem);
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        _now += Minute;
        Assert.Equal(OperationProblem.NotPresent, _a.Stage(DataType.Set, Datum, Operation.Touch.Instance, Context(Minute)).Error?.Problem);
        Assert.Equal(OperationProblem.NotPresent, _a.Stage(DataType.Set, Datum, Operation.Delete.Instance, Context(null)).Error?.Problem);
    }

    /// <summary>A node is away for a day, so the others delete the data without it. It does not come back, although that node was promised more time.</summary>
    [Fact]
    public void Expired_data_is_deleted_without_a_node_that_is_away_and_does_not_come_back()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), _default ?? TimeSpan.FromDays(365));
        SyncBoth();
        Write(_b, DataType.Set, Operation.AddToSet("y"));
        Write(_a, DataType.Set, Operation.Touch.Instance, Minute);
        _now += 2 * Minute;

        _a.Settled.ExpiredUpTo = _now.ToUnixTimeMilliseconds();
        DeleteExpired(_a);
        _a.CommitAll();
        Assert.Single(_a.LiveDots(Datum).Dots());
        SyncBoth();

        Assert.Equal(("nothing", "nothing"), (Text(_a), Text(_b)));
    }

    /// <summary>The record of the renewal is deleted with the key. An add that the client had not seen keeps it.</summary>
    [Fact]
    public void A_delete_with_a_context_keeps_the_time_of_what_it_has_not_seen()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        SyncBoth();
        Write(_b, DataType.Set, Operation.AddToSet("y"));
        Write(_a, DataType.Set, Operation.Touch.Instance, 60 * Minute);
        var seen = _a.Clock;
        SyncBoth();
        _now += 5 * Minute;

        Write(_a, DataType.Set, Operation.Delete.Instance, observed: seen);

        Assert.Equal("{y}", Text(_a));
    }

    [Fact]
    public void A_new_key_does_not_inherit_the_time_of_a_deleted_one()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), 10 * Minute);
        var seen = _a.Clock;
        Write(_a, DataType.Set, Operation.Touch.Instance, Minute);
        Write(_a, DataType.Set, Operation.Delete.Instance, observed: seen);

        Write(_a, DataType.Set, Operation.AddToSet("y"));

        Assert.Null(ExpiresAt(_a));
    }

    [Fact]
    public void A_write_that_does_not_set_a_time_does_not_shorten_what_is_there()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), TimeToLive.Never);
        SyncBoth();
        Write(_b, DataType.Set, Operation.AddToSet("y"));
        Write(_a, DataType.Set, Operation.Delete.Instance);
        SyncBoth();

        var context = new WriteContext(_now, TimeToLive: _default is null ? null : new TimeToLive(Minute));
        _a.Stage(DataType.Set, Datum, Operation.AddToSet("z"), context);
        _a.CommitAll();

        Assert.Null(ExpiresAt(_a));
    }

    [Fact]
    public void A_repeated_write_does_not_undo_a_later_renewal()
    {
        var (add, touch) = (new WriteId(_now.ToUnixTimeMilliseconds(), 7), new WriteId(_now.ToUnixTimeMilliseconds(), 8));
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute, add);
        Write(_a, DataType.Set, Operation.Touch.Instance, 2 * Minute, touch);
        Write(_a, DataType.Set, Operation.Touch.Instance, TimeToLive.Never);

        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute, add);
        Write(_a, DataType.Set, Operation.Touch.Instance, 2 * Minute, touch);

        Assert.Null(ExpiresAt(_a));
    }

    [Theory]
    [InlineData("set")]
    [InlineData("map")]
    [InlineData("counter")]
    [InlineData("remove with a context")]
    public void A_write_with_an_id_and_without_effect_renews_its_key_once(string name)
    {
        var (type, first, value, _, _, _) = Writes.GetValueOrDefault(name, Writes["set"]);
        var id = new WriteId(_now.ToUnixTimeMilliseconds(), 7);
        Operation nothing = name switch
        {
            "set" => Operation.AddToSet(),
            "map" => new Operation.UpdateMap([], []),
            "counter" => new Operation.Increment(0),
            _ => Operation.RemoveFromSet("absent"),
        };
        Write(_a, type, first, Minute);

        Write(_a, type, nothing, 2 * Minute, id, _a.Clock);
        Assert.Equal(_now + (2 * Minute), ExpiresAt(_a));

        Write(_a, type, Operation.Touch.Instance, 3 * Minute);
        SyncBoth();
        Write(_b, type, nothing, 2 * Minute, id, _b.Clock);
        Assert.Equal((value, _now + (3 * Minute)), (Text(_b), ExpiresAt(_b)));
    }

    /// <summary>The second time, these writes have no effect.</summary>
    [Fact]
    public void A_repeated_creation_or_remove_does_not_undo_a_later_renewal()
    {
        var (create, remove) = (new WriteId(_now.ToUnixTimeMilliseconds(), 7), new WriteId(_now.ToUnixTimeMilliseconds(), 8));
        Write(_a, DataType.Set, Operation.AddToSet(), Minute, create);
        Write(_a, DataType.Set, Operation.AddToSet("x", "y"));
        var observed = _a.Clock;
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"), Minute, remove, observed);
        Write(_a, DataType.Set, Operation.Touch.Instance, 3 * Minute);

        Write(_a, DataType.Set, Operation.AddToSet(), Minute, create);
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"), Minute, remove, observed);

        Assert.Equal(("{y}", _now + (3 * Minute)), (Text(_a), ExpiresAt(_a)));
    }

    [Fact]
    public void The_note_of_a_renewal_is_deleted_when_its_write_is_settled()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        var items = _a.Durable.TreeOf(Datum).Count();
        Write(_a, DataType.Set, Operation.AddToSet(), 2 * Minute, new WriteId(_now.ToUnixTimeMilliseconds(), 7));
        Assert.Equal(items + 1, _a.Durable.TreeOf(Datum).Count());

        _a.Settled.UpTo = _now.ToUnixTimeMilliseconds();
        _a.Cleanup.StageSettled(10, deletes: true, Slicer.Unlimited).GetResult();
        _a.CommitAll();

        Assert.Equal((items, _now + (2 * Minute)), (_a.Durable.TreeOf(Datum).Count(), ExpiresAt(_a)));
    }

    /// <summary>On b the key has expired, so a write there begins a new one. For a, both exist.</summary>
    [Fact]
    public void A_renewal_covers_what_nodes_with_other_clocks_have_begun()
    {
        _ahead = 5 * Minute;
        Write(_a, DataType.Set, Operation.AddToSet("x"), 60 * Minute);
        SyncBoth();
        _now += 56 * Minute;
        Write(_b, DataType.Set, Operation.AddToSet("y"), 60 * Minute);
        SyncBoth();

        Write(_a, DataType.Set, Operation.Touch.Instance, 60 * Minute);
        _now += 30 * Minute;

        Assert.Equal("{x y}", Text(_a));
    }

    [Fact]
    public void A_node_whose_clock_is_ahead_deletes_nothing_alone()
    {
        _ahead = 90 * Minute;
        Write(_a, DataType.Set, Operation.AddToSet("x"), 20 * Minute);
        SyncBoth();

        DeleteExpired(_b);
        _b.CommitAll();
        SyncBoth();

        Assert.Equal("{x}", Text(_a));
    }

    [Fact]
    public void A_large_value_that_expires_again_and_again_does_not_pile_up()
    {
        var text = new string('x', 1 << 20);
        for (var i = 0; i < 10; i++)
        {
            Write(_a, DataType.Register, Operation.AssignText(text), TimeSpan.FromSeconds(1));
            _now += TimeSpan.FromSeconds(2);
        }

        Assert.InRange(_a.Durable.Keys[Datum].ByteCount, 1 << 20, (1 << 20) + 10_000);
    }

    [Fact]
    public void A_key_that_is_given_less_time_is_found_in_time()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), TimeSpan.FromDays(365));
        Write(_a, DataType.Set, Operation.Delete.Instance);
        Write(_a, DataType.Set, Operation.AddToSet("y"), Minute);
        _now += Minute;
        _a.Cleanup.FindExpired(10);
        _now -= TimeSpan.FromSeconds(5);
        DeleteExpired(_a);
        _now += TimeSpan.FromSeconds(5);

        _a.Settled.UpTo = _now.ToUnixTimeMilliseconds();
        DeleteExpired(_a);
        _a.CommitAll();

        Assert.Equal(0, _a.KeyCount);
    }

    [Fact]
    public void Renewing_a_counter_with_an_id_keeps_its_settled_increments()
    {
        Write(_a, DataType.Counter, new Operation.Increment(3), 30 * Minute, new WriteId(_now.ToUnixTimeMilliseconds(), 1));
        _now += 10 * Minute;
        _a.Settled.UpTo = (_now - (5 * Minute)).ToUnixTimeMilliseconds();

        Write(_a, DataType.Counter, Operation.Touch.Instance, 30 * Minute, new WriteId(_now.ToUnixTimeMilliseconds(), 2));

        Assert.Equal("3", Text(_a));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_delete_that_the_disk_has_refused_is_made_again(bool isEviction)
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        _now += Minute;
        _a.Settled.PassedUpTo = _now.ToUnixTimeMilliseconds();
        if (isEviction) _a.Cleanup.StageEvicted(Datum, _a.Settled.PassedUpTo, Slicer.Unlimited).GetResult();
        else DeleteExpired(_a);
        Assert.True(_a.HasPending);

        _a.Abort();
        DeleteExpired(_a);
        _a.CommitAll();

        Assert.Equal(0, _a.KeyCount);
    }

    [Fact]
    public void A_deleted_key_leaves_the_queue_of_expiring_keys()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), TimeSpan.FromDays(365));
        Assert.Equal(Datum, _a.Cleanup.FirstToExpire([Datum.Type])?.Key);

        Write(_a, DataType.Set, Operation.Delete.Instance);

        Assert.Null(_a.Cleanup.FirstToExpire([Datum.Type]));
    }

    [Fact]
    public void The_queue_of_expiring_keys_does_not_grow_with_renewals()
    {
        var queue = new ExpiryQueue();
        for (var i = 0; i < 100_000; i++)
        {
            queue.Add(Datum, i + 1_000_000);
            queue.Add(Datum, i);
            Assert.True(queue.TryTake(i, out _));
        }

        Assert.InRange(queue.Count, 0, 1100);
    }

    /// <summary>First the key expires, then it is deleted from disk. Only the first is an event.</summary>
    [Fact]
    public void Readers_of_the_feed_are_told_once_that_a_key_has_expired()
    {
        var events = new List<string>();
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        _a.Feed.Watch(key => events.Add(EventOf(key)), 100);
        for (var i = 0; i < 10; i++)
        {
            _now += Minute;
            _a.Settled.UpTo = (_now - (5 * Minute)).ToUnixTimeMilliseconds();
            DeleteExpired(_a);
            _a.CommitAll();
        }

        Assert.Equal(0, _a.KeyCount);
        Write(_a, DataType.Set, Operation.AddToSet("y"), 30 * Minute);
        Write(_a, DataType.Set, Operation.Delete.Instance);
        Assert.Equal(["expired", "change", "deleted"], events);

        string EventOf(Key key) => FeedStates.TryRead(_a.Feed.ValueStateOf(key, Slicer.Unlimited).GetResult(), out var read, out _)
            && read.Keys[0] is { Value: null } gone ? gone.HasExpired ? "expired" : "deleted" : "change";
    }

    /// <summary>Its position is from before the end. Nothing but the time has changed since.</summary>
    [Fact]
    public void A_reader_that_comes_back_is_told_that_a_key_has_expired()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        var position = _a.Clock;
        _a.Feed.Watch(_ => { }, 100);
        _now += Minute;
        _a.Cleanup.FindExpired(10);

        Assert.Equal([Datum], _a.Feed.ChangedSince(position));
    }

    [Fact]
    public void A_reader_is_told_about_a_shorter_time_to_live_once_that_is_durable()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), 30 * Minute);
        var value = "nothing reported";
        _a.Feed.Watch(_ => value = Text(_a), 100);
        _a.Stage(DataType.Set, Datum, Operation.Touch.Instance, Context(Minute));
        _now += Minute;

        _a.Cleanup.FindExpired(10);
        _a.CommitAll();

        Assert.Equal("nothing", value);
    }

    [Fact]
    public void A_key_that_expires_after_it_was_read_in_slices_has_no_value()
    {
        Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
        var scanned = _a.SnapshotOf(Datum).PrepareScan(withValue: true)(Slicer.Unlimited).GetResult();
        Assert.NotNull(scanned.Value);

        _now += Minute;

        Assert.Null(scanned.Value);
    }

    [Fact]
    public void A_removed_element_does_not_outlive_its_note_while_the_key_seems_expired()
    {
        var id = new WriteId(_now.ToUnixTimeMilliseconds(), 7);
        Write(_a, DataType.Set, Operation.AddToSet("x", "y"), Minute, id);
        Write(_b, DataType.Set, Operation.AddToSet("x", "y"), Minute, id);
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"));
        SyncBoth();
        Write(_b, DataType.Set, Operation.Touch.Instance, 30 * Minute);
        _a.Settled.UpTo = _now.ToUnixTimeMilliseconds();
        _now += Minute;

        DeleteExpired(_a);
        _a.CommitAll();
        SyncBoth();

        Assert.Equal("{y}", Text(_a));
    }

    private static void DeleteExpired(Replica replica)
    {
        replica.Cleanup.FindExpired(10);
        while (replica.Cleanup.FirstEnded is { } key) replica.Cleanup.StageEnded(key, deletes: true, Slicer.Unlimited).GetResult();
        replica.Cleanup.StageSettled(10, deletes: true, Slicer.Unlimited).GetResult();
    }

    private WriteContext Context(TimeSpan? renewed) =>
        new(_now, TimeToLive: (_default ?? renewed) is null ? null : new TimeToLive(_default, renewed));

    private void Write(Replica replica, DataType type, Operation operation, TimeSpan? timeToLive = null, WriteId? id = null, DotSet? observed = null)
    {
        var now = replica == _b ? _now + _ahead : _now;
        var result = replica.Stage(type, Datum, operation, Context(timeToLive) with { Now = now, Id = id, Observed = observed });
        Assert.Null(result.Error?.Sentence);
        replica.CommitAll();
    }

    private void SyncBoth()
    {
        Sync(_a, _b);
        Sync(_b, _a);

        // With other clocks, they show other values.
        if (_ahead == TimeSpan.Zero) AssertSame(_a, _b);
    }

    private static string Text(Replica replica) => WriteIdTests.Text(replica.Read(Datum));

    private static DateTimeOffset? ExpiresAt(Replica replica) => replica.SnapshotOf(Datum).ExpiresAt;

    public sealed class InTypeWithTime() : ExpiryTests(TimeToLive.Never);
}
