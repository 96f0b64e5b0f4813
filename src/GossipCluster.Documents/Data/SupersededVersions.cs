using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>Handles the owners and notes of the versions that a write supersedes.</summary>
/// <remarks>
/// An edit supersedes a member of a creation. If the edit disappeared while that creation stayed, the object would lack the member. So each
/// edit names its <i>owners</i>: the creations of its object, and the owners of the versions that it replaces. A write that removes or
/// replaces an object also supersedes the owners of the edits inside it, even those that have not arrived.
/// <para>
/// That is needed because a delta can arrive without its past. Suppose that A and B each create a document, and B edits a member of both
/// creations. A receives only the edit, and deletes the document. Without owners, B's creation would remain without that member. Refusing
/// deltas without their past would stop fallbacks from storing edits, and would not help against retries or expiry.
/// </para>
/// <para>
/// For the same reason, a version does not expire before its owners. And a replica that has an edit without its owner refuses a patch or
/// default that would create the object, so that another primary coordinates it. Owners cost an edited member about 20 bytes and the name
/// of a node.
/// </para>
/// </remarks>
internal sealed class SupersededVersions(OperationStager stager, DeltaBuilder delta, DotSet.Builder stagedClock) : IRemoveNotes
{
    // Beyond this number, a version no longer names creations that this replica knows to be gone.
    private const int OwnersMax = 4;

    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly List<Creation> _inherited = [];
    private readonly HashSet<Creation> _removed = [];
    private HashSet<UInt128>? _ids;
    private RemovedElements? _elements;
    private UInt128 _lastNoted;

    /// <summary>The creations that the last remove knew only from their edits. The replica lacks a part of the past.</summary>
    public List<Creation> Unseen { get; } = [];

    /// <summary>When the newest superseded write began, in milliseconds since 1970 UTC.</summary>
    public long NewestMadeAt { get; private set; }

    /// <summary>True once the write has superseded an item inside a text, or a text with its last element.</summary>
    public bool HasTakenFromText { get; private set; }

    /// <summary>A delete is at the empty path.</summary>
    private byte[] Place => _cursor.Path.IsEmpty ? [_cursor.Root] : _cursor.Path.ToArray();

    /// <summary>True for a hidden marker whose members count, because another attempt of its write does.</summary>
    /// <remarks>It must be superseded with these members. It may still count on another replica.</remarks>
    public bool TakesHidden(in ItemView item)
    {
        if (!DocumentPath.IsVersion(item.Path) || new DocumentItem(item.Payload) is not { IsMarker: true } marker) return false;
        foreach (ref readonly var other in _cursor.Tree.At(item.Path))
        {
            if (new DocumentItem(other.Payload).Stamp == marker.Stamp && !_cursor.IsRemoved(other)) return true;
        }

        return false;
    }

    /// <summary>The sweep deletes the mark of an element, once no attempt of its write can show it.</summary>
    public bool Spares(in ItemView item) => RemovedElements.IsMark(item.Path);

    /// <summary>Takes a version or an owner item at or below the cursor.</summary>
    public bool TryTake(in ItemView item)
    {
        HasTakenFromText |= !DocumentPath.HolderOf(item.Path).IsEmpty;
        if (!DocumentPath.MayHaveOwners(item.Path)) return false;

        var version = new DocumentItem(item.Payload);
        var madeAt = version.Id.IsEmpty ? version.Timestamp / TimeSpan.TicksPerMillisecond : WriteId.MadeAtOf(version.Id);
        NewestMadeAt = Math.Max(NewestMadeAt, madeAt);
        if (!version.Id.IsEmpty && !stager.Settled.IsSettled(version.Id))
        {
            _ids ??= [];
            _ids.Add(WriteId.NumberOf(version.Id));
        }

        var ownersStay = DocumentPath.PlaceOfOwners(item.Path).Length < _cursor.Path.Length;
        foreach (var owner in version.Owners)
        {
            if (ownersStay) _inherited.Add(owner);
            else _removed.Add(owner);
        }

        if (!ownersStay && DocumentPath.HolderOf(item.Path) is { IsEmpty: false } holder)
        {
            _elements ??= new RemovedElements(stager);
            _elements.Take(item, holder);
        }

        return true;
    }

    /// <summary>Supersedes one version or append at the cursor. The items of its write below that place still count.</summary>
    public void TakeOnly(in ItemEdit item, byte node)
    {
        HasTakenFromText = true;
        delta.Supersede(item.Slot, item.Counter);
        delta.EndGroup(item.Path.Span, isBelow: false);

        var content = new DocumentItem(item.Content);
        Inherit(content);
        if (content.Id.IsEmpty || stager.Settled.IsSettled(content.Id)) return;

        AddNote(DocumentNotes.SupersededPath([.. Place, node], content.Id), WriteId.NumberOf(content.Id));
    }

    /// <summary>Adds the owners of an item to the next <see cref="OwnersOfSuccessor"/>.</summary>
    public void Inherit(in DocumentItem item)
    {
        foreach (var owner in item.Owners) _inherited.Add(owner);
    }

    /// <summary>A replica that lacks the past may also lack the receipt of a first attempt.</summary>
    public bool MayUndoLaterWrites()
    {
        if (stager.Ids.Id is not { } id || (stager.Context.MayRemove && Unseen.Count == 0)) return false;

        var stamp = DocumentItem.StampOf(id.AsNumber);
        return NewestMadeAt > id.MadeAt || Unseen.Exists(creation => creation.Stamp == stamp);
    }

    /// <summary>Supersedes the objects that have lost an edited member, and notes the writes that may be repeated elsewhere.</summary>
    public void End()
    {
        Unseen.Clear();
        if (_removed.Count > 0 && DocumentRules.In(stager.Settled.Features).SupersedesOwners) SupersedeOwners(_removed);
        if (_ids is not null) NoteSuperseded(_ids);
        if (DocumentRules.In(stager.Settled.Features).MarksRemovedElements) _elements?.Write();
        _removed.Clear();
        _ids = null;
    }

    /// <summary>The owners of a new version: the creations of its object, and the owners of the versions that it replaces.</summary>
    public IReadOnlyList<Creation> OwnersOfSuccessor(IReadOnlyList<Creation> parents)
    {
        var owners = parents;
        foreach (var owner in _inherited)
        {
            if (owners.Contains(owner) || owners.Any(known => known.IsSameAs(owner, _cursor.Table))) continue;
            if (owners.Count < OwnersMax || !HasSeen(owner)) owners = [.. owners, owner];
        }

        _inherited.Clear();
        return owners;
    }

    /// <summary>The member or document has no successor. No repeated write that was noted so far may bring it back.</summary>
    public void NoteRemoval()
    {
        _inherited.Clear();
        var last = UInt128.Max(_lastNoted, DocumentNotes.LastSuperseded(_cursor.Tree, _cursor.Root));
        if (last == 0) return;

        var path = DocumentNotes.RemovalPath(Place);
        foreach (ref readonly var earlier in _cursor.Tree.At(path))
        {
            if (ResetNote.Is(earlier.Path, earlier.Payload)) continue;
            last = UInt128.Max(last, WriteId.NumberOf(earlier.Payload[1..]));
            stager.Writer.Delete(earlier);
        }

        AddNote(path, last);
    }

    private void SupersedeOwners(HashSet<Creation> owners)
    {
        var dots = new DotSet.Builder();
        foreach (var owner in owners)
        {
            dots.Add(owner.Dots);
            if (!HasSeen(owner)) Unseen.Add(owner);
        }

        delta.SupersedeBelow(_cursor.Path, _cursor.Table.Resolve(dots.ToSet()));
    }

    private void NoteSuperseded(HashSet<UInt128> ids)
    {
        Span<byte> id = stackalloc byte[WriteId.ByteCount];
        foreach (var number in ids)
        {
            WriteId.CopyTo(id, number);
            AddNote(DocumentNotes.SupersededPath(Place, id), number);
            _lastNoted = UInt128.Max(_lastNoted, number);
        }
    }

    private void AddNote(byte[] path, UInt128 id)
    {
        IdStaging.WriteRemoved(stager.Writer.Payload, isBelow: false, [id]);
        stager.Writer.AddAt(path);
    }

    private bool HasSeen(Creation creation) => stagedClock.Dominates(_cursor.Table.Resolve(creation.Dots));
}
