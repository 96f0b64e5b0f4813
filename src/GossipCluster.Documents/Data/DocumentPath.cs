using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Data;

/// <summary>The paths of a document (docs/design.md#documents). A <i>place</i> is the path of the document or of a member.</summary>
/// <remarks>
/// <code>
/// place 00                   an owner item: names the owners of increments, appends and edited texts
/// place 01                   a version: a text, the marker of an object, or the mark that a part of a text is gone
/// place 02 order hash        the elements of one append
/// place 03 01 00 ...         a counter with the increments
/// place 03 01 01 n ...       a counter with the increments of the n-th decimal place
/// place 03 0B length name    the place of a member, or of a <see cref="TextPart"/>
/// </code>
/// </remarks>
internal static class DocumentPath
{
    /// <summary>The size of the order and the hash of an append.</summary>
    public const int PositionBytes = 2 * sizeof(long);

    /// <summary>The field that has the increments of a member.</summary>
    public static FieldName Increments => new(DataType.Counter, default);

    public static FieldName Fractions(int places) => new(DataType.Counter, new[] { (byte)places });

    public static FieldName Member(ReadOnlyMemory<byte> name) => new(DataType.Document, name);

    public static bool IsInDocument(ReadOnlySpan<byte> path) => ItemPath.TypeOf(path[0]) == DataType.Document;

    public static bool IsVersion(ReadOnlySpan<byte> path) => IsInDocument(path) && path[PlaceOf(path).Length] == ItemPath.Value;

    public static bool IsAppend(ReadOnlySpan<byte> path) => IsInDocument(path) && path[PlaceOf(path).Length] == ItemPath.Element;

    /// <summary>True for an increment with an id, of a member in an array or a whole object.</summary>
    public static bool IsIncrementInText(ReadOnlySpan<byte> path) =>
        IsInDocument(path) && path[PlaceOf(path).Length..] is [ItemPath.Field, ..] counter
        && counter[ItemPath.EndOfField(counter, 0)] == ItemPath.Write && !HolderOf(path).IsEmpty;

    /// <summary>True for a version and for an owner item.</summary>
    public static bool MayHaveOwners(ReadOnlySpan<byte> path) => IsInDocument(path) && path[PlaceOf(path).Length] <= ItemPath.Value;

    /// <summary>The place that an item belongs to.</summary>
    public static ReadOnlySpan<byte> PlaceOf(ReadOnlySpan<byte> path)
    {
        var length = 1;
        while (EndOfMember(path, length) is > 0 and var end) length = end;
        return path[..length];
    }

    /// <summary>The place of the object that has the member of an item; empty for the items of the document itself.</summary>
    public static ReadOnlySpan<byte> ParentOf(ReadOnlySpan<byte> path)
    {
        var length = 0;
        for (var start = 1; EndOfMember(path, start) is > 0 and var end; start = end) length = start;
        return path[..length];
    }

    /// <summary>The place of the text that an item edits; empty if it edits none.</summary>
    public static ReadOnlySpan<byte> HolderOf(ReadOnlySpan<byte> path)
    {
        var length = 0;
        for (var start = 1; EndOfMember(path, start) is > 0 and var end; start = end)
        {
            if (TextPart.At(path, start) is { IsHeld: true }) length = start;
        }

        return path[..length];
    }

    /// <summary>The place of the owners of an item: of the text that it edits, or else of its object.</summary>
    public static ReadOnlySpan<byte> PlaceOfOwners(ReadOnlySpan<byte> path) =>
        HolderOf(path) is { IsEmpty: false } holder ? holder : ParentOf(path);

    /// <summary>Where the name of a member ends; 0 if no member begins at this node.</summary>
    public static int EndOfMember(ReadOnlySpan<byte> path, int node) =>
        path[node..] is [ItemPath.Field, (byte)DataType.Document, ..] ? ItemPath.EndOfField(path, node) : 0;

    public static byte[] VersionsAt(ReadOnlySpan<byte> place) => [.. place, ItemPath.Value];

    public static byte[] AppendsAt(ReadOnlySpan<byte> place) => [.. place, ItemPath.Element];

    /// <summary>The places of the parts of a text that have items. O(log n) for each.</summary>
    public static IEnumerable<byte[]> EditedParts(ItemTree tree, byte[] place)
    {
        byte[] from = [.. place, ItemPath.Field, (byte)DataType.Document, TextPart.NameBytes, TextPart.FirstMark];
        while (NextPart(tree, place, from) is { } part)
        {
            yield return part;
            from = [.. part, byte.MaxValue];
        }
    }

    public static byte[] MembersOf(ReadOnlySpan<byte> place) => [.. place, ItemPath.Field, (byte)DataType.Document];

    private static byte[]? NextPart(ItemTree tree, byte[] place, byte[] from)
    {
        var items = tree.From(from);
        if (!items.MoveNext()) return null;

        var path = items.Current.Path;
        return path.StartsWith(place) && TextPart.At(path, place.Length) is not null ? [.. path[..EndOfMember(path, place.Length)]] : null;
    }
}
