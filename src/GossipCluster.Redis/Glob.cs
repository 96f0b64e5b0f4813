namespace GossipCluster.Redis;

/// <summary>A pattern of Redis, with <c>*</c>, <c>?</c>, <c>[^a-z]</c> and <c>\</c>.</summary>
/// <param name="pattern">At most 256 bytes. A longer one throws <see cref="RedisCommandException"/>.</param>
public sealed class Glob(ReadOnlyMemory<byte> pattern)
{
    /// <summary>The length of the longest pattern.</summary>
    public const int BytesMax = 256;

    private readonly ReadOnlyMemory<byte> _pattern = pattern.Length <= BytesMax ? pattern : throw new RedisCommandException($"ERR A pattern may have at most {BytesMax} bytes.");

    /// <summary>True if the whole text matches. O(pattern × text), because only the last star is tried again.</summary>
    public bool Matches(ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> rest = _pattern.Span, afterStar = default;
        for (int at = 0, starAt = -1; at < text.Length;)
        {
            if (rest is [(byte)'*', ..])
            {
                afterStar = rest = rest[1..];
                starAt = at;
            }
            else if (rest.IsEmpty || !TakeOne(ref rest, text[at++]))
            {
                if (starAt < 0) return false;
                rest = afterStar;
                at = ++starAt;
            }
        }

        return !rest.ContainsAnyExcept((byte)'*');
    }

    private static bool TakeOne(ref ReadOnlySpan<byte> rest, byte value)
    {
        if (Skip(ref rest, '?')) return true;
        if (!Skip(ref rest, '[')) return TakeLiteral(ref rest) == value;
        var (isNegated, isListed) = (Skip(ref rest, '^'), false);
        while (!rest.IsEmpty && !Skip(ref rest, ']'))
        {
            var first = TakeLiteral(ref rest);
            var last = rest.Length > 1 && Skip(ref rest, '-') ? TakeLiteral(ref rest) : first;
            isListed |= Math.Min(first, last) <= value && value <= Math.Max(first, last);
        }

        return isListed != isNegated;
    }

    private static byte TakeLiteral(ref ReadOnlySpan<byte> rest)
    {
        if (rest.Length > 1) Skip(ref rest, '\\');
        var literal = rest[0];
        rest = rest[1..];
        return literal;
    }

    private static bool Skip(ref ReadOnlySpan<byte> rest, char sign)
    {
        var isNext = rest.StartsWith((byte)sign);
        if (isNext) rest = rest[1..];
        return isNext;
    }
}
