using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Adds the items of a document at the place of the cursor: see <see cref="DocumentPath"/>.</summary>
internal readonly struct DocumentWriter(OperationStager stager)
{
    private KeyCursor Cursor => stager.Cursor;

    private long Now => (stager.Context.Now - DateTimeOffset.UnixEpoch).Ticks;

    public void AddVersion(ReadOnlySpan<byte> text, bool isDefault, IReadOnlyList<Creation> owners)
    {
        using var version = Cursor.Enter(ItemPath.Value);
        Add(isDefault ? -Now : Now, itemCount: null, owners, text);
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
        using var ownerItem = Cursor.Enter(ItemPath.Presence);
        stager.Writer.SupersedeAll();
        DocumentItem.WriteHead(stager.Writer.Payload, id: null, timestamp: 0, itemCount: null, owners);
        stager.Writer.Add();
    }

    /// <summary>Adds to a member that has this <see cref="DocumentMember.BaseAt">base</see>, or is missing.</summary>
    public async Sliced<OperationError?> Increment(DocumentStep.Increment increment, MemberVersion? found)
    {
        var start = found is { } version ? DocumentText.IntegerOf(version.Text.Span) : 0;
        if (start is null) return DocumentErrors.NoInteger(Cursor.Path);

        var member = await DocumentMember.Read(Cursor, stager.Slicer);
        var result = member.Sum + start.Value + increment.By;
        if (increment.AtLeast is { } least && result < least) return DocumentErrors.TooLittle(Cursor.Path, result, least);
        if (result < long.MinValue || result > long.MaxValue) return DocumentErrors.Overflow(Cursor.Path);

        using var counter = Cursor.Enter(DocumentPath.Increments);
        return await new Operation.Increment(increment.By).Stage(stager);
    }

    /// <summary>Appends to a member that has this <see cref="DocumentMember.BaseAt">base</see>, or is missing.</summary>
    public OperationError? Append(DocumentStep.Append append, MemberVersion? found)
    {
        if (found is { } version && !DocumentText.IsArray(version.Text.Span)) return DocumentErrors.NoArray(Cursor.Path);

        byte[] first = [.. Cursor.Path, ItemPath.Element];
        byte[] end = [.. Cursor.Path, ItemPath.Element + 1];
        var text = DocumentText.ArrayOf(append.Elements);
        var appendedBytes = Cursor.Tree.BytesBefore(end) - Cursor.Tree.BytesBefore(first);
        var bytesMax = DocumentType.MemberBytesMax(stager.Ids.Limits);
        var room = bytesMax - (found?.Text.Length ?? 0) - text.Length;
        if (appendedBytes > room && appendedBytes - HiddenBytesBelow(first) > room) return DocumentErrors.ArrayFull(Cursor.Path, bytesMax);

        // The elements go to the end even if this node's clock is behind. The hash orders appends of the same moment.
        var last = Cursor.Tree.PathBefore(end);
        var lastOrder = last.StartsWith(first) ? BinaryPrimitives.ReadInt64BigEndian(last[first.Length..]) : 0;
        Span<byte> position = stackalloc byte[DocumentPath.PositionBytes];
        BinaryPrimitives.WriteInt64BigEndian(position, Math.Max(Now, unchecked(lastOrder + 1)));
        XxHash3.Hash(text, position[sizeof(long)..]);

        using var elements = Cursor.Enter(ItemPath.Element, position);
        Add(Now, itemCount: null, owners: [], text);
        return null;
    }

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
        stager.Ids.StartPayload(hasContent: true);
        DocumentItem.WriteHead(stager.Writer.Payload, stager.Ids.Id, timestamp, itemCount, owners);
        stager.Writer.Payload.WriteBytes(text);
        stager.Writer.Add();
    }
}
