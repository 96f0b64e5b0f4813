using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>
/// The keys of a replica after a record that may change all of them: an id compaction, or the end of a full transfer. Built in slices beside the current
/// keys, which the replica continues to read, and put in their place in one step.
/// </summary>
/// <param name="names">What the id compactions of the record change.</param>
/// <param name="queues">Receives the edits of each key.</param>
internal sealed class Rewrite(NewNames names, CleanupQueues queues)
{
    private readonly RenamingStep[] _renamings = [.. names.Steps.Where(step => step.MayChangeItems)];
    private readonly DotSet.Builder _seen = names.Clock.ToBuilder();

    // Flat keys, because a list of them would take more memory than the packed table.
    private readonly WireWriter _changed = new();
    private Key _key;

    public NewNames Names => names;

    /// <summary>The keys of a full transfer, and the sender's clock with the new names; null for an id compaction.</summary>
    public (KeyTable Keys, DotSet Clock)? Transfer { get; init; }

    /// <summary>All keys after the rewrite. Use this table only if it <see cref="HasChanges"/>.</summary>
    public KeyTable Keys { get; } = new();

    public bool HasChanges => _changed.Length > 0;

    /// <summary>The keys whose items have changed.</summary>
    public IEnumerable<Key> Changed
    {
        get
        {
            var flat = _changed.ToArray();
            for (var offset = 0; offset < flat.Length;) yield return Key.OfFlat(ItemView.ReadPrefixed(flat, ref offset).Span);
        }
    }

    /// <summary>What must be added to the leaves of the replica's hash tree.</summary>
    public MerkleTree Difference => field ??= new MerkleTree();

    /// <summary>True if the transfer has an item whose dot is not in its clock. It must then be refused: rule 2 (clock = effect).</summary>
    public bool HasUnknownDots { get; private set; }

    /// <summary>Renames the items of every key. Then joins every key with the transfer, including those that the sender does not have: rule 4 (key state).</summary>
    public async Sliced Build(KeyTable current, Slicer slicer)
    {
        if (Transfer is null && _renamings.Length == 0) return;
        var editor = new KeyEditor(Edited);
        foreach (var (key, tree) in current.Freeze().SelectMany(part => part))
        {
            Keys.Expiring.Add(key, current.EndOf(key));
            await Add(key, editor.Start(tree, slicer), Transfer?.Keys[key] ?? default);
        }

        foreach (var (key, sent) in Transfer?.Keys ?? Enumerable.Empty<KeyValuePair<Key, ItemTree>>())
        {
            if (!current[key].IsEmpty) await slicer.Visit(Slicer.LookupBytes);
            else await Add(key, editor.Start(ItemTree.Empty, slicer), sent);
        }

        Keys.EndLoad();
    }

    private async Sliced Add(Key key, KeyEditor editor, ItemTree sent)
    {
        _key = key;
        var before = editor.Apply();
        foreach (var renaming in before.IsEmpty ? [] : _renamings) await renaming.Rename(editor, names.Table);
        if (Transfer is var (_, clock) && !await KeyStates.Join(editor, _seen, sent, clock, names.Table)) HasUnknownDots = true;
        var tree = editor.Apply();
        if (!tree.IsSameAs(before)) _changed.WritePrefixed(key.Flat);
        Keys.Load(key, tree);
        await editor.Visit(2 * Slicer.LookupBytes);
    }

    private void Edited(ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        Difference.Add(_key.Hash, StateHash.OfEdits(_key, edits, names.Table));
        queues.NoteEdits(Keys, _key, tree, edits);
    }
}
