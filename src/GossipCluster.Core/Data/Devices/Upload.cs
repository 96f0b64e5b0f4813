using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Devices;

/// <summary>Applies or refuses the new changes of one request, in order. It may stop early, and the device then sends the rest.</summary>
internal sealed class Upload(BucketDraft bucket, IReadOnlyList<DeviceChange> changes, MarkEditor mark, int documentCount)
{
    // In bytes that are read, written or drafted again after a refusal. Other requests of the partition wait meanwhile.
    private const long WorkMax = 4 << 20;

    // Each change of a document hashes all of it. Items take more bytes than their text.
    public const int ItemBytesMax = 2 * DeviceLimits.DocumentBytesMax;

    private static readonly ChangeRefusal TooLarge =
        new("operation-too-large", $"A device cannot make a document take more than {ItemBytesMax} bytes in the cluster.");

    private static readonly ChangeRefusal FollowsRefused =
        new("follows-refused", "The change builds on an earlier one that was refused, or whose outcome is uncertain.");

    private static readonly ChangeRefusal BucketFull =
        new("bucket-full", $"A device cannot add to a bucket that has {DeviceLimits.DocumentsMax} documents.");

    private int _documentCount = documentCount;

    /// <summary>Returns the advanced mark, which the caller must store in the same draft.</summary>
    public async Sliced<DeviceMark> Run()
    {
        var work = 0L;
        foreach (var change in changes.Where(mark.IsNew))
        {
            if (work > WorkMax || !mark.HasRoom) break;

            // Whether a change is too large must not depend on the changes that travel with it.
            bucket.Work = 0;
            var refusal = change.Refusal ?? await Apply(change);
            if (bucket.LacksIndex) break;

            mark.Add(change, refusal);
            work += bucket.Work;
            await bucket.Slicer.Visit((1 + change.Needs.Count) * Slicer.LookupBytes);
        }

        return mark.ToMark();
    }

    private async Sliced<ChangeRefusal?> Apply(DeviceChange change)
    {
        if (!change.Needs.Distinct().All(position => mark.IsApplied(changes[position]))) return FollowsRefused;

        var drafts = bucket.Drafts;
        var start = drafts.Savepoint;
        var batch = new AtomicBatch(DataType.Document, change.Steps);
        var keys = batch.WrittenKeysIn(bucket.Key).ToHashSet();
        var bytesBefore = keys.ToDictionary(key => key, drafts.BytesOf);
        var countBefore = keys.Count(drafts.HasValue);

        var error = await BatchRunner.ApplyAll(bucket, batch, replies: null);
        var addedCount = keys.Count(drafts.HasValue) - countBefore;
        var refusal = error is not null ? ChangeRefusal.Of(error, change.Steps)
            : addedCount > 0 && _documentCount + addedCount > bucket.SyncRules.Sizes.DocumentsMax ? BucketFull
            : batch.Grows && keys.Any(key => drafts.BytesOf(key) > Math.Max(ItemBytesMax, bytesBefore[key])) ? TooLarge
            : null;
        if (refusal is null)
        {
            _documentCount += addedCount;
            return null;
        }

        // Its steps may have visited all items, and the next change can do the same.
        bucket.Work += bytesBefore.Values.Sum(bytes => (long)bytes);
        await bucket.RollBack(start);
        return refusal;
    }
}
