namespace GossipCluster.Redis.Geo;

/// <summary>The score of a place: the bits of its column and its row on a grid, in turn. Scores with one prefix form a rectangle.</summary>
internal static class Geohash
{
    /// <summary>The grid needs 52 bits. As in Redis, the highest longitude and latitude lie just beyond it, and need two more.</summary>
    public const int BitsMax = GridBits + 2;

    private const int GridBits = 52;
    private const double SideCells = 1 << (GridBits / 2);
    private const int LetterBits = 5;
    private const string Letters = "0123456789bcdefghjkmnpqrstuvwxyz";

    // Alternating runs of 1, 2, 4, ... zeros and ones.
    private static ReadOnlySpan<ulong> Runs =>
        [ulong.MaxValue / 3, ulong.MaxValue / 5, ulong.MaxValue / 17, ulong.MaxValue / 257, ulong.MaxValue / 65537, uint.MaxValue];

    public static double ScoreOf(GeoPoint point) => BitsOf(point, GeoPoint.LatitudeMax);

    /// <summary>The middle of a cell of the grid. ZADD can store any score, so every number gives a valid point.</summary>
    public static GeoPoint PointOf(double score) => PointOf(unchecked((ulong)long.CreateSaturating(score)));

    /// <inheritdoc cref="PointOf(double)"/>
    public static GeoPoint PointOf(ulong bits) =>
        new(MiddleOf(Gather(bits >> 1), GeoPoint.LongitudeMax), MiddleOf(Gather(bits), GeoPoint.LatitudeMax));

    /// <summary>The standard geohash, whose grid reaches the poles. Redis adds a zero to its ten letters.</summary>
    public static string TextOf(GeoPoint point)
    {
        var bits = BitsOf(point, latitudeMax: 90);
        var letters = Enumerable.Range(1, GridBits / LetterBits)
            .Select(place => Letters[(int)((bits >> (GridBits - (place * LetterBits))) % (ulong)Letters.Length)]);
        return string.Concat(letters.Append('0'));
    }

    private static ulong BitsOf(GeoPoint point, double latitudeMax) =>
        (Spread(CellOf(point.Longitude, GeoPoint.LongitudeMax)) << 1) | Spread(CellOf(point.Latitude, latitudeMax));

    private static ulong CellOf(double degrees, double max) => (ulong)((degrees + max) / (2 * max) * SideCells);

    private static double MiddleOf(ulong cell, double max) => Math.Min((EdgeOf(cell, max) + EdgeOf(cell + 1, max)) / 2, max);

    private static double EdgeOf(ulong cell, double max) => (cell / SideCells * (2 * max)) - max;

    /// <summary>Moves bit n to place 2n.</summary>
    private static ulong Spread(ulong bits)
    {
        for (var level = Runs.Length - 2; level >= 0; level--) bits = (bits | (bits << (1 << level))) & Runs[level];
        return bits;
    }

    /// <summary>Moves bit 2n to place n.</summary>
    private static ulong Gather(ulong bits)
    {
        bits &= Runs[0];
        for (var level = 0; level < Runs.Length - 1; level++) bits = (bits | (bits >> (1 << level))) & Runs[level + 1];
        return bits;
    }
}
