using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Replaces each <see cref="IdRun"/> of a key by one increment with its total, for a node that only wants the value.</summary>
/// <remarks>The result has the same value, but is no state of a replica. It must not be joined or stored.</remarks>
internal sealed class CondensedKey : KeyWalk
{
    // A key with more own notes and receipts is condensed even if it has no run.
    private const int IdBytesMax = 16 << 10;

    // Null in the first pass, which only looks for a run.
    private readonly KeyEditor? _editor;
    private bool _hasRun;

    private CondensedKey(ItemTree tree, ReplicaTable table, KeyNotes? notes, KeyEditor? editor)
        : base(tree, table, notes) => _editor = editor;

    /// <summary>The items that count now, as few as possible.</summary>
    public static async Sliced<ItemTree> VisibleOf(ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        if (!MayHaveRun(tree)) return await KeyScan.VisibleOf(tree, table, now, slicer);
        var names = new ReplicaTable(table);
        return await TryVisibleOf(tree, names, now, slicer) ?? await KeyScan.VisibleOf(tree, names, now, slicer);
    }

    /// <summary>The same, but null if the key has neither a run nor many <see cref="OwnNotes"/>.</summary>
    public static async Sliced<ItemTree?> TryVisibleOf(ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        if (!MayHaveRun(tree)) return null;

        // An id compaction during a pause would rename the dots in notes, but not those in this tree.
        var names = new ReplicaTable(table);
        var notes = KeyNotes.Of(tree, names, now);
        var search = new CondensedKey(tree, names, notes, editor: null);
        await search.Run(slicer);
        var hasOwnNotes = ItemLayout.Of(tree.Type).HasOwnNotes;
        if (!search._hasRun && !(hasOwnNotes && OwnNotes.BytesIn(tree, tree.RootByte) > IdBytesMax)) return null;

        var editor = new KeyEditor().Start(ItemTree.Empty, slicer);
        await new CondensedKey(tree, names, notes, editor).Run(slicer);
        if (hasOwnNotes) AddExpiry(tree, editor);
        return await KeyScan.VisibleOf(editor.Apply(), names, now, slicer);
    }

    private protected override Slicer.Pause Visit(Slicer slicer, long bytes) => _editor?.Visit(bytes) ?? slicer.Visit(bytes);

    /// <summary>The own notes of a type, and what follows them, are not visited.</summary>
    protected override bool EndsAt(ReadOnlySpan<byte> path) =>
        ItemLayout.OfKey(path).HasOwnNotes && path is [_, ItemPath.Removed, >= ItemPath.Write, ..] or [_, > ItemPath.Removed, ..];

    protected override void Take(in ItemView item)
    {
        if (_editor is null || (Notes?.OfType is { } own && own.Govern(item.Path) && own.IsRemoved(item))) return;
        _editor.Add(ItemEdit.Add(item));
    }

    protected override bool TryTake(IdRun run)
    {
        if (run.Sum.Total < long.MinValue || run.Sum.Total > long.MaxValue) return false;
        _hasRun = true;

        var first = run.First;
        var payload = new WireWriter(Lifespan.ByteCount + 10);
        if (first.HasLifespan) first.Lifespan.Write(payload);
        payload.WriteSigned((long)run.Sum.Total);
        _editor?.Add(ItemEdit.Add(first.PathMemory, first.Slot, first.Counter, payload.ToArray()));
        return true;
    }

    private static void AddExpiry(ItemTree tree, KeyEditor editor)
    {
        foreach (ref readonly var record in tree.From([tree.RootByte, ItemPath.Life])) editor.Add(ItemEdit.Add(record));
    }

    private static bool MayHaveRun(ItemTree tree) => tree.Root is ItemTree.Branch && TypeDefinition.Of(tree.Type).Policy.HasIncrements;
}
