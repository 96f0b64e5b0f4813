using System.Numerics;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The path of an item within its key. The order of the bytes keeps everything below a field together.</summary>
/// <remarks>
/// <code>
/// path     := type node                       80 is added to the type if its bucket type has a time to live
/// node     := 00                              presence: the key or field exists, though it may be empty
///           | 01                              value: a counter's share, a register's value, an enabled flag, an HLL's registers
///           | 02 bytes                        an element of a set or sorted set, a position in a list, or an account of a limit
///           | 03 type varint(length) name node   a map's field and what is below it
///           | 04 id                           a write with an id: what it added to a counter; empty if there is only a note that it was done
///           | 05 place                        only below the type of the key: what was removed or reset at this place
///           | 06 place                        only below the type of the key: dots of items that were removed at this place before they arrived
///           | 07                              only below the type of the key: when the key exists
///           | 08                              only below a type without 80: which items expire with the key
///           | 09                              only below the type of the key: the name under which clients see the key
/// </code>
/// The path of a field, up to and including its name, is a prefix of the paths of everything below the field, and of no other path.
/// </remarks>
public static class ItemPath
{
    /// <summary>The node that says that a key or field exists, though it may be empty.</summary>
    public const byte Presence = 0;
    /// <summary>The node of a share or subtotal, a register's value, an enabled flag, or the registers of a HyperLogLog.</summary>
    public const byte Value = 1;
    /// <summary>The node of an element or a position. Its bytes follow.</summary>
    public const byte Element = 2;
    /// <summary>The node of a field. Its type, its name and its own node follow.</summary>
    public const byte Field = 3;
    /// <summary>The node of what a write with an id has done. The id follows.</summary>
    public const byte Write = 4;
    /// <summary>At the top: the node of a note about what was removed at a place.</summary>
    public const byte Removed = 5;
    /// <summary>At the top: the node of a note about a remove whose replica lacked a part of what the client had seen.</summary>
    public const byte Unseen = 6;
    /// <summary>At the top: the node that says when the key exists.</summary>
    public const byte Life = 7;
    internal const byte Cover = 8;
    /// <summary>At the top: the node of the name under which clients see the key.</summary>
    public const byte Alias = 9;

    /// <summary>The size of a position in a list.</summary>
    public const int PositionBytes = 20;

    private const byte TimedBit = 0x80;

    private static readonly bool[] Types = [.. Enumerable.Range(0, byte.MaxValue + 1).Select(number => Enum.IsDefined((DataType)number))];

    /// <summary>True if this version knows the data type.</summary>
    internal static bool IsType(byte value) => Types[value];

    /// <summary>Returns true if a replica of this version can have written the path and payload. Anything else is kept out of a replica's state.</summary>
    internal static bool IsValid(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload)
    {
        if (path.Length is 0 or > OperationLimits.PathBytesMax || !IsType((byte)TypeOf(path[0]))) return false;
        if (HasLifespan(path))
        {
            if (payload.Length < Lifespan.ByteCount || !Lifespan.Read(payload).IsValid) return false;
            payload = payload[Lifespan.ByteCount..];
        }

        var reader = new WireReader(path);
        var layout = ItemLayout.Of(TypeOf(reader.ReadByte()));
        var depthMax = layout.Shape.DepthMax;
        for (var depth = 0; depth <= depthMax; depth++)
        {
            var node = reader.ReadByte();
            if (reader.Failed) return false;
            if (node != Field) return HasEnd(layout, node, reader.Remaining, depth) && layout.CanHave(node, payload);
            var below = ItemLayout.Of((DataType)reader.ReadByte());
            reader.ReadPrefixed(OperationLimits.FieldNameBytesMax);
            if (reader.Failed || !layout.CanContain(below)) return false;
            layout = below;
        }

        return false;
    }

    /// <summary>Finds the last node of a valid path, and the type of the key or field that has it.</summary>
    public static int LastNodeOf(ReadOnlySpan<byte> path, out DataType type)
    {
        type = TypeOf(path[0]);
        var node = 1;
        for (var end = EndOfField(path, 1); end > 0; end = EndOfField(path, end))
        {
            type = (DataType)path[node + 1];
            node = end;
        }

        return node;
    }

    /// <summary>Where the field that begins at a node of a valid path ends; 0 if the node is no field.</summary>
    public static int EndOfField(ReadOnlySpan<byte> path, int node)
    {
        if (path[node] != Field) return 0;
        var reader = new WireReader(path[(node + 2)..]);
        reader.ReadPrefixed();
        return node + 2 + reader.Position;
    }

    /// <summary>The first byte of the paths of a key.</summary>
    public static byte RootOf(DataType type, bool canExpire) => (byte)((byte)type | (canExpire ? TimedBit : 0));

    /// <summary>The data type of a key, from the first byte of its paths.</summary>
    public static DataType TypeOf(byte root) => (DataType)(root & ~TimedBit);

    /// <summary>True if every item of a key has a <see cref="Lifespan"/>, from the first byte of its paths.</summary>
    public static bool IsTimed(byte root) => root >= TimedBit;

    /// <summary>True if the payload at this path begins with a <see cref="Lifespan"/>.</summary>
    internal static bool HasLifespan(ReadOnlySpan<byte> path) => IsTimed(path[0]) || IsAboutExpiry(path);

    /// <summary>True for a record of when the key exists, and for a cover.</summary>
    internal static bool IsAboutExpiry(ReadOnlySpan<byte> path) => path is [_, Life or Cover];

    /// <summary>True for a note about something that was removed at a place.</summary>
    internal static bool IsAboutRemoves(ReadOnlySpan<byte> path) => path[1] is Removed or Unseen;

    /// <summary>True for the item that gives its key another name: see <see cref="Aliases"/>.</summary>
    public static bool IsAlias(ReadOnlySpan<byte> path) => path is [_, Alias];

    /// <summary>False for an item that is no part of a value. All of these come last.</summary>
    public static bool IsOfValue(ReadOnlySpan<byte> path) => path[1] < Removed;

    /// <summary>True for an item that only notes that a write was done.</summary>
    public static bool IsNote(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload) => payload.IsEmpty && path[LastNodeOf(path, out _)] == Write;

    /// <summary>True for a share with a chain, of a counter or a score.</summary>
    public static bool IsShare(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload) => Share.Is(payload) && IsPlaceOfShares(path);

    /// <summary>True for the value of a counter, and for a member of a sorted set.</summary>
    internal static bool IsPlaceOfShares(ReadOnlySpan<byte> path) =>
        (path[LastNodeOf(path, out var type)], type) is (Value, DataType.Counter) or (Element, DataType.SortedSet);

    private static bool HasEnd(ItemLayout layout, byte node, int remaining, int depth) => node switch
    {
        Element => layout.Shape.ElementBytes is not { } bytes || remaining == bytes,
        Write => remaining == WriteId.ByteCount,
        Removed or Unseen => depth == 0,
        Life or Cover or Alias => depth == 0 && remaining == 0,
        _ => remaining == 0,
    };

    /// <summary>A path under construction. Entering a field extends it; truncating it returns to the level above.</summary>
    public sealed class Builder
    {
        private byte[] _bytes = new byte[64];
        private int _length;

        internal int Length => _length;

        /// <summary>The path so far. It is valid until the next change.</summary>
        public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, _length);

        internal void Start(byte root)
        {
            _length = 0;
            Append(root);
        }

        /// <summary>Returns to an earlier length.</summary>
        public void Truncate(int length) => _length = length;

        internal void Append(byte value)
        {
            if (_length == _bytes.Length) Array.Resize(ref _bytes, _length * 2);
            _bytes[_length++] = value;
        }

        /// <summary>Makes the path longer.</summary>
        public void Append(ReadOnlySpan<byte> bytes)
        {
            if (_bytes.Length - _length < bytes.Length) Array.Resize(ref _bytes, (int)BitOperations.RoundUpToPowerOf2((uint)(_length + bytes.Length)));
            bytes.CopyTo(_bytes.AsSpan(_length));
            _length += bytes.Length;
        }

        /// <summary>Appends a field. Use <see cref="Truncate"/> to leave it again.</summary>
        public void EnterField(FieldName field)
        {
            Append(Field);
            Append((byte)field.Type);
            var length = (uint)field.Bytes.Length;
            for (; length >= 0x80; length >>= 7) Append((byte)(length | 0x80));
            Append((byte)length);
            Append(field.Bytes.Span);
        }
    }
}
