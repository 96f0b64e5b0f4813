using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The durable state of one key at one moment, for quorum reads.</summary>
public readonly struct KeySnapshot
{
    /// <summary>How many times its size a state takes while it is encoded or joined. Buffers grow by doubling.</summary>
    internal const int CopiesOfState = 4;

    private readonly Replica _replica;
    private readonly ItemTree _tree;

    internal KeySnapshot(Replica replica, Key key, ItemTree tree, DotSet clock) =>
        (_replica, Key, _tree, Clock) = (replica, key, tree, clock);

    /// <summary>The key.</summary>
    public Key Key { get; }

    /// <summary>All dots that were durable at that moment.</summary>
    public DotSet Clock { get; }

    /// <summary>True if the key existed.</summary>
    public bool Exists => ValueReader.Exists(_tree, _replica.Table, _replica.Now());

    /// <summary>The hash of the key's live items, or 0 if it has none.</summary>
    /// <remarks>Two replicas have equal digests if neither lacks anything of the key, even if their clocks differ.</remarks>
    public UInt128 Digest =>
        CompletedScan?.Digest ?? StateHash.Cached(Key, _tree, _replica.Table, Slicer.Unlimited).GetResult();

    /// <summary>The state, see <see cref="Replica.StateOf"/>.</summary>
    public Record State => Encode(Slicer.Unlimited).GetResult();

    /// <summary>The value; null if the key did not exist.</summary>
    public DataValue? Value =>
        CompletedScan is { } scan && scan.IsValidAt(_replica.Now()) ? scan.Value : ValueReader.Read(Shown, _replica.Table, _replica.Now());

    /// <summary>When the key expires; null if it does not, or if it does not exist.</summary>
    public DateTimeOffset? ExpiresAt => ValueReader.TimeOfEnd(_tree, _replica.Table, _replica.Now());

    /// <summary>See <see cref="KeyReader.IsInDoubt"/>.</summary>
    internal bool IsInDoubt => KeyNotes.Of(_tree, _replica.Table, _replica.Now())?.MayHideMore(Clock) == true;

    /// <summary>The size of the state in bytes. Of a huge key, readers keep no more than of the largest other one.</summary>
    internal int ByteCount => (int)Math.Min(_tree.ByteCount, _replica.Options.Limits.WholeKeyBytesMax);

    private KeyScan? CompletedScan { get; init; }

    private ItemTree Shown => _replica.Options.Limits.IsHuge(_tree) ? _replica.Durable.ForWholeRead(_tree, _replica.Now()) : _tree;

    /// <summary>False if the heap has no room for so many copies of the key. A huge key is never copied.</summary>
    internal bool FitsMemory(int copies) => _replica.Options.Limits.IsHuge(_tree) || LargeBytes.HasRoomFor(_tree.ByteCount, copies);

    /// <summary>Returns work that computes the digest, and the value if wanted. Its result is this state with both.</summary>
    /// <remarks>Call this at the moment of the snapshot, because it reads the present names of dots. The work may run later.</remarks>
    internal Func<Slicer, Sliced<KeySnapshot>> PrepareScan(bool withValue)
    {
        var scanned = this with { CompletedScan = new KeyScan(Key, _tree, _replica.Table, _replica.Now()) };
        withValue &= !_replica.Options.Limits.IsHuge(_tree);
        return async slicer =>
        {
            await scanned.CompletedScan!.Run(slicer, withValue);
            return scanned;
        };
    }

    /// <summary>Encodes the state as a <see cref="CondensedKey"/>; null if that would be no shorter.</summary>
    internal async Sliced<Record?> TryCondense(Slicer slicer) =>
        await CondensedKey.TryVisibleOf(Shown, _replica.Table, _replica.Now(), slicer) is { } tree
            ? await KeyStates.ForReader(Key, tree, Clock, _replica.Table, slicer)
            : null;

    /// <summary>Encodes the <see cref="State"/> in slices.</summary>
    internal Sliced<Record> Encode(Slicer slicer) => KeyStates.ForReader(Key, Shown, Clock, _replica.Table, slicer);
}
