using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>The removes of one write. They supersede what the client has observed at the place of the cursor.</summary>
/// <remarks>
/// <c>observed</c> is the clock in the client's context, or null to remove what this replica has. <c>unseen</c> is the part of it that this
/// replica lacks. If that arrives later, it stays removed (docs/design.md#0035).
/// </remarks>
internal sealed class RemoveStaging(
    KeyCursor cursor, ItemWriter writer, IdStaging ids, ExpiryStaging expiry, ResetStaging resets, DeltaBuilder delta,
    DotSet? observed, DotSet unseen, Slicer slicer)
{
    // The items with ids that the client has not observed, and the ids that it has.
    private readonly List<ItemEdit> _unobserved = [];
    private readonly HashSet<UInt128> _observedIds = [];

    // The key without the removed fields.
    private KeyEditor? _remaining;

    /// <summary>Null unless the data type has notes of its own.</summary>
    public IRemoveNotes? OwnNotes { get; init; }

    /// <inheritdoc cref="ResetStaging.Refusal"/>
    public OperationError? Refusal => resets.Refusal;

    /// <inheritdoc cref="ResetStaging.HasReset"/>
    public bool HasReset => resets.HasReset;

    /// <summary>Supersedes the observed items, and notes their writes, which may still be applied elsewhere.</summary>
    /// <param name="isBelow">True to include everything below this place.</param>
    /// <returns>False if the client sent no context and there is nothing to remove.</returns>
    public async Sliced<bool> Remove(bool isBelow)
    {
        _observedIds.Clear();
        _unobserved.Clear();
        var fields = isBelow && !cursor.Path.IsEmpty ? _remaining ??= new KeyEditor().Start(cursor.Tree, slicer) : null;
        var isWhole = true;
        foreach (var slice in cursor.Tree.Slices(isBelow ? slicer.SliceBytes : int.MaxValue, cursor.Path))
        {
            var bytes = Slicer.LookupBytes;
            foreach (ref readonly var item in isBelow ? slice.Below(cursor.Path) : slice.At(cursor.Path))
            {
                // A busy key has many own notes, which come after its value.
                if (OwnNotes is not null && !ItemPath.IsOfValue(item.Path)) break;
                isWhole &= SupersedeIfObserved(item, fields);
                bytes += item.ByteCount;
            }

            await Visit(bytes);
        }

        foreach (var item in _unobserved)
        {
            await Visit(Slicer.LookupBytes);
            isWhole &= SupersedeIfRepeated(item, fields);
        }

        if (cursor.Path.IsEmpty && isWhole && delta.HasGroup) expiry.Supersede(observed);
        var count = isBelow ? await delta.EndGroup(cursor.Path.ToArray(), isBelow, slicer) : delta.EndGroup(cursor.Path, isBelow);
        if (count > 0) await ids.NoteRemoved(isBelow, slicer);
        ids.ForgetKept();
        OwnNotes?.End();
        NoteUnseen(isBelow);
        await resets.End(isBelow, fields, slicer);
        return count > 0 || observed is not null;
    }

    /// <summary>Hides the removed fields from the updates of the same write.</summary>
    public void HideFields() => cursor.Tree = _remaining!.Apply();

    private Slicer.Pause Visit(int bytes) => _remaining?.Visit(bytes) ?? slicer.Visit(bytes);

    /// <summary>Returns false if the item stays for certain, because the client has not observed it and it has no id.</summary>
    private bool SupersedeIfObserved(in ItemView item, KeyEditor? fields)
    {
        if (!ItemPath.IsOfValue(item.Path) || (cursor.IsRemoved(item) && !TakesHidden(item))) return true;
        if (OwnNotes?.Spares(item) == true) return true;
        var id = WriteId.Of(item.Path, item.Payload);
        var isObserved = observed?.Contains(cursor.WriterOf(item), item.Counter) != false;
        if (ResetStaging.Concerns(item)) isObserved = resets.Take(item, isObserved);
        if (!isObserved)
        {
            if (!id.IsEmpty) _unobserved.Add(ItemEdit.Drop(item));
            return !id.IsEmpty;
        }

        if (!id.IsEmpty && observed is not null) _observedIds.Add(WriteId.NumberOf(id));
        if (OwnNotes?.TryTake(item) != true) ids.Keep(id);
        if (ItemPath.IsNote(item.Path, item.Payload)) return true;
        writer.Supersede(item);
        fields?.Add(ItemEdit.Drop(item));
        return true;
    }

    /// <summary>A client that has seen an expired item removes it, too: the key may have been renewed elsewhere.</summary>
    private bool TakesHidden(in ItemView item) =>
        (observed is not null && cursor.HasExpired(item)) || OwnNotes?.TakesHidden(item) == true;

    /// <summary>What an observed write has added on another node counts as observed too. Returns false if the item stays.</summary>
    private bool SupersedeIfRepeated(in ItemEdit item, KeyEditor? fields)
    {
        if (ItemPath.IsNote(item.Path.Span, item.Content)) return true;
        if (!_observedIds.Contains(WriteId.NumberOf(WriteId.Of(item.Path.Span, item.Content)))) return false;
        delta.Supersede(item.Slot, item.Counter);
        fields?.Add(item);
        return true;
    }

    private void NoteUnseen(bool isBelow)
    {
        if (unseen.IsEmpty || cursor.Notes?.HasUnseen(cursor.Path.IsEmpty ? [] : cursor.Path[1..], unseen) == true) return;
        writer.Payload.WriteByte(isBelow ? (byte)1 : (byte)0);
        unseen.Write(writer.Payload);
        writer.AddNote(ItemPath.Unseen);
    }
}
