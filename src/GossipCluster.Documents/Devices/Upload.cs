using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>Applies or refuses the new changes of one request, in order. It may stop early, and the device then sends the rest.</summary>
internal sealed class Upload(BucketDraft bucket, DeviceRoster roster, SyncDevice request, MarkEditor mark, int documentCount)
{
    // In bytes that are read, written or drafted again after a refusal. Other requests of the partition wait meanwhile.
    private const long WorkMax = 4 << 20;

    private readonly Repeats _repeats = new(roster, request.Device, mark);
    private readonly ChangeDraft _draft = new(bucket, request.Access, documentCount);

    /// <summary>Returns the advanced mark, which the caller must store in the same draft.</summary>
    public async Sliced<DeviceMark> Run()
    {
        var forked = request.Changes.GroupBy(change => change.Run).Where(run => !mark.Continues([.. run])).Select(run => run.Key).ToList();
        var work = 0L;
        foreach (var change in request.Changes.TakeWhile(change => !forked.Contains(change.Run)).Where(mark.IsNew))
        {
            if (work > WorkMax || !mark.HasRoom) break;

            // Only the device can tell if the first change of such a repeat is among those that it has not seen yet.
            if (change.Repeats is { Number: 0 } && mark.HasNews) break;

            // Whether a change is too large must not depend on the changes that travel with it.
            bucket.Work = 0;
            var refusal = _repeats.HasAnyOf(change)
                ? ChangeRefusal.Repeated
                : change.Refusal ?? _repeats.RefuseEarly(change) ?? await Apply(change);
            if (bucket.LacksIndex) break;

            mark.Add(change, refusal);
            if (refusal is null) _repeats.Add(change);
            work += bucket.Work;
            await bucket.Slicer.Visit((1 + change.Needs.Count) * Slicer.LookupBytes);
        }

        await _repeats.Store();
        return mark.ToMark();
    }

    private async Sliced<ChangeRefusal?> Apply(DeviceChange change)
    {
        var needed = change.Needs.Distinct().Select(position => request.Changes[position]);
        return needed.All(earlier => mark.IsApplied(earlier) || _repeats.HasAllOf(earlier))
            ? await _draft.Apply(change)
            : ChangeRefusal.FollowsRefused;
    }
}
