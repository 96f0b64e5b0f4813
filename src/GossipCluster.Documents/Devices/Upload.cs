using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Devices;

/// <summary>Applies or refuses the new changes of one request, in order. It may stop early, and the device then sends the rest.</summary>
internal sealed class Upload(BucketDraft bucket, DeviceRoster roster, SyncDevice request, MarkEditor mark, int documentCount)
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
        new("bucket-full", $"A device cannot add to a bucket or selection that has {DeviceLimits.DocumentsMax} documents.");

    private static readonly ChangeRefusal Repeated = new("repeated", "This change or a repeat of it has taken effect before.");
    private static readonly ChangeRefusal Replaced = new("replaced", "A document of the change was deleted, and created again.");

    private readonly List<ulong> _repeats = [.. roster.RepeatsOf(request.Device)];
    private int _documentCount = documentCount;

    /// <summary>Returns the advanced mark, which the caller must store in the same draft.</summary>
    public async Sliced<DeviceMark> Run()
    {
        var forked = request.Changes.GroupBy(change => change.Run).Where(run => !mark.Continues([.. run])).Select(run => run.Key).ToList();
        var repeatCount = _repeats.Count;
        var work = 0L;
        foreach (var change in request.Changes.TakeWhile(change => !forked.Contains(change.Run)).Where(mark.IsNew))
        {
            if (work > WorkMax || !mark.HasRoom) break;

            // Only the device can tell if the first change of such a repeat is among those that it has not seen yet.
            if (change.Repeats is { Number: 0 } && mark.HasNews) break;

            // Whether a change is too large must not depend on the changes that travel with it.
            bucket.Work = 0;
            var refusal = IsDone(change) ? Repeated : change.Refusal ?? await Apply(change);
            if (bucket.LacksIndex) break;

            mark.Add(change, refusal);
            if (refusal is null && change.Repeats is { } first) _repeats.Add(first.Id);
            work += bucket.Work;
            await bucket.Slicer.Visit((1 + change.Needs.Count) * Slicer.LookupBytes);
        }

        if (_repeats.Count > repeatCount) await roster.StoreRepeats(request.Device, _repeats);
        return mark.ToMark();
    }

    private static BatchStep WithIdentity(BatchStep step, DeviceChange change) =>
        step.Operation.Inner is EditDocument edit && change.Creates.TryGetValue(step.Name, out var identity)
            ? step with { Operation = step.Operation with { Inner = edit with { IdentityIfNew = identity } } }
            : step;

    private bool IsDone(DeviceChange change) =>
        change.Repeats is { } first ? _repeats.Contains(first.Id) || mark.IsApplied(first) : _repeats.Contains(change.Id);

    private bool IsReplaced(Key key, DeviceChange change) =>
        change.Identities.TryGetValue(key.Name, out var known) && bucket.IdentityOf(key) is { } present && present != known;

    private async Sliced<ChangeRefusal?> Apply(DeviceChange change)
    {
        var needed = change.Needs.Distinct().Select(position => request.Changes[position]);
        if (!needed.All(earlier => mark.IsApplied(earlier) || IsDone(earlier))) return FollowsRefused;

        var drafts = bucket.Drafts;
        var start = drafts.Savepoint;
        var batch = new AtomicBatch(DataType.Document, [.. change.Steps.Select(step => WithIdentity(step, change))]);
        var keys = batch.WrittenKeysIn(bucket.Key).ToHashSet();
        var access = new AccessCheck(bucket, request.Access, batch);
        if (await access.Before(keys) is { } foreign) return foreign;
        if (keys.Any(key => IsReplaced(key, change))) return Replaced;

        var bytesBefore = keys.ToDictionary(key => key, drafts.BytesOf);
        var countBefore = keys.Count(drafts.HasValue);

        var error = await BatchRunner.ApplyAll(bucket, batch, replies: null);
        var refusal = error is not null ? access.RefusalOf(error) : await access.After();
        var addedCount = request.Access.Reads is null ? keys.Count(drafts.HasValue) - countBefore : access.AddedReadableCount;
        refusal ??= addedCount > 0 && _documentCount + addedCount > bucket.SyncRules.Sizes.DocumentsMax ? BucketFull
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
