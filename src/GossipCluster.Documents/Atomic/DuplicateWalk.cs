using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Atomic;

/// <summary>One page of <see cref="FindDuplicates"/>. Equal values are neighbors in the index, so few documents are read.</summary>
internal sealed class DuplicateWalk(BucketDraft bucket, ReplicaIndex index)
{
    // Writes of the partition wait meanwhile.
    private const long WorkMax = 1 << 20;

    // An entry begins with the length of its bucket, which has at most two bytes.
    private static readonly byte[] End = [byte.MaxValue, byte.MaxValue];

    private readonly UniqueIndex _unique = new(bucket, index);
    private readonly HashSet<Duplicate> _found = [];

    public async Sliced<DuplicatePage> Run(ReadOnlyMemory<byte> previous)
    {
        var entries = index.Entries.Between([.. previous.Span, 0], End, isDescending: false);

        // The index may have been declared after the first commands of this draft.
        var drafted = previous.IsEmpty ? bucket.Drafts.Deltas.Select(delta => delta.Key).Where(key => !key.IsHidden).ToHashSet() : [];
        foreach (var key in drafted) await Compare(key);

        foreach (var entry in entries)
        {
            if (SuspectIn(entry, previous.Span) is { } key) await Compare(key);

            previous = entry;
            bucket.Work += Slicer.LookupBytes;
            if (bucket.Work > WorkMax || _found.Count == DuplicatePage.CountMax) return new DuplicatePage([.. _found], previous);

            await bucket.Slicer.Visit(Slicer.LookupBytes);
        }

        return new DuplicatePage([.. _found], Next: default);
    }

    /// <summary>The key of an entry, unless the entry shows that no earlier key has its value.</summary>
    private Key? SuspectIn(ReadOnlySpan<byte> entry, ReadOnlySpan<byte> previous)
    {
        var reader = new WireReader(entry);
        var bucketName = reader.ReadPrefixed();
        var position = entry[reader.Position..];
        var hasTooMany = position.StartsWith(IndexShape.TupleOfLongArrays);
        var name = hasTooMany ? position[IndexShape.TupleOfLongArrays.Length..] : index.Shape.Skip(position, index.Shape.Parts.Count);
        if (!hasTooMany && !previous.StartsWith(entry[..^name.Length])) return null;

        return Key.OfAtomicBucket(index.Definition.Type, Encoding.UTF8.GetString(bucketName)).AtomicSibling(name);
    }

    private async Sliced Compare(Key key)
    {
        var values = await _unique.ValuesOf(key);
        foreach (var value in values ?? [])
        {
            if (await _unique.FindOther(key, value) is not { } other) continue;

            string[] pair = [.. new[] { key.Name, other.Name }.Order(StringComparer.Ordinal)];
            Add(new Duplicate(key.Bucket, pair[0], pair[1]));
        }

        if (values is null || _unique.HasGivenUp) Add(new Duplicate(key.Bucket, key.Name, Other: null));
    }

    private void Add(Duplicate duplicate)
    {
        if (_found.Count < DuplicatePage.CountMax) _found.Add(duplicate);
    }
}
