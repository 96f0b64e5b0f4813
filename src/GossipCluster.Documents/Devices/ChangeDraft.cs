using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Data;
using GossipCluster.Json.Devices;

namespace GossipCluster.Documents.Devices;

/// <summary>Applies changes in the name of a device, each wholly or not at all.</summary>
/// <param name="bucket">The bucket.</param>
/// <param name="allowed">What the device may read and write.</param>
/// <param name="documentCount">How many documents it gets.</param>
internal sealed class ChangeDraft(BucketDraft bucket, DeviceAccess allowed, int documentCount)
{
    // Each change of a document hashes all of it. Items take more bytes than their text.
    public const int ItemBytesMax = 2 * DeviceLimits.DocumentBytesMax;

    private static readonly ChangeRefusal TooLarge =
        new("operation-too-large", $"A device cannot make a document take more than {ItemBytesMax} bytes in the cluster.");

    private static readonly ChangeRefusal BucketFull =
        new("bucket-full", $"A device cannot add to a bucket or selection that has {DeviceLimits.DocumentsMax} documents.");

    private static readonly ChangeRefusal Replaced = new("replaced", "A document of the change was deleted, and created again.");

    private int _documentCount = documentCount;

    /// <summary>Returns null, or why nothing was changed.</summary>
    public async Sliced<ChangeRefusal?> Apply(DeviceChange change)
    {
        var drafts = bucket.Drafts;
        var start = drafts.Savepoint;
        var batch = new AtomicBatch(DataType.Document, [.. change.Steps.Select(step => WithIdentity(step, change))]);
        var keys = batch.WrittenKeysIn(bucket.Key).ToHashSet();
        var access = new AccessCheck(bucket, allowed, batch);
        if (await access.Before(keys) is { } foreign) return foreign;
        if (keys.Any(key => IsReplaced(key, change))) return Replaced;
        if (change.Versions.Count > 0 && await CheckVersions(keys, change) is { } migrated) return migrated;

        var bytesBefore = keys.ToDictionary(key => key, drafts.BytesOf);
        var countBefore = keys.Count(drafts.HasValue);
        var error = await BatchRunner.ApplyAll(bucket, batch, replies: null);
        var refusal = error is not null ? access.RefusalOf(error) : await access.After();
        var addedCount = allowed.Reads is null ? keys.Count(drafts.HasValue) - countBefore : access.AddedReadableCount;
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

    private static BatchStep WithIdentity(BatchStep step, DeviceChange change) =>
        step.Operation.Inner is EditDocument edit && change.Creates.TryGetValue(step.Name, out var identity)
            ? step with { Operation = step.Operation with { Inner = edit with { IdentityIfNew = identity } } }
            : step;

    private bool IsReplaced(Key key, DeviceChange change) =>
        change.Identities.TryGetValue(key.Name, out var known) && bucket.IdentityOf(key) is { } present && present != known;

    /// <summary>It looks only at written keys, so a device learns nothing of foreign documents.</summary>
    private async Sliced<ChangeRefusal?> CheckVersions(IEnumerable<Key> written, DeviceChange change)
    {
        var expected = change.Versions.ToLookup(version => version.Name, StringComparer.Ordinal);
        foreach (var key in written.Where(key => expected.Contains(key.Name)))
        {
            var json = await bucket.ReadDocument(key);
            bucket.Work += json.Length;
            var document = json.IsEmpty ? null : JsonNode.Parse(json.Span) as JsonObject;
            if (!expected[key.Name].All(version => version.Admits(document)))
                return ChangeRefusal.About(key.Name, SyncError.Migrated, "has another version than the one that the change was made on");
        }

        return null;
    }
}
