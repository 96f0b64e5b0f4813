using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class ReplaceTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
    private static readonly Key Key = Key.Of("t", "b", "k");

    private readonly Replica _a;
    private readonly Replica _b;
    private DateTimeOffset _now = Start;
    private ulong _ids;

    public ReplaceTests()
    {
        _a = NewReplica(0);
        _b = NewReplica(1);
    }

    public static TheoryData<DataType, bool> Types =>
        [.. Enum.GetValues<DataType>().SelectMany(type => new[] { (type, false), (type, true) })];

    [Theory]
    [MemberData(nameof(Types))]
    public void One_delta_gives_the_value_of_a_new_key_however_often_it_is_repeated(DataType type, bool hasTimeToLive)
    {
        TimeToLive? asked = hasTimeToLive ? new TimeToLive(TimeToLive.Never) : null;
        var fresh = NewReplica(2);
        Write(_a, ContentOf(type, 1), asked);
        Write(_b, ContentOf(type, 2), asked);
        SyncAll(_a, _b);

        foreach (var (writer, reader, number) in new[] { (_a, _b, 3), (_a, _b, 3), (_b, _a, 3), (_a, _b, 0), (_b, _a, 4) })
        {
            var delta = Write(writer, new Operation.Replace(ContentOf(type, number)), asked);
            Feed(reader, [delta.ToRecord()]);

            var key = Key.Of("t", "b", $"{_ids}");
            Write(fresh, ContentOf(type, number), asked, key);
            Assert.Equal(TextOf(fresh.Read(key)), TextOf(reader.Read(Key)));
            Assert.Equal(reader.HashTree.Root, writer.HashTree.Root);
            AssertAuditIsTrue(reader);
        }
    }

    [Theory]
    [MemberData(nameof(Types))]
    public void The_old_expiry_ends_with_the_old_value(DataType type, bool hasTimeToLive)
    {
        TimeSpan? standard = hasTimeToLive || type == DataType.Limit ? TimeToLive.Never : null;
        var replace = new Operation.Replace(ContentOf(type, 2));
        TimeToLive? asked = standard is null ? null : new TimeToLive(standard);
        Write(_a, ContentOf(type, 1), new TimeToLive(standard, TimeSpan.FromMinutes(1)));

        Write(_a, replace, asked);
        _now += TimeSpan.FromHours(1);
        Assert.NotNull(_a.Read(Key));
        Assert.Null(_a.SnapshotOf(Key).ExpiresAt);

        Write(_a, replace with { ExpiresAt = Start.AddYears(80) }, asked);
        Assert.Equal(Start.AddYears(80), _a.SnapshotOf(Key).ExpiresAt);

        Write(_a, replace with { ExpiresAt = Start }, asked);
        Assert.Null(_a.Read(Key));

        Write(_a, replace with { ExpiresAt = _now.AddMinutes(1) }, asked);
        Assert.NotNull(_a.Read(Key));
        _now += TimeSpan.FromMinutes(1);
        Assert.Null(_a.Read(Key));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(-4)]
    public void A_limit_that_two_nodes_replace_at_once_has_its_stock_once(int by)
    {
        Write(_a, new Operation.ChangeLimit(50, Initial: 100));
        SyncAll(_a, _b);

        Write(_a, new Operation.Replace(new Operation.ChangeLimit(by, Initial: 10)));
        _now += TimeSpan.FromSeconds(9);
        Write(_b, new Operation.Replace(new Operation.ChangeLimit(by, Initial: 10)));
        Write(_b, new Operation.ChangeLimit(1, Initial: 10));
        SyncAll(_a, _b);

        Assert.Equal(new DataValue.Limit(11 + by, 10), _a.Read(Key));
    }

    [Fact]
    public void A_refused_replacement_keeps_the_old_value()
    {
        Write(_a, new Operation.ChangeLimit(0, Initial: 5));

        var negative = new Operation.Replace(new Operation.ChangeLimit(-6, Initial: 5));
        Assert.NotNull(_a.Stage(DataType.Limit, Key, negative, new WriteContext(_now)).Error);
        Assert.NotNull(_a.Stage(DataType.Limit, Key, new Operation.Replace(Operation.Delete.Instance), new WriteContext(_now)).Error);

        _a.CommitAll();
        Assert.Equal(new DataValue.Limit(5, 5), _a.Read(Key));
    }

    [Fact]
    public void Elements_in_order_count_as_one_place_so_that_no_replica_sorts_them()
    {
        string[] ascending = [.. Enumerable.Range(1000, 2000).Select(number => $"{number}")];

        Assert.Equal(1, PlacesOf(ascending));
        Assert.Equal(2000, PlacesOf([.. ascending.Reverse()]));

        static int PlacesOf(string[] elements) =>
            New(0).Stage(DataType.Set, Key, new Operation.Replace(Operation.AddToSet(elements)), Now).Delta!.PlaceCount;
    }

    [Fact]
    public void It_holds_as_much_as_a_key_can_and_shrinks_a_key_that_is_too_large()
    {
        var limits = new OperationLimits { OperationItemsMax = 20, OperationBytesMax = 100, KeyBytesMax = 1000 };
        var replica = New(0, new ReplicaOptions { Limits = limits });
        static Operation ReplaceWith(int count) =>
            new Operation.Replace(Operation.AddToSet([.. Enumerable.Range(0, count).Select(number => $"{number}")]));

        replica.Write(DataType.Set, Key, ReplaceWith(150));
        Assert.Equal(OperationProblem.TooLarge, replica.Stage(DataType.Set, Key, Operation.AddToSet(["more"]), Now).Error?.Problem);
        Assert.Equal(OperationProblem.TooLarge, replica.Stage(DataType.Set, Key, ReplaceWith(200), Now).Error?.Problem);
        replica.Write(DataType.Set, Key, ReplaceWith(1));

        Assert.Equal("[30]", replica.Value(Key));
    }

    private static Operation ContentOf(DataType type, int number)
    {
        var elements = Operation.Utf8([.. Enumerable.Range(number, number).Select(element => $"{element}")]);
        return type switch
        {
            DataType.Counter => new Operation.Increment(number),
            DataType.Limit => new Operation.ChangeLimit(number, Initial: 10 - number),
            DataType.Set => new Operation.UpdateSet(elements, []),
            DataType.GSet => new Operation.AddToGSet(elements),
            DataType.Hll => new Operation.AddToHll(elements),
            DataType.List => new Operation.UpdateList([], elements),
            DataType.SortedSet => new Operation.UpdateSortedSet([.. elements.Select(name => new ScoredMember(name, number))], []),
            DataType.Register => Operation.AssignText($"{number}"),
            DataType.Document => DocumentSteps.Put($"{{'m{number}':{number}}}"),
            DataType.Flag => new Operation.SetFlag(number % 2 == 1),
            _ => new Operation.UpdateMap([.. new[] { DataType.Counter, DataType.Flag, DataType.List, DataType.Set }.Take(number + 1)
                .Select(field => new FieldUpdate(FieldName.Of(field, "f"), ContentOf(field, number)))], []),
        };
    }

    private static string TextOf(DataValue? value) => value is DataValue.Limit limit ? limit.ToString() : Show.Of(value);

    private Replica NewReplica(int index) => new(Id(index), now: () => _now.ToUnixTimeMilliseconds());

    /// <summary>An increment of a limit needs an id.</summary>
    private Delta Write(Replica replica, Operation operation, TimeToLive? asked = null, Key? key = null)
    {
        _ids++;
        WriteId? id = operation is Operation.ChangeLimit ? new WriteId(_now.ToUnixTimeMilliseconds(), _ids) : null;
        var result = replica.Stage(operation.Type!.Value, key ?? Key, operation, new WriteContext(_now, Id: id, TimeToLive: asked));
        Assert.True(result.Error is null, result.Error?.Sentence);
        replica.CommitAll();
        return result.Delta!;
    }
}
