using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Tests.Data.Items;

public sealed class KeyTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(127, 128)]
    [InlineData(128, 127)]
    [InlineData(Key.TypeBytesMax, Key.BucketBytesMax)]
    public void A_key_keeps_its_parts_and_equals_the_key_of_its_flat_form(int typeBytes, int bucketBytes)
    {
        var (type, bucket) = (new string('t', typeBytes), new string('b', bucketBytes));

        var key = Key.Of(type, bucket, "größe");

        Assert.Equal((type, bucket, "größe"), (key.Type, key.Bucket, key.Name));
        Assert.Equal(KeyHash.Of(key.Flat), key.Hash);
        Assert.True(Key.TryOfFlat(key.Flat, out var read) && read == key);
    }

    [Fact]
    public void The_keys_of_an_atomic_bucket_share_a_place_and_differ_from_plain_keys()
    {
        var plain = Key.Of("t", "b", "k");
        var atomic = plain.ToAtomic();

        Assert.Equal(("01740162FF6B", "k"), (Convert.ToHexString(atomic.Flat), atomic.Name));
        Assert.Equal((plain.Hash, false), (plain.PlacementHash, plain.IsAtomic));
        Assert.Equal(Key.Of("t", "b", "other").ToAtomic().PlacementHash, atomic.PlacementHash);
        Assert.Equal(Key.OfAtomicBucket("t", "b").PlacementHash, atomic.PlacementHash);
        Assert.NotEqual(Key.OfAtomicBucket("t", "c").PlacementHash, atomic.PlacementHash);
    }
}
