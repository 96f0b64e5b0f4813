using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>A counter with many unsettled increments is read without visiting each of them.</summary>
[Slow]
public sealed class IdRunTests
{
    private static readonly Key Datum = Key.Of("t", "b", "k");
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly Replica _a;
    private readonly Replica _b;
    private DateTimeOffset _now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private ulong _lastId;

    public IdRunTests()
    {
        _a = new Replica(Id(0), now: () => _now.ToUnixTimeMilliseconds());
        _b = new Replica(Id(1), now: () => _now.ToUnixTimeMilliseconds());
    }

    public enum Expiry
    {
        None,
        OfBucketType,
        RenewedInBucketType,
        OfKey,
    }

    public static MatrixTheoryData<DataType, Expiry> Keys => new([DataType.Counter, DataType.Map], Enum.GetValues<Expiry>());

    [Theory]
    [MemberData(nameof(Keys))]
    public void A_read_after_a_write_takes_a_few_slices_and_its_report_is_short(DataType type, Expiry expiry)
    {
        Write(_a, type, IncrementOf(type, 1), expiry, NewId());
        Write(_a, type, Operation.Delete.Instance, expiry, NewId());
        for (var i = 0; i < 10_000; i++) Write(_a, type, IncrementOf(type, 1), expiry, NewId());
        Scan(_a, out var firstSlices);
        Write(_a, type, IncrementOf(type, 1), expiry, NewId());

        var value = Scan(_a, out var slices);

        Assert.Equal(type == DataType.Counter ? "10001" : "(n_counter=10001)", Shown(value));
        Assert.InRange(slices, 0, 10);
        Assert.InRange(firstSlices, 20, int.MaxValue);
        Assert.Equal(Shown(value), Shown(ReportedValue(_a, out var bytes)));
        Assert.InRange(bytes, 0, 4_000);
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void Runs_give_the_same_value_as_single_items_through_retries_deletes_and_expiry(DataType type, Expiry expiry)
    {
        var random = new Random(((int)type * 10) + (int)expiry);
        for (var round = 0; round < 40; round++)
        {
            var (one, other) = random.Next(2) == 0 ? (_a, _b) : (_b, _a);
            for (var count = random.Next(200); count > 0; count--)
            {
                var id = NewId();
                var increment = IncrementOf(type, random.Next(-5, 100), field: random.Next(4) == 0 ? "m" : "n");
                Write(one, type, increment, expiry, id);
                if (random.Next(3) == 0) Write(other, type, increment, expiry, id);
            }

            if (random.Next(6) == 0) Delete(other, type, expiry, random.Next(2) == 0 ? one : other);
            if (random.Next(2) == 0) Sync(other, one);
            AssertReadsAgree(other);
            _now += Minute * random.NextDouble() * random.NextDouble();
            AssertReadsAgree(one);
        }
    }

    private static void AssertReadsAgree(Replica replica)
    {
        var tree = replica.Durable.TreeOf(Datum);
        var notes = KeyNotes.Of(tree, replica.Table, replica.Now());
        ValueBuilder? single = null;
        foreach (ref readonly var item in tree)
        {
            if (ItemPath.IsOfValue(item.Path)) ValueReader.Take(item, replica.Table, notes, ref single);
        }

        var expected = Shown(ValueReader.ValueOf(single));
        Assert.Equal(expected, Shown(replica.Read(Datum)));
        Assert.Equal(expected, Shown(Scan(replica, out _)));
        Assert.Equal(expected, Shown(ReportedValue(replica, out _)));
    }

    /// <summary>What a watcher gets, and a node that has forwarded a write.</summary>
    private static DataValue? ReportedValue(Replica replica, out int bytes)
    {
        var state = replica.Feed.ValueStateOf(Datum, Slicer.Unlimited).GetResult();
        bytes = state.Bytes.Length;
        var reader = new KeyReader();
        Assert.True(reader.TryJoin(state, out _));
        return reader.Value;
    }

    private static DataValue? Scan(Replica replica, out int slices)
    {
        var slicer = new Slicer(8 << 10);
        var scan = replica.SnapshotOf(Datum).PrepareScan(withValue: true)(slicer);
        for (slices = 0; slicer.IsPaused; slices++) slicer.RunSlice();
        return scan.GetResult().Value;
    }

    private static string Shown(DataValue? value) => value is DataValue.Map map
        ? $"({string.Join(' ', map.Fields.Select(field => $"{field.Key}={Show.Of(field.Value)}"))})"
        : Show.Of(value);

    private static Operation IncrementOf(DataType type, long by, string field = "n") =>
        type == DataType.Counter
            ? new Operation.Increment(by)
            : Operation.UpdateField(DataType.Counter, field, new Operation.Increment(by));

    private WriteId NewId()
    {
        _now += TimeSpan.FromMilliseconds(1);
        return new WriteId(_now.ToUnixTimeMilliseconds(), ++_lastId);
    }

    private void Delete(Replica replica, DataType type, Expiry expiry, Replica observed)
    {
        var context = ContextOf(expiry) with { Observed = observed.Clock, AcceptsUnseen = true };
        replica.Stage(type, Datum, Operation.Delete.Instance, context);
        replica.CommitAll();
    }

    private void Write(Replica replica, DataType type, Operation operation, Expiry expiry, WriteId id)
    {
        var result = replica.Stage(type, Datum, operation, ContextOf(expiry) with { Id = id });
        Assert.True(result.Error is null, result.Error?.Sentence);
        replica.CommitAll();
    }

    private WriteContext ContextOf(Expiry expiry) => new(_now, TimeToLive: expiry switch
    {
        Expiry.OfBucketType => new TimeToLive(Minute),
        Expiry.RenewedInBucketType => new TimeToLive(Minute, Minute / 2),
        Expiry.OfKey => new TimeToLive(null, Minute / 2),
        _ => null,
    });
}
