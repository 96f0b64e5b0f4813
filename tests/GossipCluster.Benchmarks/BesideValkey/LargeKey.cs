using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideValkey;

/// <summary>A command whose time should hardly depend on the size of its key.</summary>
/// <param name="Name">The title of its row.</param>
/// <param name="IsAtomic">True if it needs an atomic database.</param>
/// <param name="Size">The full size.</param>
/// <param name="Fill">The pipelines that create the key for a size.</param>
/// <param name="Next">For a size: a command that prepares the key, and the one to measure.</param>
internal sealed record LargeKey(
    string Name, bool IsAtomic, int Size, Func<int, IEnumerable<string>> Fill, Func<int, (string Before, string Measured)> Next)
{
    private const int Step = 500;

    // The area grows with the places, so that a search finds about 25 of them at any size.
    private const double PlacesInSquareDegree = 100_000;

    public static IReadOnlyList<LargeKey> All { get; } =
    [
        new("XACK with 100,000 pending entries", IsAtomic: true, 100_000, FillPending, Acknowledge),
        new("SETBIT in 4 MB", IsAtomic: false, 4_000_000, FillBitmap, SetBit),
        new("GEOSEARCH among 500,000 places", IsAtomic: false, 500_000, FillPlaces, Search),
    ];

    private static IEnumerable<string> FillPending(int size)
    {
        yield return Invariant($"XGROUP CREATE pending-{size} workers $ MKSTREAM");
        foreach (var ids in Enumerable.Range(1, size).Chunk(Step))
        {
            yield return string.Join("; ", ids.Select(id => Invariant($"XADD pending-{size} {id}-0 body x")));
            yield return Invariant($"XREADGROUP GROUP workers one COUNT {Step} STREAMS pending-{size} >");
        }
    }

    /// <summary>The claim makes an entry pending again if it was acknowledged before.</summary>
    private static (string, string) Acknowledge(int size)
    {
        var id = 1 + Random.Shared.Next(size);
        return (Invariant($"XCLAIM pending-{size} workers one 0 {id}-0 FORCE"), Invariant($"XACK pending-{size} workers {id}-0"));
    }

    private static IEnumerable<string> FillBitmap(int size) =>
        Enumerable.Range(0, 10).Select(_ => Invariant($"APPEND bits-{size} {Random.Shared.GetHexString(size / 10)}"));

    private static (string, string) SetBit(int size)
    {
        var offset = Random.Shared.Next(8 * size);
        return (Invariant($"SETBIT bits-{size} {offset} 0"), Invariant($"SETBIT bits-{size} {offset} 1"));
    }

    private static IEnumerable<string> FillPlaces(int size) => Enumerable.Range(0, size).Chunk(Step).Select(places => Move(size, places));

    private static (string, string) Search(int size) =>
        (Move(size, Random.Shared.Next(size)), Invariant($"GEOSEARCH places-{size} FROMLONLAT {PointOf(size)} BYRADIUS 1 km ASC"));

    private static string Move(int size, params int[] places)
    {
        var members = places.Select(place => Invariant($"{PointOf(size)} place-{place}"));
        return Invariant($"GEOADD places-{size} {string.Join(' ', members)}");
    }

    private static string PointOf(int size)
    {
        var degrees = Math.Sqrt(size / PlacesInSquareDegree);
        return Invariant($"{degrees * Random.Shared.NextDouble():F6} {degrees * Random.Shared.NextDouble():F6}");
    }
}
