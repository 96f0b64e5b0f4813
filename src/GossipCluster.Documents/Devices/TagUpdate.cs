using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>Brings a <see cref="TagIndex"/> to the state of a draft. The first build of a large bucket takes several requests.</summary>
/// <remarks>Writers cannot keep the index behind: stale keys come last, and each request that leaves some allows the next more.</remarks>
internal sealed class TagUpdate(BucketDraft bucket, TagIndex index)
{
    // The fixed cost of the two hashes.
    private const int DocumentWork = 512;

    private long _workLeft = bucket.SyncRules.Sizes.IndexWorkMax * (1 + index.UnfinishedCount);

    /// <summary>Returns false if there is work left for the next request.</summary>
    public async Sliced<bool> TryFinish()
    {
        FollowDraft();
        if (!index.IsWalked) await Walk();
        if (!index.IsWalked) return false;

        while (index.Stale.Take() is { } key)
        {
            if (_workLeft <= 0)
            {
                index.UnfinishedCount++;
                return false;
            }

            await Renew(key);
            index.Stale.Done();
        }

        index.IsBuilt = true;
        index.UnfinishedCount = 0;
        return true;
    }

    private async Sliced Walk()
    {
        var selection = index.View.Selection;
        if (Candidates.NeedSortedKeys(selection) && !await TrySortKeys()) return;

        // An id compaction can empty an index during a pause.
        if (index.Unvisited is null && !bucket.CanWalk(selection)) return;

        index.Unvisited ??= new Candidates(bucket, selection);
        while (_workLeft > 0 && index.Unvisited.Current is { } key)
        {
            await Renew(key);
            index.Unvisited.Advance();
        }
    }

    private async Sliced<bool> TrySortKeys()
    {
        var keys = bucket.Tags.KeysOfType(bucket.Key);
        while (_workLeft > 0 && !keys.IsComplete)
        {
            var visitedCount = keys.WalkOn(bucket.Drafts.Durable.Keys);
            await Spend(visitedCount * Slicer.LookupBytes);
        }

        return bucket.Tags.KeysOfType(bucket.Key).IsComplete;
    }

    private async Sliced Renew(Key key)
    {
        var drafts = bucket.Drafts;
        await drafts.DeleteIfExpired(key, bucket.Now, bucket.Slicer);
        FollowDraft();

        var tree = drafts.TreeOf(key);
        var document = await DocumentTag.Of(index.View, key, tree, drafts.Table, bucket.Now, bucket.Slicer);
        index.Set(key, document);
        await Spend(DocumentWork + tree.ByteCount);
    }

    private async Sliced Spend(int bytes)
    {
        _workLeft -= bytes;
        await bucket.Slicer.Visit(bytes);
    }

    private void FollowDraft()
    {
        if (bucket.SyncRules.TagsFollowDrafts) index.Stale.Follow(bucket.Drafts.Current, bucket.Drafts.Deltas);
    }
}
