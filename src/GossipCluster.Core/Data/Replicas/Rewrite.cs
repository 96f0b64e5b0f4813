using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>
/// The keys of a replica after a record that may change all of them: an id compaction, or the end of a full transfer. Built in slices beside the current
/// keys, which the replica continues to read, and put in their place in one step.
/// </summary>
/// <param name="names">What the id compactions of the record change.</param>
/// <param name="edited">Called for each key that changes, with its new items and the edits.</param>
internal sealed class Rewrite(NewNames names, Action<Key, ItemTree, ReadOnlySpan<ItemEdit>> edited)
{
    private readonly RenamingStep[] _renamings = [.. names.Steps.Where(step => step.MayChangeItems)];
    private readonly DotSet.Builder _seen = names.Clock.ToBuilder();
    private readonly ItemTreeEditor _editor = new();
    private readonly List<ItemEdit> _edits = [];
    private readonly List<ItemEdit> _theirs = [];

    public NewNames Names => names;

    /// <summary>The keys of a full transfer, and the sender's clock with the new names; null for an id compaction.</summary>
    public (Dictionary<Key, ItemEdit[]> Keys, DotSet Clock)? Transfer { get; init; }

    /// <summary>All keys after the rewrite. Use this table only if <see cref="Changed"/> is not empty.</summary>
    public KeyTable Keys { get; } = new();

    /// <summary>The memory that <see cref="Keys"/> take.</summary>
    public long Bytes { get; private set; }

    public List<Key> Changed { get; } = [];

    /// <summary>What must be added to the leaves of the replica's hash tree.</summary>
    public MerkleTree Difference => field ??= new MerkleTree();

    /// <summary>True if the transfer has an item whose dot is not in its clock. It must then be refused: rule 2 (clock = effect).</summary>
    public bool HasUnknownDots { get; private set; }

    /// <summary>Renames the items of every key. Then joins every key with the transfer, including those that the sender does not have: rule 4 (key state).</summary>
    public IEnumerable<Pause> Build(KeyTable current, Slicer slicer)
    {
        if (Transfer is null && _renamings.Length == 0) yield break;
        foreach (var (key, tree) in current.Freeze().SelectMany(part => part.ToArray()))
        {
            if (slicer.IsFullAfter(Add(key, tree, Transfer?.Keys.GetValueOrDefault(key)))) yield return default;
        }

        foreach (var (key, items) in Transfer?.Keys ?? [])
        {
            if (slicer.IsFullAfter(current.ContainsKey(key) ? Slicer.KeyBytes : Add(key, ItemTree.Empty, items))) yield return default;
        }
    }

    /// <summary>Returns how many bytes were visited.</summary>
    private long Add(Key key, ItemTree before, ItemEdit[]? theirs)
    {
        var tree = before;
        foreach (var renaming in before.IsEmpty ? [] : _renamings)
        {
            renaming.AddEdits(tree, names.Table, _edits);
            tree = Edit(key, tree);
        }

        if (Transfer is { Clock: var clock })
        {
            KeyStates.AddEdits(tree, _seen, WithNewNames(theirs, clock), clock, names.Table, _edits);
            tree = Edit(key, tree);
        }

        if (!tree.IsSameAs(before)) Changed.Add(key);
        if (!tree.IsEmpty)
        {
            Keys.Set(key, tree, out _);
            Bytes += KeyTable.BytesOf(key, tree);
        }

        return (2 * Slicer.KeyBytes) + tree.ByteCount + ((long)_renamings.Length * before.ByteCount);
    }

    private ReadOnlySpan<ItemEdit> WithNewNames(ReadOnlySpan<ItemEdit> items, DotSet clock)
    {
        _theirs.Clear();
        foreach (ref readonly var item in items)
        {
            var (slot, counter) = (item.Slot, item.Counter);
            names.Table.Resolve(ref slot, ref counter);
            HasUnknownDots |= !clock.Contains(names.Table[slot], counter);
            _theirs.Add(ItemEdit.Add(item.Path, slot, counter, item.Payload));
        }

        return CollectionsMarshal.AsSpan(_theirs);
    }

    private ItemTree Edit(Key key, ItemTree tree)
    {
        if (_edits.Count == 0) return tree;
        var edits = ItemEdit.Sorted(_edits);
        tree = _editor.Apply(tree, edits);
        Difference.Add(key.Hash, StateHash.OfEdits(key, edits, names.Table));
        edited(key, tree, edits);
        _edits.Clear();
        return tree;
    }
}
