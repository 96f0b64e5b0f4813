using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests.Shards.Profiling;

public sealed class SizeSurveyTests
{
    private readonly Replica _replica = new(new ReplicaId(NodeName.Of("a"), 1));
    private readonly SizeSurvey _survey = new([.. Catalog.Modules.Select(module => module.NewSurvey())]);

    [Fact]
    public void Buckets_add_up_to_the_memory_of_the_replica_and_packed_keys_are_ranked_too()
    {
        for (var i = 0; i < 3000; i++) Add($"b{i % 3}", $"k{i}", elements: 1);
        Add("b0", "huge", elements: 5000);
        Add("b1", "packed", elements: 10);
        _replica.Durable.Keys.PackAll();
        Add("b2", "k2", elements: 2);

        _survey.Visit(_replica, countsKeys: true, Slicer.Unlimited).GetResult();

        var sizes = _survey.Result;
        Assert.True(sizes.IsExact);
        Assert.Equal(_replica.KeyBytes, sizes.Buckets.Sum(bucket => bucket.Bytes));
        Assert.Equal([1001, 1001, 1000], sizes.Buckets.OrderBy(one => one.Bucket, StringComparer.Ordinal).Select(one => one.Keys));
        Assert.Equal(["huge", "packed"], sizes.Keys.OrderByDescending(key => key.Bytes).Take(2).Select(key => key.Key.Name));
        Assert.Equal(SizeSurvey.KeysMax, sizes.Keys.Count);
    }

    [Fact]
    public void A_big_bucket_of_small_keys_is_found_among_more_buckets_than_fit()
    {
        for (var i = 0; i < 3 * Sizes.BucketsMax; i++) Add(i % 10 == 0 ? "big" : $"user{i}", $"k{i}", elements: 1);

        _survey.Visit(_replica, countsKeys: true, Slicer.Unlimited).GetResult();

        var sizes = _survey.Result;
        Assert.False(sizes.IsExact);
        Assert.InRange(sizes.Buckets.Count, 1, Sizes.BucketsMax);
        Assert.True(sizes.Buckets.MaxBy(bucket => bucket.Bytes) is { Bucket: "big", Keys: 615 });
    }

    [Fact]
    public void Each_key_counts_once_although_tables_split_between_slices()
    {
        for (var i = 0; i < 3000; i++) Add("old", $"k{i}", elements: 1);
        var slicer = new Slicer(1024).Reset();

        Assert.False(_survey.Visit(_replica, countsKeys: true, slicer).IsCompleted);
        for (var i = 0; i < 6000; i++) Add("new", $"k{i}", elements: 1);
        while (slicer.IsPaused) slicer.RunSlice();

        Assert.Equal(3000, _survey.Result.Buckets.Single(bucket => bucket.Bucket == "old").Keys);
    }

    private void Add(string bucket, string name, int elements)
    {
        var operation = Operation.AddToSet([.. Enumerable.Range(0, elements).Select(i => $"element{i}")]);
        _replica.Stage(DataType.Set, Key.Of("sets", bucket, name), operation, new WriteContext(DateTimeOffset.UnixEpoch));
        _replica.Commit(_replica.Seal());
    }
}
