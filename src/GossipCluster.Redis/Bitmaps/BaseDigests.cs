using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>Hashes stored strings. A large one is hashed once, so that a command on one bit does not read all of it.</summary>
/// <remarks>A large item has its own leaf, which never changes. Its hash is kept for as long as that leaf is in memory.</remarks>
internal static class BaseDigests
{
    private const int RememberedBytesMin = 16 << 10;

    private static readonly ConditionalWeakTable<byte[], Known> OfLeaves = [];

    public static ulong Of(ReadOnlyMemory<byte> text)
    {
        if (text.Length < RememberedBytesMin || !MemoryMarshal.TryGetArray(text, out var place)) return XxHash3.HashToUInt64(text.Span);
        if (OfLeaves.TryGetValue(place.Array!, out var known) && known.Place == place) return known.Digest;

        var digest = XxHash3.HashToUInt64(text.Span);
        OfLeaves.AddOrUpdate(place.Array!, new Known(place, digest));
        return digest;
    }

    private sealed record Known(ArraySegment<byte> Place, ulong Digest);
}
