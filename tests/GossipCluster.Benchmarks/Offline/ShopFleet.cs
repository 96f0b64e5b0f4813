using GossipCluster.Offline;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Ten tills share each bucket, and create sales.</summary>
internal sealed class ShopFleet(string parentFolder) : Fleet(parentFolder)
{
    public const int DevicesInBucket = 10;

    private int _saleCount;

    protected override int ReceiverCount => DevicesInBucket - 1;

    protected override string BucketOf(int device) => Invariant($"shop-{device / DevicesInBucket}");

    protected override string NextKeyOf(int device) => Invariant($"sale-{_saleCount++:d9}");

    protected override Task ChangeAsync(OfflineBucket bucket, int device, string key) =>
        bucket.CreateAsync(key, new Sale(device, "tea", 450));

    private sealed record Sale(int Till, string Item, int Cents);
}
