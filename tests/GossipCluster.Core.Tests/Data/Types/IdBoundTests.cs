using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>A counter keeps a limited number of unsettled ids, and says when it drops one.</summary>
public sealed class IdBoundTests
{
    private static readonly Key Datum = Key.Of("t", "b", "k");

    [Slow]
    [Fact]
    public void A_counter_recognises_the_retry_of_its_200_000th_unsettled_increment()
    {
        var replica = New(0);
        for (var id = 1; id <= 200_000; id++) replica.Stage(DataType.Counter, Datum, new Operation.Increment(1), WithId(id));
        replica.CommitAll();

        Assert.True(Increment(replica, DataType.Counter, id: 200_000).IsUnchanged);
        Assert.Equal("200000", replica.Value(Datum));
    }

    [Theory]
    [InlineData(DataType.Counter)]
    [InlineData(DataType.Map)]
    public void A_full_counter_counts_and_reports_the_dropped_id_until_its_ids_are_settled(DataType type)
    {
        var replica = New(0, new ReplicaOptions { Limits = new() { IncrementIdsMax = 100 } });
        for (var id = 1; id <= 100; id++) Assert.False(Increment(replica, type, id).IsIdDropped);

        Assert.True(Increment(replica, type, id: 101).IsIdDropped);
        Assert.True(Increment(replica, type, id: 100).IsUnchanged);
        Assert.False(replica.Stage(type, Datum, IncrementOf(type, "n"), Now).IsIdDropped);
        replica.Settled.UpTo = 1;
        Assert.False(Increment(replica, type, id: 102).IsIdDropped);
        Assert.Contains("103", replica.Value(Datum), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_counter_of_a_map_has_its_own_bound()
    {
        var replica = New(0, new ReplicaOptions { Limits = new() { IncrementIdsMax = 100 } });
        for (var id = 1; id <= 100; id++) Increment(replica, DataType.Map, id);

        Assert.False(Increment(replica, DataType.Map, id: 101, field: "m").IsIdDropped);
        Assert.False(Increment(replica, DataType.Map, id: 102, field: "o").IsIdDropped);
    }

    [Slow]
    [Fact]
    public void Ids_do_not_make_a_map_too_large_for_writes()
    {
        var replica = New(0, new ReplicaOptions { Limits = new() { KeyBytesMax = 50_000 } });

        var results = Enumerable.Range(1, 3_000).Select(id => Increment(replica, DataType.Map, id)).ToList();

        Assert.All(results, result => Assert.Null(result.Error));
        Assert.True(results[^1].IsIdDropped);
    }

    private static StageResult Increment(Replica replica, DataType type, int id, string field = "n")
    {
        var result = replica.Stage(type, Datum, IncrementOf(type, field), WithId(id));
        replica.CommitAll();
        return result;
    }

    private static WriteContext WithId(int id) => Now with { Id = new WriteId(MadeAt: id, Number: 1) };

    private static Operation IncrementOf(DataType type, string field) =>
        type == DataType.Counter ? new Operation.Increment(1) : Operation.UpdateField(DataType.Counter, field, new Operation.Increment(1));
}
