using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Devices;

/// <summary>Brings a <see cref="TagIndex"/> to the state of a draft. The first build of a large bucket takes several requests.</summary>
internal static class TagUpdate
{
    // The fixed cost of the two hashes.
    private const int DocumentWork = 512;

    /// <summary>Returns false if there is work left for the next request.</summary>
    public static async Sliced<bool> TryFinish(BucketDraft bucket, TagIndex index)
    {
        // The share of a request grows, so that fast writers cannot keep the index behind for ever.
        var left = bucket.Rules.Devices.IndexWorkMax * (1 + index.UnfinishedCount);
        FollowDraft(bucket, index);
        while (index.Stale.Take() is var stale && (stale is not null || !index.IsWalked))
        {
            if (left <= 0)
            {
                if (index.IsWalked || index.Stale.Count > KeyTable.BucketKeysMax) index.UnfinishedCount++;
                return false;
            }

            var work = stale is { } key ? await Renew(bucket, index, key) : index.WalkOn(bucket.Drafts.DurableKeys) * Slicer.LookupBytes;
            left -= work;
            await bucket.Slicer.Visit(work);
        }

        index.IsBuilt = true;
        index.UnfinishedCount = 0;
        return true;
    }

    /// <summary>Returns the work that it took.</summary>
    private static async Sliced<int> Renew(BucketDraft bucket, TagIndex index, Key key)
    {
        var drafts = bucket.Drafts;
        await drafts.DeleteIfExpired(key, bucket.Now, bucket.Slicer);
        FollowDraft(bucket, index);

        var tree = drafts.TreeOf(key);
        index.Set(key, await DocumentTag.Of(key, tree, drafts.Table, bucket.Now, bucket.Slicer));
        index.Stale.Done();
        return DocumentWork + tree.ByteCount;
    }

    private static void FollowDraft(BucketDraft bucket, TagIndex index)
    {
        if (bucket.Rules.TagsFollowDrafts) index.Stale.Follow(bucket.Drafts.Current, bucket.Drafts.Deltas);
    }
}
