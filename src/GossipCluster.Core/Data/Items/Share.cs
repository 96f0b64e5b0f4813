using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Names the shares of one writer that each include the one before. A compaction of ids does not rename it.</summary>
/// <param name="Generation">The generation of the writer's replica id.</param>
/// <param name="Run">Tells the chains of one id apart, for example before and after its replica was emptied.</param>
public readonly record struct Chain(ulong Generation, long Run)
{
    internal const int WireBytesMin = sizeof(ulong) + 1;

    internal static Chain Read(ref WireReader reader) => new(reader.ReadUInt64(), reader.ReadLong());

    internal void Write(WireWriter writer)
    {
        writer.WriteUInt64(Generation);
        writer.WriteVarint((ulong)Run);
    }
}

/// <summary>The sum of a chain's increments up to a position.</summary>
/// <param name="Position">The counter of the first dot of a write. It orders the sums of a chain.</param>
/// <param name="High">The sum, as far as it fits. For a score, the bits of a double.</param>
/// <param name="Low">The rest of the sum, in units of 2^64. For a score, a second double with the digits that the first lacks.</param>
public readonly record struct Tally(long Position, long High = 0, long Low = 0)
{
    /// <summary>The sum of a counter. It includes what was reset, so it can outgrow 64 bits.</summary>
    internal Int128 Whole => High + ((Int128)Low << 64);

    internal Tally WithWhole(Int128 sum)
    {
        var high = unchecked((long)sum);
        return new Tally(Position, high, (long)((sum - high) >> 64));
    }

    internal static Tally Read(ref WireReader reader) => new(reader.ReadLong(), reader.ReadSigned(), reader.ReadSigned());

    internal void Write(WireWriter writer)
    {
        writer.WriteVarint((ulong)Position);
        writer.WriteSigned(High);
        writer.WriteSigned(Low);
    }
}

/// <summary>One writer's part of a counter or score: what its chain has added, minus what was reset (see <c>ShareRules</c>).</summary>
/// <remarks>
/// <code>
/// payload := 03 chain total base [count chains clock]     the last part only if the share has taken in other chains, see Fold
/// </code>
/// A share of an older version has no chain. It is only a number, and all such shares count.
/// </remarks>
/// <param name="Chain">Of all shares of a chain, only the newest counts.</param>
/// <param name="Total">The sum of the chain with the write that made this share.</param>
/// <param name="Base">The part of the total that does not count any more.</param>
public readonly record struct Share(Chain Chain, Tally Total, Tally Base)
{
    private const byte Kind = 3;

    /// <summary>True if a reset has seen this share or a later one.</summary>
    internal bool IsReset => Base.Position >= Total.Position;

    /// <summary>True if the payload of a counter's value or of a score is a share with a chain.</summary>
    internal static bool Is(ReadOnlySpan<byte> payload) => payload is [Kind, _, ..];

    /// <summary>Reads the payload of a valid item.</summary>
    public static Share Of(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        return Read(ref reader);
    }

    internal static Share Read(ref WireReader reader)
    {
        reader.ReadByte();
        return new Share(Chain.Read(ref reader), Tally.Read(ref reader), Tally.Read(ref reader));
    }

    internal static bool IsValid(ReadOnlySpan<byte> payload)
    {
        if (!Is(payload)) return false;
        var reader = new WireReader(payload);
        Read(ref reader);
        if (!reader.AtEnd) Fold.ReadMerged(ref reader);
        return reader.AtEnd;
    }

    internal void Write(WireWriter writer)
    {
        writer.WriteByte(Kind);
        Chain.Write(writer);
        Total.Write(writer);
        Base.Write(writer);
    }
}
