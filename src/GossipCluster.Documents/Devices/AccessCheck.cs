using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Devices;

/// <summary>Keeps one change within the selections of its device (see <see cref="Selection"/>).</summary>
/// <remarks>
/// It tests each written key before the first step, so that no guard sees a foreign document. It tests the keys again after the last step,
/// in the same draft.
/// </remarks>
internal sealed class AccessCheck(BucketDraft bucket, DeviceAccess access, AtomicBatch batch)
{
    private const string Unknown = "does not exist, or is not among the documents that this user may change";
    private const string Outside = "would not be among the documents that this user may change";

    private static readonly ChangeRefusal TooMuchToRead = new("operation-too-large", "The documents of the change are too large together.");

    private readonly Dictionary<Key, Place> _before = [];

    /// <summary>By how many documents the change has enlarged what the device gets. <see cref="After"/> counts them.</summary>
    public int AddedReadableCount { get; private set; }

    /// <summary>Runs before any step, so that no guard and no error depends on a foreign document.</summary>
    public async Sliced<ChangeRefusal?> Before(IEnumerable<Key> written)
    {
        if (access.IsWhole) return null;

        var firstSteps = batch.Steps.DistinctBy(step => step.Name, StringComparer.Ordinal)
            .ToDictionary(step => step.Name, StringComparer.Ordinal);
        foreach (var key in written)
        {
            var place = await PlaceOf(key);
            _before.Add(key, place);
            if (!place.IsWritable && Refuse(key, place, firstSteps.GetValueOrDefault(key.Name)) is { } refusal) return refusal;
            if (bucket.Work > BucketDraft.WorkBytesMax) return TooMuchToRead;
        }

        return null;
    }

    /// <summary>After a refusal, the caller must roll back.</summary>
    public async Sliced<ChangeRefusal?> After()
    {
        if (!bucket.SyncRules.ChecksAfter) return null;

        foreach (var (key, before) in _before)
        {
            var after = await PlaceOf(key);
            if (after is { Exists: true, IsWritable: false } && !(before.Exists && access.MayHandOver))
                return ChangeRefusal.About(key.Name, "forbidden", Outside);
            if (before is { IsWritable: true, IsReadable: false } && after.IsReadable)
                return ChangeRefusal.About(key.Name, "forbidden", "has left the documents of this user, who cannot take it back");
            if (access.Scalars.Any(scalar => scalar.GetsArray(before.Json, after.Json) && IsInPart(scalar.Part, key, after)))
                return ChangeRefusal.About(key.Name, "forbidden", "would have an array in place of a value that decides who gets it");

            if (after.IsReadable) AddedReadableCount++;
            if (before.IsReadable) AddedReadableCount--;
        }

        return null;
    }

    /// <summary>The sentence of an error can quote a value, or name the other holder of a unique value.</summary>
    public ChangeRefusal RefusalOf(OperationError error)
    {
        var refusal = ChangeRefusal.Of(error, batch.Steps);
        if (access.Reads is not null && error.Problem == OperationProblem.Duplicate)
            return refusal with { Message = "Nothing was changed. Another document has the same value in a unique index." };

        return _before.Values.Any(place => place is { Exists: true, IsReadable: false })
            ? refusal with { Message = "Nothing was changed. The change does not fit its documents, and this user cannot read them all." }
            : refusal;
    }

    private static bool CanCreate(Operation.Conditional operation) => operation is
        { IfMatch: null, Inner: EditDocument { Root: DocumentStep.SetObject or DocumentStep.Merge or DocumentStep.Default } };

    /// <summary>For a missing or foreign document. Only a creation can tell these apart. A counter has no step of its own.</summary>
    private ChangeRefusal? Refuse(Key key, Place place, BatchStep? first)
    {
        if (!bucket.SyncRules.ChecksBefore) return null;
        if (first is null) return place.Exists ? ChangeRefusal.About(key.Name, "forbidden", Outside) : null;
        if (CanCreate(first.Operation)) return place.Exists ? ChangeRefusal.About(key.Name, "condition-failed", "exists") : null;
        return ChangeRefusal.About(key.Name, first.Operation.IfMatch is null ? "not-found" : "condition-failed", Unknown);
    }

    private bool IsInPart(int part, Key key, Place place) =>
        access.Writes?.Parts.ElementAtOrDefault(part)?.PositionOf(key.NameBytes, place.Json) is not null;

    private async Sliced<Place> PlaceOf(Key key)
    {
        var json = await bucket.ReadDocument(key);
        bucket.Work += json.Length;
        return json.IsEmpty
            ? default
            : new Place(json, access.Reads?.Contains(key, json) ?? true, access.Writes?.Contains(key, json) ?? true);
    }

    private readonly record struct Place(ReadOnlyMemory<byte> Json, bool IsReadable, bool IsWritable)
    {
        public bool Exists => !Json.IsEmpty;
    }
}
