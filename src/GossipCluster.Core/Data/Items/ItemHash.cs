using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The 128-bit hash of one live item. The hash tree of the audit adds it when the item appears and subtracts it when the item is removed.</summary>
/// <remarks>
/// <para>
/// XXH3 (128 bits, seed 0) over every field of the item. Each field of variable size is preceded by its length, so moving a byte from one field to
/// the next changes the hash. The sum of a key's item hashes, modulo 2^128, is the <em>state hash</em> of the key. The sum of the state hashes in a
/// leaf is the set hash of the leaf (<see cref="MerkleTree"/>). The three levels can therefore be checked against each other.
/// </para>
/// <para>
/// Two different items have the same hash with a probability of 2^-128. The function is neither cryptographic nor keyed; <see cref="MerkleTree"/>
/// describes the consequences. Peers of different versions must use the same function, so a change of the function needs a new version of the audit's messages.
/// </para>
/// </remarks>
public static class ItemHash
{
    // Enough for most items, such as an element of a set under a short key. Larger items use a rented array.
    private const int StackBytesMax = 512;
    private const int FixedBytes = (4 * sizeof(int)) + sizeof(ulong) + sizeof(long);

    /// <summary>Computes the hash of an item. Only a very large one allocates.</summary>
    /// <param name="key">The flat bytes of the key.</param>
    /// <param name="path">The path of the item within the key, such as the element of a set or the nested names of a map. May be empty.</param>
    /// <param name="node">The node in the dot's replica id.</param>
    /// <param name="generation">The generation in the dot's replica id.</param>
    /// <param name="counter">The counter of the dot.</param>
    /// <param name="payload">The payload of the item. May be empty.</param>
    /// <exception cref="OverflowException">The fields together have 2 GB or more, far above their limits.</exception>
    public static UInt128 Of(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> path, NodeName node, ulong generation, long counter, ReadOnlySpan<byte> payload)
    {
        var length = checked(FixedBytes + key.Length + path.Length + node.Text.Length + payload.Length);
        byte[]? rented = null;
        var bytes = length <= StackBytesMax ? stackalloc byte[StackBytesMax] : rented = LargeBytes.RentShared(length);
        bytes = bytes[..length];

        var rest = Put(Put(bytes, key), path);
        BinaryPrimitives.WriteInt32LittleEndian(rest, node.Text.Length);
        rest = rest[(sizeof(int) + Encoding.ASCII.GetBytes(node.Text, rest[sizeof(int)..]))..];
        BinaryPrimitives.WriteUInt64LittleEndian(rest, generation);
        BinaryPrimitives.WriteInt64LittleEndian(rest[sizeof(ulong)..], counter);
        Put(rest[(sizeof(ulong) + sizeof(long))..], payload);
        var hash = XxHash128.HashToUInt128(bytes);

        if (rented is not null) LargeBytes.ReturnShared(rented);
        return hash;
    }

    private static Span<byte> Put(Span<byte> bytes, ReadOnlySpan<byte> field)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes, field.Length);
        field.CopyTo(bytes[sizeof(int)..]);
        return bytes[(sizeof(int) + field.Length)..];
    }
}
