using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Atomic;

/// <summary>A unique index as one request sees it: the index of the durable keys, and the keys of the draft.</summary>
/// <remarks>Both only name candidates. The drafted document says whether a key still has a value.</remarks>
internal sealed class UniqueIndex(BucketDraft bucket, ReplicaIndex durable)
{
    private const long ComparedBytesMax = 32 << 20;

    // They are candidates for every value, and have too many values to match any.
    private readonly HashSet<Key> _unchecked = [];
    private long _comparedBytes;

    public string Name => durable.Shape.Name;

    /// <summary>True if <see cref="FindOther"/> has left out candidates, because it has read too much.</summary>
    public bool HasGivenUp { get; private set; }

    /// <inheritdoc cref="IndexShape.UniqueValuesIn"/>
    public List<byte[]>? ValuesIn(Key key, ReadOnlyMemory<byte> json) => durable.Shape.UniqueValuesIn(key.NameBytes, json);

    /// <summary>Reads the values that a key has in the draft.</summary>
    public async Sliced<List<byte[]>?> ValuesOf(Key key)
    {
        var json = await bucket.ReadDocument(key);
        bucket.Work += Slicer.LookupBytes + json.Length;
        return ValuesIn(key, json);
    }

    /// <summary>Another key of the same bucket that has a value. Sets <see cref="BucketDraft.LacksIndex"/> if it cannot tell.</summary>
    public async Sliced<Key?> FindOther(Key key, byte[] value)
    {
        await bucket.Slicer.Visit(Slicer.LookupBytes);
        var drafted = await FollowDraft();
        if (!durable.IsBuilt && UniqueRules.In(bucket).WaitsForIndex)
        {
            bucket.LacksIndex = true;
            return null;
        }

        var candidates = durable.KeysWith(value, key).Concat(drafted.KeysWith(HashOf(key, value)));
        foreach (var other in candidates.Where(other => other != key && other.BucketPrefix.SequenceEqual(key.BucketPrefix)))
        {
            if (_unchecked.Contains(other)) continue;

            HasGivenUp = _comparedBytes > ComparedBytesMax;
            if (HasGivenUp) return null;

            // Otherwise a later proposer with a slower clock would find the value twice.
            if (UniqueRules.In(bucket).DeletesExpiredHolders) await bucket.Drafts.DeleteIfExpired(other, bucket.Now, bucket.Slicer);

            _comparedBytes += bucket.Drafts.BytesOf(other);
            if (await ValuesOf(other) is not { } values) _unchecked.Add(other);
            else if (values.Exists(one => one.AsSpan().SequenceEqual(value))) return other;
        }

        return null;
    }

    private static ulong HashOf(Key key, byte[] value) => XxHash3.HashToUInt64(value, unchecked((long)key.PlacementHash));

    private async Sliced<DraftedValues.OfIndex> FollowDraft()
    {
        var drafted = bucket.Drafts.Workspace<DraftedValues>().Of(Name);
        var deltas = bucket.Drafts.Deltas;
        if (!UniqueRules.In(bucket).FindsDraftedValues || drafted.DeltaCount == deltas.Count) return drafted;

        foreach (var key in deltas.Skip(drafted.DeltaCount).Select(delta => delta.Key).Where(key => !key.IsHidden).Distinct())
        {
            foreach (var value in await ValuesOf(key) ?? []) drafted.Add(HashOf(key, value), key);
        }

        drafted.DeltaCount = deltas.Count;
        return drafted;
    }
}
