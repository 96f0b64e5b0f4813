using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Adds the items of a document at the place of the cursor: see <see cref="DocumentPath"/>.</summary>
internal readonly struct DocumentWriter(OperationStager stager, EditDocument? edit = null)
{
    /// <summary>The size of the longest text.</summary>
    public int BytesMax => DocumentType.MemberBytesMax(stager.Ids.Limits);

    /// <inheritdoc cref="Creation.Stamp"/>
    public uint Stamp => DocumentItem.StampOf(stager.Ids.Id?.AsNumber ?? (UInt128)Now);

    public SupersededVersions Superseded => (SupersededVersions)stager.Removes.OwnNotes!;

    private KeyCursor Cursor => stager.Cursor;

    private long Now => (stager.Context.Now - DateTimeOffset.UnixEpoch).Ticks;

    /// <summary>Supersedes everything at and below the cursor, to make room for a new value.</summary>
    /// <param name="isSet">False for a patch or default, which has taken the member for missing, and is followed by further steps.</param>
    public async Sliced<OperationError?> Clear(bool isSet)
    {
        await stager.Removes.Remove(isBelow: true);

        // If edits have overtaken their object, a patch or default must not take it for missing.
        if ((!isSet && Superseded.Unseen.Count > 0) || Superseded.MayUndoLaterWrites()) return DocumentErrors.NeedsState;

        if (!isSet) stager.Removes.HideFields();
        return null;
    }

    /// <summary>Supersedes what the member at the cursor has absorbed from rival objects.</summary>
    public async Sliced ClearShared(MemberNode? member)
    {
        if (member?.SharedPlaces is not { } places) return;

        var own = Cursor.Path.ToArray();
        foreach (var place in places)
        {
            Cursor.MoveTo(place.Span);
            if (await stager.Removes.Remove(isBelow: true)) Superseded.NoteRemoval();
        }

        Cursor.MoveTo(own);
    }

    /// <summary>The size of other texts is checked before the edit runs. That of an object matters only if it becomes one text.</summary>
    public OperationError? RefuseLarge(ReadOnlyMemory<byte> text) =>
        text.Length > BytesMax && JsonText.IsObject(text.Span) ? DocumentErrors.LargeText(text.Length, BytesMax) : null;

    public MemberVersion AddVersion(ReadOnlyMemory<byte> text, bool isDefault, IReadOnlyList<Creation> owners)
    {
        var timestamp = isDefault ? -Now : Now;
        using var version = Cursor.Enter(ItemPath.Value);
        Add(timestamp, itemCount: null, owners, text.Span);
        return new MemberVersion(timestamp, text);
    }

    /// <summary>Hides what a text above has for this place.</summary>
    public void AddGone(IReadOnlyList<Creation> owners) => AddVersion(text: default, isDefault: false, owners);

    /// <summary>Replaces the text of an array whose elements are all gone. It keeps its time, so a concurrent set still wins.</summary>
    public void EmptyArray(MemberVersion winner, IReadOnlyList<Creation> owners)
    {
        var empty = MemberVersion.EmptyArray.Text.Span;
        if (winner.Text.Span.SequenceEqual(empty)) return;

        foreach (ref readonly var item in Cursor.Tree.At(DocumentPath.VersionsAt(Cursor.Path)))
        {
            if (CountsAsText(item)) Superseded.TakeOnly(ItemEdit.Drop(item), ItemPath.Value);
        }

        using var version = Cursor.Enter(ItemPath.Value);
        Add(Math.Max(0, winner.Timestamp + 1), itemCount: null, Superseded.OwnersOfSuccessor(owners), empty);
    }

    /// <summary>Returns the owners for edits in the text at the cursor: all its versions.</summary>
    /// <remarks>A remove that has only the edit will supersede these. So it must find their owners too, in the owner item.</remarks>
    public List<Creation> BeginEditOfText(MemberNode? text, IReadOnlyList<Creation> owners)
    {
        List<Creation> versions = [];
        AddTextsAt(Cursor.Path, versions);
        foreach (var place in text?.SharedPlaces ?? []) AddTextsAt(place.Span, versions);

        AddOwnerItem(Superseded.OwnersOfSuccessor(owners));
        return versions;
    }

    /// <summary>Ends an object, whose members are the last <paramref name="itemCount"/> items of the delta.</summary>
    public void AddMarker(int itemCount, bool isDefault, IReadOnlyList<Creation> owners)
    {
        using var version = Cursor.Enter(ItemPath.Value);
        Add(isDefault ? -Now : Now, itemCount, owners, text: []);
    }

    /// <summary>Increments and appends do not name their owners. This one item does it for the whole member.</summary>
    public void AddOwnerItem(IReadOnlyList<Creation> owners)
    {
        if (owners is []) return;

        using var ownerItem = Cursor.Enter(ItemPath.Presence);
        foreach (ref readonly var earlier in Cursor.Items) Superseded.Inherit(new DocumentItem(earlier.Payload));

        stager.Writer.SupersedeAll();
        DocumentItem.WriteHead(stager.Writer.Payload, id: null, timestamp: 0, itemCount: null, Superseded.OwnersOfSuccessor(owners));
        stager.Writer.Add();
    }

    /// <summary>Appends to a member that has this <see cref="DocumentMember.BaseAt">base</see>, or is missing.</summary>
    public OperationError? Append(DocumentStep.Append append, MemberVersion? found)
    {
        if (found is { } version && !JsonText.IsArray(version.Text.Span)) return DocumentErrors.NoArray(Cursor.Path);

        byte[] first = [.. Cursor.Path, ItemPath.Element];
        byte[] end = [.. Cursor.Path, ItemPath.Element + 1];
        var text = DocumentText.ArrayOf(append.Elements);
        var appendedBytes = Cursor.Tree.BytesBefore(end) - Cursor.Tree.BytesBefore(first);
        var room = BytesMax - (found?.Text.Length ?? 0) - text.Length;
        if (appendedBytes > room && appendedBytes - HiddenBytesBelow(first) > room) return DocumentErrors.ArrayFull(Cursor.Path, BytesMax);

        AddAppend(text, orderBefore: 0);
        return null;
    }

    /// <summary>Adds elements behind all appends and behind this order. Returns the id of the first.</summary>
    public ulong AddAppend(byte[] text, long orderBefore)
    {
        var first = DocumentPath.AppendsAt(Cursor.Path);

        // The elements go to the end even if this node's clock is behind. The hash orders appends of the same moment.
        var last = Cursor.Tree.PathBefore([.. Cursor.Path, ItemPath.Element + 1]);
        var lastOrder = last.StartsWith(first) ? BinaryPrimitives.ReadInt64BigEndian(last[first.Length..]) : 0;
        Span<byte> position = stackalloc byte[DocumentPath.PositionBytes];
        BinaryPrimitives.WriteInt64BigEndian(position, Math.Max(Now, unchecked(Math.Max(lastOrder, orderBefore) + 1)));
        XxHash3.Hash(text, position[sizeof(long)..]);

        using var elements = Cursor.Enter(ItemPath.Element, position);
        Add(Now, itemCount: null, owners: [], text);

        Span<byte> id = stackalloc byte[stager.Ids.Id is null ? 0 : WriteId.ByteCount];
        stager.Ids.Id?.CopyTo(id);
        return ArrayAppend.FirstIdOf(id, position, Now);
    }

    private void AddTextsAt(ReadOnlySpan<byte> place, List<Creation> versions)
    {
        foreach (ref readonly var item in Cursor.Tree.At(DocumentPath.VersionsAt(place)))
        {
            if (!CountsAsText(item)) continue;

            var version = new DocumentItem(item.Payload);
            versions.Add(version.CreationAt(new(Cursor.WriterOf(item), item.Counter)));
            Superseded.Inherit(version);
        }
    }

    private bool CountsAsText(in ItemView version) => !new DocumentItem(version.Payload).Text.IsEmpty && !Cursor.IsRemoved(version);

    /// <summary>The size of the first appends, as far as they are hidden. Those of an expired document are the first.</summary>
    private int HiddenBytesBelow(byte[] appends)
    {
        var start = Cursor.Tree.BytesBefore(appends);
        foreach (ref readonly var item in Cursor.Tree.From(appends))
        {
            if (!item.Path.StartsWith(appends) || !Cursor.IsRemoved(item)) return Cursor.Tree.BytesBefore(item.Path) - start;
        }

        return Cursor.Tree.ByteCount - start;
    }

    private void Add(long timestamp, int? itemCount, IReadOnlyList<Creation> owners, ReadOnlySpan<byte> text)
    {
        var identity = Cursor.Path is [_, ItemPath.Value] ? DocumentIdentity.ForVersion(stager, edit, isDefault: timestamp < 0) : null;
        stager.Ids.StartPayload(hasContent: true);
        DocumentItem.WriteHead(stager.Writer.Payload, stager.Ids.Id, timestamp, itemCount, owners, identity);
        stager.Writer.Payload.WriteBytes(text);
        stager.Writer.Add();
    }
}
