using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Documents;

/// <summary>The paths of a document (docs/design.md#0076). A <i>place</i> is the path of the document or of a member.</summary>
/// <remarks>
/// <code>
/// place 00                   an owner item: names the owners of increments and appends
/// place 01                   a version: the text of a scalar or array, or the marker of an object
/// place 02 order hash        the elements of one append
/// place 03 01 00 ...         a counter with the increments
/// place 03 0B length name    the place of a member
/// </code>
/// </remarks>
internal static class DocumentPath
{
    /// <summary>The size of the order and the hash of an append.</summary>
    public const int PositionBytes = 2 * sizeof(long);

    /// <summary>The field that has the increments of a member.</summary>
    public static FieldName Increments => new(DataType.Counter, default);

    public static FieldName Member(ReadOnlyMemory<byte> name) => new(DataType.Document, name);

    public static bool IsInDocument(ReadOnlySpan<byte> path) => ItemPath.TypeOf(path[0]) == DataType.Document;

    public static bool IsVersion(ReadOnlySpan<byte> path) => IsInDocument(path) && path[PlaceOf(path).Length] == ItemPath.Value;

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

    /// <summary>Where the name of a member ends; 0 if no member begins at this node.</summary>
    public static int EndOfMember(ReadOnlySpan<byte> path, int node) =>
        path[node..] is [ItemPath.Field, (byte)DataType.Document, ..] ? ItemPath.EndOfField(path, node) : 0;

    public static byte[] VersionsAt(ReadOnlySpan<byte> place) => [.. place, ItemPath.Value];

    public static byte[] MembersOf(ReadOnlySpan<byte> place) => [.. place, ItemPath.Field, (byte)DataType.Document];
}
