using System.Buffers.Binary;
using System.Security.Cryptography;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Atomic;

/// <summary>The unique indexes of a bucket. They may be unbuilt.</summary>
internal sealed class UniqueConstraint(IReadOnlyList<ReplicaIndex> indexes) : IConstraint
{
    public Sliced<IConstraintCheck> Begin(BucketDraft bucket, IEnumerable<Key> keys) => UniqueCheck.Begin(bucket, indexes, keys);
}

/// <summary>Refuses a change that gives a document a unique value which another one has (docs/design.md#transactions).</summary>
/// <remarks>
/// It compares the documents before and after all steps. So two documents can swap values, and duplicates from before the index or from a
/// restore do not block other edits.
/// <para>
/// The proposer's index and the keys of its draft name the candidates, and their drafted JSON decides. An expired candidate is deleted,
/// because the next proposer's clock may be slower. A restore skips the check, because it writes key by key, and passes through states with
/// duplicates even if its result has none.
/// </para>
/// <para>
/// A proposer whose index is not built takes the request back, and the next primary is asked. Until the build ends, these two can end each
/// other's terms.
/// </para>
/// </remarks>
internal sealed class UniqueCheck(BucketDraft bucket) : IConstraintCheck
{
    private readonly List<(UniqueIndex Index, Key Key, UInt128[] Hashes)> _before = [];

    /// <summary>Notes the values of the keys that may change.</summary>
    public static async Sliced<IConstraintCheck> Begin(BucketDraft bucket, IEnumerable<ReplicaIndex> durable, IEnumerable<Key> keys)
    {
        var check = new UniqueCheck(bucket);
        var indexes = durable.Select(index => new UniqueIndex(bucket, index)).ToList();
        foreach (var key in keys)
        {
            var json = await bucket.ReadDocument(key);
            foreach (var index in indexes) check._before.Add((index, key, [.. (index.ValuesIn(key, json) ?? []).Select(HashOf)]));
        }

        return check;
    }

    public async Sliced<OperationError?> End()
    {
        foreach (var ofKey in _before.GroupBy(noted => noted.Key))
        {
            var json = await bucket.ReadDocument(ofKey.Key);
            foreach (var (index, key, before) in ofKey)
            {
                if (index.ValuesIn(key, json) is not { } after) return TooLarge($"\"{key.Name}\" has too many values", index);

                foreach (var value in after.Where(value => !before.Contains(HashOf(value))))
                {
                    if (await Claim(index, key, value) is { } refusal) return refusal;
                }
            }
        }

        return null;
    }

    /// <summary>A batch can name many documents with long values, so these are not kept.</summary>
    private static UInt128 HashOf(byte[] value) => BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(value));

    private static OperationError TooLarge(string cause, UniqueIndex index) =>
        OperationError.TooLarge($"Nothing was changed. {cause} for the index {index.Name}.", DataType.Document);

    private async Sliced<OperationError?> Claim(UniqueIndex index, Key key, byte[] value)
    {
        var other = await index.FindOther(key, value);
        if (bucket.LacksIndex) return new OperationError(OperationProblem.NeedsState, $"{index.Name} is not built.", DataType.Document);
        if (index.HasGivenUp) return TooLarge("Too many long values have the same beginning", index);
        if (other is not { } holder) return null;

        var sentence = $"Nothing was changed. \"{key.Name}\" would have the same value as \"{holder.Name}\" in the index {index.Name}.";
        return new OperationError(OperationProblem.Duplicate, sentence, DataType.Document);
    }
}
