using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis;

/// <summary>How a HyperLogLog chooses the register and the rank of an element.</summary>
/// <remarks>
/// Registers cannot be converted to another hash function. So an imported HyperLogLog keeps that of its source. Otherwise an element that
/// is added again would count twice.
/// </remarks>
public sealed class HllHash
{
    private static readonly HllHash Redis =
        new("redis", 0xADC83B19, hash => BitOperations.TrailingZeroCount(hash >> HllRegisters.Precision));
    private static readonly HllHash Garnet = new("garnet", 0, BitOperations.LeadingZeroCount);

    private readonly ulong _seed;
    private readonly Func<ulong, int>? _zerosOf;

    private HllHash(string name, ulong seed, Func<ulong, int>? zerosOf) => (Name, _seed, _zerosOf) = (name, seed, zerosOf);

    /// <summary>That of all HyperLogLogs that were created in the cluster.</summary>
    public static HllHash Own { get; } = new("gossip", 0, null);

    /// <summary>The name. It is stored, so it never changes.</summary>
    public string Name { get; }

    /// <summary>Returns null for an unknown name.</summary>
    public static HllHash? Named(ReadOnlySpan<byte> name) =>
        Ascii.Equals(name, Own.Name) ? Own : Ascii.Equals(name, Redis.Name) ? Redis : Ascii.Equals(name, Garnet.Name) ? Garnet : null;

    /// <summary>The operation that counts these elements.</summary>
    internal Operation.AddToHll Add(IReadOnlyList<ReadOnlyMemory<byte>> elements)
    {
        if (_zerosOf is null) return new Operation.AddToHll(elements);
        var (registers, writer) = (new HllRegisters(), new WireWriter(256));
        foreach (var element in elements)
        {
            var hash = Murmur64A(element.Span, _seed);
            registers.Add((int)(hash % HllRegisters.Count), _zerosOf(hash) + 1);
        }

        registers.WriteAll(writer);
        return new Operation.AddToHll([]) { Merge = writer.ToArray() };
    }

    /// <summary>MurmurHash64A by Austin Appleby.</summary>
    private static ulong Murmur64A(ReadOnlySpan<byte> bytes, ulong seed)
    {
        const ulong factor = 0xC6A4A7935BD1E995;
        const int shift = 47;
        unchecked
        {
            var hash = seed ^ ((ulong)bytes.Length * factor);
            for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            {
                var word = BinaryPrimitives.ReadUInt64LittleEndian(bytes) * factor;
                hash = (hash ^ ((word ^ (word >> shift)) * factor)) * factor;
            }

            for (var i = 0; i < bytes.Length; i++) hash ^= (ulong)bytes[i] << (8 * i);
            if (!bytes.IsEmpty) hash *= factor;
            hash = (hash ^ (hash >> shift)) * factor;
            return hash ^ (hash >> shift);
        }
    }
}
