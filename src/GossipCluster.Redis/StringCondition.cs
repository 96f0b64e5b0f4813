using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace GossipCluster.Redis;

/// <summary>The comparison of a conditional SET or DELEX.</summary>
internal readonly record struct StringCondition(string Option, ReadOnlyMemory<byte> Operand)
{
    public static readonly string[] Options = ["IFEQ", "IFNE", "IFDEQ", "IFDNE"];

    private const int DigestLength = 16;

    /// <summary>Reads a condition if one comes next.</summary>
    public static StringCondition? Take(Arguments args)
    {
        foreach (var option in Options)
        {
            if (args.Take(option)) return new StringCondition(option, args.Next());
        }

        return null;
    }

    /// <summary>Clients can compute the same digest, so the function is that of Redis.</summary>
    public static string DigestOf(ReadOnlyMemory<byte> text) =>
        XxHash3.HashToUInt64(text.Span).ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>A missing key equals nothing.</summary>
    public bool HoldsFor(ReadOnlyMemory<byte>? value) => (value is { } text && Matches(text)) == (Option is "IFEQ" or "IFDEQ");

    private bool Matches(ReadOnlyMemory<byte> text) => Option is "IFEQ" or "IFNE" ? text.Span.SequenceEqual(Operand.Span)
        : Operand.Length == DigestLength ? Ascii.EqualsIgnoreCase(Operand.Span, DigestOf(text))
        : throw new RedisCommandException($"ERR must be exactly {DigestLength} hexadecimal characters");
}
