using System.Text;
using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Devices;

/// <summary>Applies or refuses the new changes of one request, in order. It may stop early, and the device then sends the rest.</summary>
internal sealed class Upload(BucketDraft bucket, IReadOnlyList<DeviceChange> changes, MarkEditor mark, int documentCount)
{
    // In bytes that are read, written or drafted again after a refusal. Other requests of the partition wait meanwhile.
    private const long WorkMax = 4 << 20;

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
            mark.Add(change, change.Refusal ?? await Apply(change));
            work += bucket.Work;
            await bucket.Slicer.Visit((1 + change.Needs.Count) * Slicer.LookupBytes);
        }

        return mark.ToMark();
    }

    private async Sliced<ChangeRefusal?> Apply(DeviceChange change)
    {
        if (!change.Needs.Distinct().All(position => mark.IsApplied(changes[position]))) return FollowsRefused;

        var start = bucket.Drafts.Savepoint;
        var keys = change.Steps.Select(step => bucket.Key.AtomicSibling(Encoding.UTF8.GetBytes(step.Name))).ToHashSet();
        var countBefore = keys.Count(bucket.Drafts.HasValue);
        var error = await BatchRunner.ApplyAll(bucket, new Operation.AtomicBatch(DataType.Document, change.Steps), replies: null);
        var addedCount = keys.Count(bucket.Drafts.HasValue) - countBefore;
        if (error is null && (addedCount <= 0 || _documentCount + addedCount <= DeviceLimits.DocumentsMax))
        {
            _documentCount += addedCount;
            return null;
        }

        await bucket.RollBack(start);
        return error is null ? BucketFull : ChangeRefusal.Of(error);
    }
}
