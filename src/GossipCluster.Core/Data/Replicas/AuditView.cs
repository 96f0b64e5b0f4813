using System.Numerics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The durable state of a replica at one moment, for an audit, while the replica continues to change. Creating it is free; its hash tree is
/// computed from the items in steps.</summary>
/// <remarks>
/// Creating a view copies nothing. Before the replica changes a key for the first time after that, it gives every view the old items of the key,
/// which are an immutable tree. A view reads all other keys from the replica. A view that receives more than <see cref="KeptKeysMax"/> keys is
/// broken: the replica changes faster than the audit reads.
/// <para>
/// The replica also keeps a hash tree that each write updates (<see cref="MerkleTree"/>). If that tree and the tree of a view differ, the items in
/// memory are not those that were written: the memory is corrupted, or there is a bug.
/// </para>
/// </remarks>
public sealed class AuditView
{
    /// <summary>The most keys whose old items a view keeps. An old version of a key takes about 500 bytes, so this is 50 MB.</summary>
    public const int KeptKeysMax = 100_000;

    // For the size of a step, each item of a large key counts as one key, and so do so many of its bytes.
    private const int BytesPerKey = 512;

    private readonly DurableState _state;
    private readonly Dictionary<Key, KeyEntry> _kept = [];
    private readonly UInt128[] _written;
    private readonly Action<Key, ItemTree>? _visit;

    // The slices of large keys that were found and are not read yet.
    private readonly Queue<(Key Key, ItemTree Slice)> _large = new();

    // The state hashes of large keys, so that a comparison need not read them again.
    private readonly Dictionary<Key, UInt128> _hashes = [];

    // The cold keys that were found and are not read yet. A view with a visitor skips them.
    private readonly Queue<KeyEntry> _cold = new();
    private readonly RowsAhead _rows;
    private ulong _position;

    internal AuditView(DurableState state, Action<Key, ItemTree>? visit)
    {
        (_state, _visit, _written, Clock) = (state, visit, state.HashTree.Leaves.ToArray(), state.Clock.ToSet());
        ClockFingerprint = Fingerprint(Clock);
        _rows = new RowsAhead(state.Cold);
    }

    /// <summary>The clock of the state.</summary>
    public DotSet Clock { get; }

    /// <summary>The hash of <see cref="Clock"/>. Equal clocks have equal hashes.</summary>
    public UInt128 ClockFingerprint { get; }

    /// <summary>The hash tree of the items. Complete when <see cref="IsWalked"/> is true.</summary>
    public MerkleTree Tree { get; } = new();

    /// <summary>True if all items have been read.</summary>
    public bool IsWalked => _position == KeyTable.WalkEnd && _large.Count == 0 && _cold.Count == 0;

    /// <summary>True if the view can no longer be used, because the replica replaced its whole state or changed too many keys.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>The number of keys read so far.</summary>
    public long KeysWalked { get; private set; }

    /// <summary>A hash of a clock. Equal clocks have equal hashes.</summary>
    public static UInt128 Fingerprint(DotSet clock)
    {
        ArgumentNullException.ThrowIfNull(clock);
        return System.IO.Hashing.XxHash128.HashToUInt128(clock.ToBytes());
    }

    /// <summary>Reads more items, until the given number of keys is reached, all have been read, or rows must be loaded.</summary>
    /// <param name="keysMax">The number of keys. One table of at most <see cref="KeyTable.BucketKeysMax"/> keys may go beyond it. A large key counts as many.</param>
    /// <returns>The number of keys read.</returns>
    public int Walk(int keysMax)
    {
        var keys = 0;
        while (!IsWalked && keys < keysMax)
        {
            if (_large.TryDequeue(out var large))
            {
                _hashes[large.Key] = unchecked(_hashes.GetValueOrDefault(large.Key) + Read(large.Key, large.Slice));
                keys += large.Slice.Count() + (large.Slice.ByteCount / BytesPerKey);
                continue;
            }

            if (_cold.TryPeek(out var cold))
            {
                if (!TryRead(cold)) break;

                keys += 1 + (_cold.Dequeue().ByteCount / BytesPerKey);
                continue;
            }

            var step = _state.Keys.Walk(_position, out var range, out _position);
            foreach (var entry in step)
            {
                if (!_kept.ContainsKey(entry.Key)) Take(entry);
                keys++;
            }

            foreach (var entry in _kept.Values)
            {
                if (range.Contains(entry.Key)) Take(entry);
            }

            _rows.Plan(_cold);
        }

        return keys;
    }

    /// <summary>The leaves where the items differ from what was written, and the difference of the hashes. Call only when <see cref="IsWalked"/> is true.</summary>
    public IEnumerable<(int Leaf, UInt128 Drift)> Drifts()
    {
        for (var leaf = 0; leaf < _written.Length; leaf++)
        {
            var drift = unchecked(Tree.Leaves[leaf] - _written[leaf]);
            if (drift != 0) yield return (leaf, drift);
        }
    }

    /// <summary>The keys of a leaf with their state hashes, in any order. The hashes come from the items, not from the hash tree.</summary>
    public IEnumerable<(Key Key, UInt128 Hash)> KeysOf(int leaf) =>
        _state.Keys.Of(new HashRange((uint)leaf, BitOperations.Log2(MerkleTree.LeafCount))).Where(entry => !_kept.ContainsKey(entry.Key))
            .Concat(_kept.Values.Where(entry => !entry.IsEmpty && MerkleTree.LeafOf(entry.Key.Hash) == leaf))
            .Select(entry => (entry.Key, HashOf(entry.Key, entry.Value)));

    /// <summary>The state hash of a key; 0 if the key does not exist.</summary>
    public UInt128 HashOf(Key key) => HashOf(key, TreeOf(key));

    /// <summary>The state of a key, to repair other replicas with.</summary>
    internal Sliced<Record> StateOf(Key key, Slicer slicer) => KeyStates.ForReader(key, TreeOf(key), Clock, _state.Table, slicer);

    /// <summary>True if a message or the heap cannot hold the state of a key. An audit then only reports a difference.</summary>
    internal bool IsHuge(Key key) =>
        _state.Options.Limits.IsHuge(TreeOf(key)) || !LargeBytes.HasRoomFor(TreeOf(key).ByteCount, KeySnapshot.CopiesOfState);

    /// <summary>Keeps the items of a key that is about to change.</summary>
    internal void Keep(KeyEntry entry)
    {
        if (IsBroken || !_kept.TryAdd(entry.Key, entry) || _kept.Count <= KeptKeysMax) return;
        Break();
    }

    internal void Break()
    {
        IsBroken = true;
        _kept.Clear();
    }

    /// <summary>Follows a correction of a leaf in the replica's tree, so that later differences are computed from the corrected hash.</summary>
    internal void Correct(int leaf, UInt128 drift) => _written[leaf] = unchecked(_written[leaf] + drift);

    /// <summary>A key becomes cold, and leaves the replica's tree. Unless the view has it already, it will find a stub.</summary>
    internal void NoteCooled(Key key, UInt128 difference)
    {
        if (!_kept.ContainsKey(key) && KeyTable.PositionOf(key) >= _position) Correct(MerkleTree.LeafOf(key.Hash), difference);
    }

    private ItemTree TreeOf(Key key) => _kept.TryGetValue(key, out var kept) ? kept.Value : _state.TreeOf(key);

    /// <summary>False while the row is on its way. A row that cannot be read breaks the view.</summary>
    private bool TryRead(KeyEntry cold)
    {
        if (!_rows.Has(cold) && !_rows.IsLoading) _rows.Begin(cold);
        if (!_rows.Has(cold)) return false;
        if (_rows.Take(cold) is not { } items)
        {
            Break();
            return false;
        }

        // The replica's tree has no cold keys.
        Correct(MerkleTree.LeafOf(cold.Key.Hash), Read(cold.Key, items));
        return true;
    }

    private UInt128 HashOf(Key key, ItemTree tree) =>
        IsWalked && _hashes.TryGetValue(key, out var hash) ? hash : StateHash.Of(key, tree, _state.Table);

    private void Take(KeyEntry entry)
    {
        if (entry.IsEmpty) return;
        KeysWalked++;
        if (entry.IsCold)
        {
            if (_visit is null) _cold.Enqueue(entry);
            return;
        }

        var (key, tree) = entry;
        if (tree.ByteCount < _state.Options.LargeKeyBytes) Read(key, tree);
        else foreach (var slice in tree.Slices(_state.Options.SliceBytes)) _large.Enqueue((key, slice));
    }

    /// <summary>Reads some or all items of a key, and returns their hash.</summary>
    private UInt128 Read(Key key, ItemTree items)
    {
        _visit?.Invoke(key, items);
        var hash = StateHash.Of(key, items, _state.Table);
        Tree.Add(key.Hash, hash);
        return hash;
    }
}
