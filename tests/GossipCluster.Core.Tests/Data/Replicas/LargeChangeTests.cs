using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>Each test changes one replica in slices, and a second one in one step. Both must end with the same state.</summary>
[Slow]
public sealed class LargeChangeTests
{
    private const int PausesMin = 5;
    private static readonly Key Large = Key.Of("t", "b", "large");
    private static readonly WriteContext Now = new(DateTimeOffset.UnixEpoch.AddDays(1));
    private static readonly ReplicaOptions Small = new() { SliceBytes = 2_000, LogDeltaBytesMax = 1 };

    private Replica _sliced = TestReplicas.New(0, Small);
    private readonly Replica _atOnce = TestReplicas.New(0, Small);

    public static TheoryData<string> Cases => [.. Operations.Keys];

    private static Dictionary<string, (DataType Type, Operation[] Steps)> Operations => new()
    {
        ["set"] = (DataType.Set, [new Operation.UpdateSet(Names(0, 3_000), []), new Operation.UpdateSet(Names(2_500, 1_000), Names(2_000, 1_000)), Operation.Delete.Instance]),
        ["gset"] = (DataType.GSet, [new Operation.AddToGSet(Names(0, 2_000)), new Operation.AddToGSet(Names(1_000, 2_000))]),
        ["list"] = (DataType.List, [new Operation.UpdateList(Names(0, 1_000), Names(0, 1_000)), new Operation.UpdateList([], []) { Remove = Names(500, 2) }]),
        ["sorted set"] = (DataType.SortedSet, [Scores(0, 3_000), Scores(2_500, 1_000) with { Remove = Names(0, 1_000) }]),
        ["fields"] = (DataType.Map, [Fields(0, 2_000), Fields(500, 1_000) with { Remove = [.. Fields(0, 1_000).Update.Select(update => update.Field)] }]),
        ["large field"] = (DataType.Map, [InField("a", 0), InField("b", 0), InField("c", 0), InField("b", 1_000) with { Remove = [FieldName.Of(DataType.Set, "b")] }, Operation.RemoveField(DataType.Set, "a")]),
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_large_operation_makes_the_same_delta_in_slices_and_a_peer_joins_it_in_slices(string name)
    {
        var (peer, (type, steps), number) = (TestReplicas.New(1, Small), Operations[name], 0UL);
        foreach (var operation in steps)
        {
            var context = Now with { Id = ++number % 2 == 0 ? WriteId.OfNode(5, number) : null };
            var delta = Write(type, operation, context).Delta!;
            var joining = Run(peer, slicer => peer.Stage(delta.ToRecord(), slicer), pausesMin: 0);

            Assert.Null(joining);
            TestReplicas.AssertSame(_atOnce, peer);
        }

        TestReplicas.AssertAuditIsTrue(peer);
    }

    [Theory]
    [InlineData("SADD #", "SCARD", "SMEMBERS", "SMISMEMBER #", "SSCAN 0 MATCH *77", "SRANDMEMBER -900", "SPOP 900", "SREM #")]
    [InlineData("HSET ##", "HGETALL", "HMGET #", "HVALS", "HRANDFIELD 900 WITHVALUES", "HDEL #")]
    [InlineData("RPUSH #", "LRANGE 5 -5", "LREM -1 1000", "LPOP 900", "LTRIM 0 10")]
    [InlineData("ZADD ##", "ZCARD", "ZRANGE 0 -1 WITHSCORES", "ZPOPMAX 500", "ZREMRANGEBYRANK 0 500", "SET text")]
    [InlineData("SADD #", "DEL; SADD #; SREM 7919; SCARD", "DEL")]
    public void Redis_commands_on_a_large_key_give_the_same_replies_in_slices(params string[] lines)
    {
        foreach (var line in lines) Assert.DoesNotContain(Write(DataType.Map, Commands(line), Now).Replies!, reply => reply is RedisReply.Failure);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_whole_key_is_sent_and_joined_in_slices(bool isTransfer)
    {
        var peer = TestReplicas.New(1, Small);
        peer.Write(DataType.Set, Large, new Operation.UpdateSet(Names(0, 3_000), []));
        foreach (var replica in (Replica[])[_sliced, _atOnce]) TestReplicas.Sync(replica, peer);
        peer.Write(DataType.Set, Large, new Operation.UpdateSet(Names(2_900, 500), Names(0, 1_000)));
        Write(DataType.Set, new Operation.UpdateSet(Names(900, 200), Names(2_000, 1_000)), Now);
        var frozen = new FrozenReplica(
            transfer: 1, peer.Clock, peer.Table, peer.Durable.Keys.Freeze(), new KeyPieces(long.MaxValue, long.MaxValue), []);

        IReadOnlyList<Record> records = isTransfer
            ? [Run(peer, slicer => frozen.Chunk(0, 1, slicer)).Chunk, frozen.End()]
            : Run(peer, slicer => peer.Missing(_sliced.Clock, 1, slicer)).Records;
        foreach (var record in records) Assert.Null(Run(_sliced, slicer => _sliced.Stage(record, slicer)));

        TestReplicas.Sync(_atOnce, peer);
        TestReplicas.AssertSame(_atOnce, _sliced);
        Assert.Equal(1_600, ((DataValue.Elements)_sliced.Read(Large)!).Items.Count);
    }

    [Fact]
    public void An_expired_key_is_deleted_in_slices_also_after_an_abort()
    {
        Write(DataType.Set, new Operation.UpdateSet(Names(0, 3_000), []), Now with { TimeToLive = new TimeToLive(TimeSpan.FromSeconds(1)) });
        _sliced = _sliced.WithTime(() => Lifespan.Never / 2);
        _sliced.Settled.UpTo = Lifespan.Never / 2;
        _sliced.Cleanup.FindExpired(1);
        _ = _sliced.Cleanup.StageEnded(_sliced.Cleanup.FirstEnded!.Value, deletes: true, _sliced.Staging);
        _sliced.Abort();

        Assert.NotNull(Run(_sliced, slicer => _sliced.Cleanup.StageEnded(_sliced.Cleanup.FirstEnded!.Value, deletes: true, slicer)));

        Assert.Equal(0, _sliced.KeyCount);
    }

    [Fact]
    public void Commands_that_are_aborted_at_any_pause_leave_no_trace()
    {
        Write(DataType.Map, Commands("SADD #"), Now);
        var (before, commands) = (_sliced.Print(), Commands("SCARD; SPOP 300; SCARD; SADD x; SCARD"));
        for (var (slices, isPaused) = (0, true); isPaused; slices += 3)
        {
            _ = _sliced.Stage(DataType.Map, Large, commands, Now, _sliced.Staging);
            for (var i = 0; i < slices; i++) _sliced.Staging.RunSlice();
            isPaused = _sliced.Staging.IsPaused;
            if (isPaused) Assert.Throws<InvalidOperationException>(_sliced.Seal);

            _sliced.Abort();

            Assert.Equal(before, _sliced.Print());
            Assert.Equal([RedisReply.Of(2_000)], _sliced.Stage(DataType.Map, Large, Commands("SCARD"), Now).Replies!);
        }
    }

    [Fact]
    public void The_values_of_large_maps_and_sorted_sets_are_sorted_in_slices()
    {
        Write(DataType.Map, Fields(0, 3_000), Now);
        Write(DataType.Map, Operation.UpdateField(DataType.SortedSet, "scores", Scores(0, 3_000)), Now);

        var map = (DataValue.Map)Run(_sliced, _sliced.SnapshotOf(Large).PrepareScan(withValue: true)).Value!;

        var (names, scores) = (map.Fields.Select(field => field.Key.ToString()).ToArray(), ((DataValue.Scores)map.Fields[^1].Value).Members.Select(member => member.Score).ToArray());
        Assert.Equal((3_001, 3_000), (names.Length, scores.Length));
        Assert.Equal(names.Order(StringComparer.Ordinal), names);
        Assert.Equal(scores.Order(), scores);
    }

    // Not in order, so that each slice changes many leaves.
    private static IEnumerable<string> Texts(int from, int count) => Enumerable.Range(from, count).Select(number => $"{number * 7_919 % 10_007}");

    private static IReadOnlyList<ReadOnlyMemory<byte>> Names(int from, int count) => Operation.Utf8([.. Texts(from, count)]);

    private static Operation.UpdateSortedSet Scores(int from, int count) => new([.. Names(from, count).Select((name, i) => new ScoredMember(name, i % 97))], []);

    private static Operation.UpdateMap Fields(int from, int count) => new([.. Names(from, count).Select(name => new FieldUpdate(new FieldName(DataType.Counter, name), new Operation.Increment(1)))], []);

    private static Operation.UpdateMap InField(string name, int from) => Operation.UpdateField(DataType.Set, name, new Operation.UpdateSet(Names(from, 2_000), []));

    /// <summary>Commands are separated by semicolons. # stands for 2,000 numbers, and ## for 4,000.</summary>
    private static RunCommands Commands(string line) => new(
        [.. line.Split("; ").Select(command => Operation.Utf8([.. command.Split(' ').SelectMany(word => word[0] == '#' ? Texts(0, 2_000 * word.Length) : [word])]))], false, 1, 7, IsAtomic: true);

    private static string TextOf(IReadOnlyList<RedisReply>? replies)
    {
        var writer = new WireWriter();
        foreach (var reply in replies ?? []) RedisReply.Form.Write(writer, reply);
        return Encoding.Latin1.GetString(writer.Written);
    }

    /// <summary>Runs work in slices and commits it. Until then, readers must see the old state.</summary>
    private static T Run<T>(Replica replica, Func<Slicer, Sliced<T>> start, int pausesMin = PausesMin)
    {
        var (clock, tree, root) = (replica.Clock, replica.Durable.TreeOf(Large), replica.HashTree.Root);
        var work = start(replica.Staging.Reset());
        var pauses = replica.Staging.Run(() =>
            Assert.True(replica.Clock.Equals(clock) && replica.Durable.TreeOf(Large).IsSameAs(tree) && replica.HashTree.Root == root));
        Assert.InRange(pauses, pausesMin, int.MaxValue);
        replica.CommitAll();
        return work.GetResult();
    }

    private StageResult Write(DataType type, Operation operation, WriteContext context)
    {
        var expected = _atOnce.Stage(type, Large, operation, context);
        _atOnce.CommitAll();
        var result = Run(_sliced, slicer => _sliced.Stage(type, Large, operation, context, slicer));
        Assert.Null(result.Error);
        Assert.Equal(expected.Delta?.Bytes.ToArray(), result.Delta?.Bytes.ToArray());
        Assert.Equal(TextOf(expected.Replies), TextOf(result.Replies));
        TestReplicas.AssertSame(_atOnce, _sliced);
        TestReplicas.AssertAuditIsTrue(_sliced);
        return result;
    }
}
