using System.Diagnostics;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>How a write treats a number that does not fit into its field.</summary>
internal enum Overflow
{
    Wrap,
    Saturate,
    Fail,
}

/// <summary>An integer inside a string. Offset and width are in bits.</summary>
internal readonly record struct BitField(long Offset, int Width, bool IsSigned)
{
    private const int WidthMax = 64;

    private long Max => (long)((1UL << (IsSigned ? Width - 1 : Width)) - 1);

    private long Min => IsSigned ? -Max - 1 : 0;

    /// <summary>Reads a type such as <c>u16</c>, and an offset in bits or, after <c>#</c>, in fields.</summary>
    public static BitField Parse(Arguments args)
    {
        var type = args.Next().Span;
        var isSigned = type is [(byte)'i', ..];
        var width = type is [(byte)'i' or (byte)'u', .. var digits] ? RedisText.IntegerOf(digits) ?? 0 : 0;
        if (width < 1 || width > (isSigned ? WidthMax : WidthMax - 1))
        {
            throw new RedisCommandException(
                "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
        }

        var place = args.Next().Span;
        var offset = place is [(byte)'#', .. var index] ? BitCommands.OffsetOf(index, (int)width) : BitCommands.OffsetOf(place);
        return new BitField(offset, (int)width, isSigned);
    }

    public long Read(BitmapDraft bitmap) => NumberOf(bitmap.Read(Offset, Width));

    /// <summary>Returns the number that was written; null if the field stays as it is.</summary>
    public long? Write(BitmapDraft bitmap, Int128 wanted, Overflow overflow)
    {
        var nearest = (long)Int128.Clamp(wanted, Min, Max);
        long? fitted = overflow switch
        {
            Overflow.Wrap => NumberOf(ulong.CreateTruncating(wanted)),
            Overflow.Saturate => nearest,
            Overflow.Fail => nearest == wanted ? nearest : null,
            _ => throw new UnreachableException($"No overflow {overflow}."),
        };
        if (fitted is { } number) bitmap.Write(Offset, Width, unchecked((ulong)number));
        return fitted;
    }

    private long NumberOf(ulong bits)
    {
        var unused = WidthMax - Width;
        var atTop = unchecked((long)bits) << unused;
        return IsSigned ? atTop >> unused : atTop >>> unused;
    }
}
