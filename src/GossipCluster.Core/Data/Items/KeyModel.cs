using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.Intrinsics;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>A typical key with its leaf. A <see cref="KeyPage"/> stores only how its keys differ from such a model.</summary>
/// <remarks>
/// <code>
/// difference := varint(key bytes as in the model) prefixed(rest of the key) varint(leaf length) groups(1) group... rest of the leaf
/// group      := mask(1) bytes        eight bytes of the leaf: the mask marks those that differ from the model, and these follow
/// </code>
/// Keys of one kind have the same paths, writers and high bytes of times at the same offsets. Snapshots store this form.
/// </remarks>
internal sealed class KeyModel
{
    /// <summary>The model that saves nothing.</summary>
    public static readonly KeyModel None = new([], []);

    private const int BytesMax = 256;
    private const int GroupBytes = sizeof(ulong);

    private readonly byte[] _key;
    private readonly byte[] _leaf;

    public KeyModel(ReadOnlySpan<byte> key, ReadOnlySpan<byte> leaf)
    {
        _key = key[..Math.Min(key.Length, BytesMax)].ToArray();
        _leaf = leaf[..Math.Min(leaf.Length, BytesMax)].ToArray();
    }

    /// <summary>The memory that the model takes, with the headers of its objects.</summary>
    public int ByteCount => _key.Length + _leaf.Length + 80;

    /// <summary>How many bytes of a key and its leaf need not be stored.</summary>
    public int Saving(ReadOnlySpan<byte> key, ReadOnlySpan<byte> leaf) => key.CommonPrefixLength(_key) + Match(leaf).Saving;

    public void Write(WireWriter writer, ReadOnlySpan<byte> key, ReadOnlySpan<byte> leaf)
    {
        var shared = key.CommonPrefixLength(_key);
        writer.WriteCount(shared);
        writer.WritePrefixed(key[shared..]);
        writer.WriteCount(leaf.Length);

        var groups = Match(leaf).Groups;
        var room = writer.GetSpan(1 + (groups * (1 + GroupBytes)));
        var length = 0;
        room[length++] = (byte)groups;
        for (var start = 0; start < groups * GroupBytes; start += GroupBytes)
        {
            var mask = DifferencesAt(leaf, start);
            room[length++] = (byte)mask;
            for (; mask != 0; mask &= mask - 1) room[length++] = leaf[start + BitOperations.TrailingZeroCount(mask)];
        }

        writer.Advance(length);
        writer.WriteBytes(leaf[(groups * GroupBytes)..]);
    }

    /// <summary>Reads the flat form of a key in two parts, and moves the offset to its leaf.</summary>
    public ReadOnlySpan<byte> ReadKey(byte[] bytes, scoped ref int offset, out ReadOnlySpan<byte> rest)
    {
        var shared = (int)ItemView.ReadVarint(bytes, ref offset);
        var length = (int)ItemView.ReadVarint(bytes, ref offset);
        rest = bytes.AsSpan(offset, length);
        offset += length;
        return _key.AsSpan(0, shared);
    }

    /// <summary>Reads the leaf that follows a key.</summary>
    public byte[] ReadLeaf(byte[] bytes, int offset)
    {
        var leaf = new byte[ItemView.ReadVarint(bytes, ref offset)];
        var end = bytes[offset++] * GroupBytes;
        _leaf.AsSpan(0, end).CopyTo(leaf);
        for (var start = 0; start < end; start += GroupBytes)
        {
            for (int mask = bytes[offset++]; mask != 0; mask &= mask - 1)
                leaf[start + BitOperations.TrailingZeroCount(mask)] = bytes[offset++];
        }

        bytes.AsSpan(offset, leaf.Length - end).CopyTo(leaf.AsSpan(end));
        return leaf;
    }

    /// <summary>Reads what <see cref="Use.Write"/> wrote.</summary>
    public static KeyModel Read(ref WireReader reader)
    {
        var key = reader.ReadPrefixed(BytesMax);
        var leaf = reader.ReadPrefixed(BytesMax);
        return key.IsEmpty && leaf.IsEmpty ? None : new KeyModel(key, leaf);
    }

    private static Vector128<byte> GroupAt(ReadOnlySpan<byte> leaf, int start) =>
        Vector128.CreateScalar(BinaryPrimitives.ReadUInt64LittleEndian(leaf[start..])).AsByte();

    /// <summary>The number of groups that saves the most. Each costs a byte for its mask.</summary>
    private (int Groups, int Saving) Match(ReadOnlySpan<byte> leaf)
    {
        var best = (Groups: 0, Saving: 0);
        var saving = 0;
        for (var group = 0; group < Math.Min(leaf.Length, _leaf.Length) / GroupBytes; group++)
        {
            saving += GroupBytes - 1 - BitOperations.PopCount(DifferencesAt(leaf, group * GroupBytes));
            if (saving > best.Saving) best = (group + 1, saving);
        }

        return best;
    }

    private uint DifferencesAt(ReadOnlySpan<byte> leaf, int start) =>
        (~Vector128.Equals(GroupAt(leaf, start), GroupAt(_leaf, start))).ExtractMostSignificantBits();

    /// <summary>Finds the bytes of a model that keys still use. The others may be of a deleted key, and must not reach the disk.</summary>
    internal sealed class Use(KeyModel model)
    {
        private readonly byte[] _usedMasks = new byte[BytesMax / GroupBytes];
        private int _keyLength;
        private int _groups;

        /// <summary>Takes the difference of a key that has this model.</summary>
        public void Add(byte[] bytes, int offset)
        {
            _keyLength = Math.Max(_keyLength, model.ReadKey(bytes, ref offset, out _).Length);
            ItemView.ReadVarint(bytes, ref offset);
            int groups = bytes[offset++];
            _groups = Math.Max(_groups, groups);
            for (var group = 0; group < groups; group++)
            {
                _usedMasks[group] |= (byte)~bytes[offset];
                offset += 1 + BitOperations.PopCount(bytes[offset]);
            }
        }

        /// <summary>Writes the model, with zeros for the bytes that no key uses.</summary>
        public void Write(WireWriter writer)
        {
            writer.WritePrefixed(model._key.AsSpan(0, _keyLength));
            writer.WriteCount(_groups * GroupBytes);
            for (var place = 0; place < _groups * GroupBytes; place++)
            {
                var isUsed = (_usedMasks[place / GroupBytes] & (1 << (place % GroupBytes))) != 0;
                writer.WriteByte(isUsed ? model._leaf[place] : (byte)0);
            }
        }
    }
}
