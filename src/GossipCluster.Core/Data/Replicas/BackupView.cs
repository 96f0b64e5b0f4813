using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The values of a replica at one moment, for a backup. Creating it copies neither keys nor items.</summary>
/// <param name="durable">The state.</param>
/// <param name="time">The time that decides what has expired, in milliseconds since 1970 UTC.</param>
internal sealed class BackupView(DurableState durable, long time)
{
    private readonly DotSet _clock = durable.Clock.ToSet();
    private readonly KeyBucket[] _buckets = durable.Keys.Freeze();

    // Notes must be read with the names that the items have now.
    private readonly ReplicaTable _names = durable.Cold.Rules.Frozen(durable.Table);

    /// <summary>For each leaf of a <see cref="MerkleTree"/>, the sum of the <see cref="ContentHash"/>es of its keys.</summary>
    public async Sliced<ImmutableArray<UInt128>> HashLeaves(Slicer slicer)
    {
        var hashes = new MerkleTree();
        foreach (var entry in _buckets.SelectMany(bucket => bucket.Entries(cold: null)))
        {
            hashes.Add(entry.Key.Hash, entry.Stub?.Hash ?? await ContentHash.Of(entry.Key, entry.Value, _names, slicer));
            await slicer.Visit(Slicer.LookupBytes);
        }

        return hashes.Leaves.ToImmutableArray();
    }

    /// <summary>Returns the visible items of the keys in some leaves.</summary>
    /// <remarks>Hidden keys are left out, except those that <paramref name="isRecord"/> chooses. These come last.</remarks>
    public async Sliced<FrozenReplica> Select(ulong transfer, IReadOnlySet<int> leaves, Slicer slicer, Func<Key, bool>? isRecord = null)
    {
        var selected = new List<KeyBucket>();
        var records = new List<KeyBucket>();
        foreach (var part in leaves.Count > 0 ? _buckets : [])
        {
            var hasRecords = false;
            selected.Add(await VisibleIn(part, slicer, key =>
            {
                hasRecords |= key.IsHidden && isRecord?.Invoke(key) == true;
                return !key.IsHidden && IsInLeaves(key);
            }));
            if (hasRecords) records.Add(await VisibleIn(part, slicer, key => isRecord!(key) && IsInLeaves(key)));
        }

        var options = durable.Options;
        var pieces = new KeyPieces(options.Limits.WholeKeyBytesMax, options.LargeKeyBytes) { AreReadable = true };
        return new FrozenReplica(transfer, _clock, _names, [.. selected, .. records], pieces, [])
        {
            Cold = durable.Cold,
            VisibleAt = time,
            RecordCount = records.Sum(part => part.Count),
            LargeBytesMin = options.LargeKeyBytes,
        };

        bool IsInLeaves(Key key) => leaves.Contains(MerkleTree.LeafOf(key.Hash));
    }

    private async Sliced<KeyBucket> VisibleIn(KeyBucket part, Slicer slicer, Func<Key, bool> isWanted)
    {
        var changes = new List<(Key, ItemTree)>();
        foreach (var entry in part.Entries(cold: null))
        {
            // The items of a cold key are chosen when its chunk is built.
            var tree = entry.InMemory;
            if (!isWanted(entry.Key)) changes.Add((entry.Key, ItemTree.Empty));
            else if (await KeyScan.VisibleOf(tree, _names, time, slicer) is var visible && !visible.IsSameAs(tree))
                changes.Add((entry.Key, visible));
            await slicer.Visit(Slicer.LookupBytes);
        }

        return changes.Count == 0 ? part : part.With(changes);
    }
}
