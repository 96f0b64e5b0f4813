using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>Says which versions of a document do not count. It never takes a member from an object that counts.</summary>
/// <remarks>
/// A second attempt of a write, and an edit that expires early, have superseded the version that was there. If they were simply hidden,
/// the object would lack that member (see <see cref="SupersededVersions"/>).
/// <code>
/// 05 04 id place    what this write did at and below the place was superseded
/// 05 04 id place n  only its version (01) or its append (02) was superseded
/// 05 place 01       a client removed the member; the payload has the greatest id that was noted until then
/// </code>
/// Each superseded write has a path of its own, so that a busy member with many notes is still read in O(log n).
/// <para>
/// A receipt stops a retry on each replica that has the first attempt, and so does a note about that write. A replica that knows that it
/// lacks the past also refuses a retry that would replace a newer write. Elsewhere the retry is applied, and the note hides it later. Each
/// receipt and note takes about 45 bytes until its write is settled. If they fill a quarter of the largest key size, further writes drop
/// their ids.
/// </para>
/// </remarks>
internal sealed class DocumentNotes(ItemTree tree, byte root, KeyNotes notes) : OwnNotes
{
    private readonly bool _hasSuperseded = tree.Below([root, ItemPath.Removed, ItemPath.Write]).MoveNext();

    // Whether a marker counts depends on all markers above it.
    private Dictionary<(int Slot, long Counter, Cause Cause), bool>? _hiddenMarkers;

    private Dictionary<ReadOnlyMemory<byte>, LiveTexts>? _liveTexts;

    private enum Cause
    {
        Removal,
        Expiry,
    }

    private RivalNotes InRivals => field ??= new RivalNotes(tree, root, notes);

    private UndoneAttempts Undone => field ??= new UndoneAttempts(tree);

    public static byte[] SupersededPath(ReadOnlySpan<byte> place, ReadOnlySpan<byte> id) =>
        [place[0], ItemPath.Removed, ItemPath.Write, .. id, .. place[1..]];

    public static byte[] RemovalPath(ReadOnlySpan<byte> place) => [place[0], ItemPath.Removed, .. place[1..], ItemPath.Value];

    /// <summary>True if another write has superseded something that this one did.</summary>
    public static bool Names(ItemTree tree, byte root, WriteId id)
    {
        Span<byte> bytes = stackalloc byte[WriteId.ByteCount];
        id.CopyTo(bytes);
        return tree.Below(SupersededPath([root], bytes)).MoveNext();
    }

    /// <summary>The greatest id of a write that is noted as superseded; 0 if there is none.</summary>
    public static UInt128 LastSuperseded(ItemTree tree, byte root) =>
        tree.PathBefore([root, ItemPath.Removed, ItemPath.Write + 1])
            is [_, ItemPath.Removed, ItemPath.Write, .. { Length: >= WriteId.ByteCount } id]
            ? WriteId.NumberOf(id)
            : 0;

    public override bool Govern(ReadOnlySpan<byte> path) =>
        DocumentPath.IsVersion(path) || DocumentPath.IsAppend(path) || DocumentPath.IsIncrementInText(path);

    /// <summary>True if another attempt of the same write counts instead or was superseded, and no object needs this item.</summary>
    public override bool IsRemoved(in ItemView item)
    {
        if (IsUndone(item)) return true;
        if (DocumentPath.IsAppend(item.Path)) return IsAppendRemoved(item);
        if (DocumentPath.IsIncrementInText(item.Path)) return IsIncrementRemoved(item);
        if (!IsSuperseded(item)) return false;
        if (IsMemberRemoved(item)) return true;

        // Without any version, the original value in the text would show again.
        if (DocumentPath.HolderOf(item.Path) is { IsEmpty: false } holder)
            return IsParentSuperseded(item, holder) || HasSuccessor(item, stamp: null);

        var parent = DocumentPath.ParentOf(item.Path);
        if (parent.IsEmpty) return HasSuccessor(item, stamp: null);
        foreach (ref readonly var marker in tree.At(DocumentPath.VersionsAt(parent)))
        {
            if (!Owns(marker, item) || IsHidden(marker, Cause.Removal)) continue;
            if (!HasSuccessor(item, new DocumentItem(marker.Payload).Stamp)) return false;
        }

        return true;
    }

    /// <summary>True for a version whose object or text has not expired. It counts beyond its own time.</summary>
    public override bool KeepAlive(in ItemView item)
    {
        var parent = DocumentPath.ParentOf(item.Path);
        if (parent.IsEmpty || !(DocumentPath.IsVersion(item.Path) || RemovedElements.IsMark(item.Path))) return false;
        if (DocumentPath.HolderOf(item.Path) is { IsEmpty: false } holder) return LiveTextsAt(holder).Own(new DocumentItem(item.Payload));
        foreach (ref readonly var marker in tree.At(DocumentPath.VersionsAt(parent)))
        {
            if (Owns(marker, item) && !IsHidden(marker, Cause.Expiry)) return true;
        }

        return false;
    }

    /// <summary>The next time at which an object or text above a version may expire. Only then can the version lose its owner.</summary>
    public override long NextEndOf(in ItemView item)
    {
        var next = DocumentPath.HolderOf(item.Path) is { IsEmpty: false } holder ? LiveTextsAt(holder).NextEnd : Lifespan.Never;
        for (var end = 1; end > 0; end = DocumentPath.EndOfMember(item.Path, end))
        {
            foreach (ref readonly var marker in tree.At(DocumentPath.VersionsAt(item.Path[..end])))
            {
                var time = notes.EndOf(marker);
                if (time > notes.Now) next = Math.Min(next, time);
            }
        }

        return next;
    }

    private static bool Owns(in ItemView marker, in ItemView version) =>
        new DocumentItem(marker.Payload) is { IsMarker: true } owner && new DocumentItem(version.Payload).BelongsTo(owner.Stamp);

    private LiveTexts LiveTextsAt(ReadOnlySpan<byte> holder)
    {
        var place = holder.ToArray();
        _liveTexts ??= new(ElementList.ByContent);
        if (_liveTexts.TryGetValue(place, out var texts)) return texts;

        texts = new LiveTexts();
        foreach (var each in RivalPlaces.Of(tree, place).Prepend(place)) texts.Add(tree, notes, each);
        _liveTexts[place] = texts;
        return texts;
    }

    private bool IsUndone(in ItemView item) => notes.HasRemoves && !DocumentPath.HolderOf(item.Path).IsEmpty && Undone.Have(item);

    private bool IsAppendRemoved(in ItemView append) =>
        notes.HasId(append.Path, new DocumentItem(append.Payload).Id)
        || IsSupersededAlone(append, append.Path[..^DocumentPath.PositionBytes])
        || InRivals.NameAppend(append);

    private bool IsIncrementRemoved(in ItemView increment)
    {
        var id = increment.Path[^WriteId.ByteCount..];
        return notes.HasId(increment.Path, id) || InRivals.Name(increment, id);
    }

    private bool IsSuperseded(in ItemView version) =>
        IsSupersededWith(version, version.Path[..^1]) || IsSupersededAlone(version, version.Path);

    private bool IsSupersededAlone(in ItemView item, ReadOnlySpan<byte> node) =>
        _hasSuperseded && new DocumentItem(item.Payload) is { Id.IsEmpty: false, Text: [(byte)'[', ..] } array
        && tree.AnyAt(SupersededPath(node, array.Id));

    /// <summary>For an edit of a text. A write that has superseded a rival text, and not this one, does not hide it.</summary>
    private bool IsParentSuperseded(in ItemView edit, ReadOnlySpan<byte> holder)
    {
        var parent = DocumentPath.ParentOf(edit.Path);
        if (!IsSupersededWith(edit, parent)) return false;
        if (IsSupersededWith(edit, parent, lengthMin: holder.Length + 1)) return true;

        foreach (ref readonly var text in tree.From(DocumentPath.VersionsAt(holder)))
        {
            if (!text.Path.StartsWith(holder) || text.Path[holder.Length] > ItemPath.Element) break;

            var isOwner = new DocumentItem(edit.Payload).BelongsTo(new DocumentItem(text.Payload).Stamp);
            if (isOwner && !IsHidden(text, Cause.Removal)) return false;
        }

        return true;
    }

    /// <summary>True if the write was superseded at this place, or at one above it whose path has at least this length.</summary>
    private bool IsSupersededWith(in ItemView version, ReadOnlySpan<byte> place, int lengthMin = 0)
    {
        if (!_hasSuperseded || new DocumentItem(version.Payload).Id is not { IsEmpty: false } id) return false;

        var note = SupersededPath(place, id);
        for (var end = 1; end > 0; end = DocumentPath.EndOfMember(place, end))
        {
            if (end >= lengthMin && tree.AnyAt(note.AsSpan(..^(place.Length - end)))) return true;
        }

        return false;
    }

    private bool IsMemberRemoved(in ItemView version)
    {
        var id = new DocumentItem(version.Payload).Id;
        foreach (ref readonly var note in tree.At(RemovalPath(version.Path[..^1])))
        {
            if (note.Payload[1..].SequenceCompareTo(id) >= 0) return true;
        }

        return false;
    }

    /// <summary>Two repeated writes can supersede each other on different nodes. The one with the greater id then stays.</summary>
    private bool HasSuccessor(in ItemView version, uint? stamp)
    {
        var id = new DocumentItem(version.Payload).Id;
        foreach (ref readonly var item in tree.At(version.Path))
        {
            var other = new DocumentItem(item.Payload);
            if ((stamp is { } owner && !other.BelongsTo(owner)) || IsUndone(item)) continue;
            if (other.Id.SequenceCompareTo(id) > 0 || !IsSuperseded(item)) return true;
        }

        return false;
    }

    private bool IsHidden(in ItemView marker, Cause cause)
    {
        _hiddenMarkers ??= [];
        var question = (marker.Slot, marker.Counter, cause);
        if (_hiddenMarkers.TryGetValue(question, out var isHidden)) return isHidden;

        isHidden = cause == Cause.Removal ? IsRemoved(marker) : notes.HasExpired(marker);
        _hiddenMarkers[question] = isHidden;
        return isHidden;
    }
}
