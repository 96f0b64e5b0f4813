using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>The removes of one write. They supersede what the client has observed at the place of the cursor.</summary>
/// <remarks>
/// <c>observed</c> is the clock in the client's context, or null to remove what this replica has. <c>unseen</c> is the part of it that this
/// replica lacks. If that arrives later, it stays removed (docs/design.md#retries).
/// <para>
/// The remove leaves a note with the unseen dots, which takes up to a few hundred bytes. A primary later asks every member for its clock.
/// Once it has all these changes, nothing more can arrive that the note must hide, so it deletes the note.
/// </para>
/// </remarks>
public sealed class RemoveStaging
{
    // The items with ids that the client has not observed, and the ids that it has.
    private readonly List<ItemEdit> _unobserved = [];
    private readonly HashSet<UInt128> _observedIds = [];

    // The key without the removed fields.
    private KeyEditor? _remaining;
    private readonly KeyCursor _cursor;
    private readonly ItemWriter _writer;
    private readonly IdStaging _ids;
    private readonly ExpiryStaging _expiry;
    private readonly ResetStaging _resets;
    private readonly DeltaBuilder _delta;
    private readonly DotSet? _observed;
    private readonly DotSet _unseen;
    private readonly Slicer _slicer;

    internal RemoveStaging(
        KeyCursor cursor, ItemWriter writer, IdStaging ids, ExpiryStaging expiry, ResetStaging resets, DeltaBuilder delta,
        DotSet? observed, DotSet unseen, Slicer slicer)
    {
        _cursor = cursor;
        _writer = writer;
        _ids = ids;
        _expiry = expiry;
        _resets = resets;
        _delta = delta;
        _observed = observed;
        _unseen = unseen;
        _slicer = slicer;
    }

    /// <summary>Null unless the data type has notes of its own.</summary>
    public IRemoveNotes? OwnNotes { get; init; }

    /// <inheritdoc cref="ResetStaging.Refusal"/>
    internal OperationError? Refusal => _resets.Refusal;

    /// <inheritdoc cref="ResetStaging.HasReset"/>
    internal bool HasReset => _resets.HasReset;

    /// <summary>Supersedes the observed items, and notes their writes, which may still be applied elsewhere.</summary>
    /// <param name="isBelow">True to include everything below this place.</param>
    /// <returns>False if the client sent no context and there is nothing to remove.</returns>
    public async Sliced<bool> Remove(bool isBelow)
    {
        _observedIds.Clear();
        _unobserved.Clear();
        var fields = isBelow && !_cursor.Path.IsEmpty ? _remaining ??= new KeyEditor().Start(_cursor.Tree, _slicer) : null;
        var isWhole = true;
        foreach (var slice in _cursor.Tree.Slices(isBelow ? _slicer.SliceBytes : int.MaxValue, _cursor.Path))
        {
            var bytes = Slicer.LookupBytes;
            foreach (ref readonly var item in isBelow ? slice.Below(_cursor.Path) : slice.At(_cursor.Path))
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

        if (_cursor.Path.IsEmpty && isWhole && _delta.HasGroup) _expiry.Supersede(_observed);
        var count = isBelow ? await _delta.EndGroup(_cursor.Path.ToArray(), isBelow, _slicer) : _delta.EndGroup(_cursor.Path, isBelow);
        if (count > 0) await _ids.NoteRemoved(isBelow, _slicer);
        _ids.ForgetKept();
        OwnNotes?.End();
        NoteUnseen(isBelow);
        await _resets.End(isBelow, fields, _slicer);
        return count > 0 || _observed is not null;
    }

    /// <summary>Hides the removed fields from the updates of the same write.</summary>
    public void HideFields() => _cursor.Tree = _remaining!.Apply();

    private Slicer.Pause Visit(int bytes) => _remaining?.Visit(bytes) ?? _slicer.Visit(bytes);

    /// <summary>Returns false if the item stays for certain, because the client has not observed it and it has no id.</summary>
    private bool SupersedeIfObserved(in ItemView item, KeyEditor? fields)
    {
        if (!ItemPath.IsOfValue(item.Path) || (_cursor.IsRemoved(item) && !TakesHidden(item))) return true;
        if (OwnNotes?.Spares(item) == true) return true;
        var id = WriteId.Of(item.Path, item.Payload);
        var isObserved = _observed?.Contains(_cursor.WriterOf(item), item.Counter) != false;
        if (ResetStaging.Concerns(item)) isObserved = _resets.Take(item, isObserved);
        if (!isObserved)
        {
            if (!id.IsEmpty) _unobserved.Add(ItemEdit.Drop(item));
            return !id.IsEmpty;
        }

        if (!id.IsEmpty && _observed is not null) _observedIds.Add(WriteId.NumberOf(id));
        if (OwnNotes?.TryTake(item) != true) _ids.Keep(id);
        if (ItemPath.IsNote(item.Path, item.Payload)) return true;
        _writer.Supersede(item);
        fields?.Add(ItemEdit.Drop(item));
        return true;
    }

    /// <summary>A client that has seen an expired item removes it, too: the key may have been renewed elsewhere.</summary>
    private bool TakesHidden(in ItemView item) =>
        (_observed is not null && _cursor.HasExpired(item)) || OwnNotes?.TakesHidden(item) == true;

    /// <summary>What an observed write has added on another node counts as observed too. Returns false if the item stays.</summary>
    private bool SupersedeIfRepeated(in ItemEdit item, KeyEditor? fields)
    {
        if (ItemPath.IsNote(item.Path.Span, item.Content)) return true;
        if (!_observedIds.Contains(WriteId.NumberOf(WriteId.Of(item.Path.Span, item.Content)))) return false;
        _delta.Supersede(item.Slot, item.Counter);
        fields?.Add(item);
        return true;
    }

    private void NoteUnseen(bool isBelow)
    {
        if (_unseen.IsEmpty || _cursor.Notes?.HasUnseen(_cursor.Path.IsEmpty ? [] : _cursor.Path[1..], _unseen) == true) return;
        _writer.Payload.WriteByte(isBelow ? (byte)1 : (byte)0);
        _unseen.Write(_writer.Payload);
        _writer.AddNote(ItemPath.Unseen);
    }
}
