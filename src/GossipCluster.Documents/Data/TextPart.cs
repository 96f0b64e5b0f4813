using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Data;

/// <summary>
/// Names an element or a whole object in a stored text. Its edits are items below that name (see <see cref="ArrayElements"/>).
/// </summary>
/// <remarks>In a path, it stands like a member, with a name that is no UTF-8: <c>FC + flags, id</c>.</remarks>
/// <param name="Id">Follows from the text or its write. So it is the same for all attempts, and after a compaction of ids.</param>
/// <param name="IsHeld">True if a version or append directly above has the text. False for an array inside a text further up.</param>
/// <param name="IsRank">True for the name under which a moved element has its <see cref="ElementRank"/>.</param>
internal readonly record struct TextPart(ulong Id, bool IsHeld, bool IsRank = false)
{
    public const byte NameBytes = 1 + sizeof(ulong);
    public const byte FirstMark = 0xFC;

    private const int HeldFlag = 1;
    private const int RankFlag = 2;

    public TextPart Rank => this with { IsRank = true };

    public FieldName Field
    {
        get
        {
            var name = new byte[NameBytes];
            name[0] = (byte)(FirstMark | (IsHeld ? HeldFlag : 0) | (IsRank ? RankFlag : 0));
            BinaryPrimitives.WriteUInt64BigEndian(name.AsSpan(1), Id);
            return DocumentPath.Member(name);
        }
    }

    /// <summary>The place of this part in the text at a place.</summary>
    public byte[] Below(ReadOnlySpan<byte> place) => [.. place, ItemPath.Field, (byte)DataType.Document, NameBytes, .. Field.Bytes.Span];

    /// <summary>Null for the name of a member.</summary>
    public static TextPart? Of(ReadOnlySpan<byte> name) => name is [>= FirstMark and var mark, .. { Length: sizeof(ulong) } id]
        ? new TextPart(BinaryPrimitives.ReadUInt64BigEndian(id), (mark & HeldFlag) != 0, (mark & RankFlag) != 0)
        : null;

    /// <summary>The part that begins at this node of a path; null if none does.</summary>
    public static TextPart? At(ReadOnlySpan<byte> path, int node) =>
        path[node..] is [ItemPath.Field, (byte)DataType.Document, NameBytes, .. { Length: >= NameBytes } rest]
            ? Of(rest[..NameBytes])
            : null;

    /// <summary>All defaults of an object have one id, so that the first edits of several clients merge.</summary>
    public static TextPart OfObject(MemberVersion version) =>
        new(version.IsDefault ? 0 : XxHash3.HashToUInt64(version.Text.Span, version.Stamp), IsHeld: true);
}
