using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>
/// The documents whose names have hashes that begin with the same hexadecimal digits (docs/reference/offline-protocol.md#download).
/// </summary>
/// <param name="First">The least hash in the range.</param>
/// <param name="Digits">How many digits all hashes share, 0 to 16.</param>
public readonly record struct NameRange(ulong First, int Digits)
{
    /// <summary>The digits of a whole hash. Such a range has no children.</summary>
    public const int DigitsMax = 16;

    /// <summary>Into how many ranges the next digit divides a range.</summary>
    public const int ChildCount = 16;

    internal static readonly Form<NameRange> Form = Forms.Fields(
        Forms.Fixed64, Forms.Number(0, DigitsMax, "a count of digits"),
        (first, digits) => new NameRange(first, digits), range => (range.First, range.Digits));

    private const int DigitBits = 4;

    /// <summary>The whole bucket.</summary>
    public static NameRange Root => default;

    internal bool IsValid => Digits is >= 0 and <= DigitsMax && Contains(First);

    private int NextDigitShift => DigitBits * (DigitsMax - Digits - 1);

    /// <summary>The first eight bytes of SHA-256, which every platform has.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> name)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(name, hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }

    /// <summary>Reads a prefix of 0 to 16 lowercase hexadecimal digits.</summary>
    public static bool TryParse(string? prefix, out NameRange range)
    {
        range = Root;
        if (prefix is not { Length: <= DigitsMax } || !prefix.All(char.IsAsciiHexDigitLower)) return false;

        var first = ulong.Parse(prefix.PadRight(DigitsMax, '0'), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        range = new NameRange(first, prefix.Length);
        return true;
    }

    /// <summary>The range with one more digit.</summary>
    public NameRange Child(int digit) => new(First | ((ulong)digit << NextDigitShift), Digits + 1);

    /// <summary>True if a hash begins with the range's digits.</summary>
    public bool Contains(ulong hash)
    {
        var mask = Digits == 0 ? 0 : ulong.MaxValue << (DigitBits * (DigitsMax - Digits));
        return (hash & mask) == First;
    }

    /// <summary>The prefix.</summary>
    public override string ToString() => First.ToString("x16", CultureInfo.InvariantCulture)[..Digits];

    /// <summary>The digit of the child that has a hash.</summary>
    internal int NextDigitOf(ulong hash) => (int)((hash >> NextDigitShift) % ChildCount);
}

/// <summary>What a device has in a range.</summary>
/// <param name="Range">The range.</param>
/// <param name="Sum">The sum of its tags there. It is ignored if it lists them.</param>
/// <param name="Tags">All its tags there; null if it gives only their sum.</param>
public sealed record RangeQuestion(NameRange Range, ulong Sum, IReadOnlyList<ulong>? Tags = null);
