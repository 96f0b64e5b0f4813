using System.Globalization;

namespace GossipCluster.Redis.Geo;

/// <summary>A position on the earth, in degrees.</summary>
/// <remarks>Clients see distances with all their digits, so the order of the floating-point operations matters.</remarks>
internal readonly record struct GeoPoint(double Longitude, double Latitude)
{
    public const double LongitudeMax = 180;

    /// <summary>The edge of the Web Mercator map. Places nearer to a pole cannot be stored.</summary>
    public const double LatitudeMax = 85.05112878;

    public const double AntipodeMetres = Math.PI * EarthRadiusMetres;

    // The earth counts as a sphere, with the radius that Redis uses.
    private const double EarthRadiusMetres = 6372797.560856;

    /// <summary>The point on the opposite side of the earth.</summary>
    public GeoPoint Antipode => new(Longitude - Math.CopySign(LongitudeMax, Longitude), -Latitude);

    public static GeoPoint Read(Arguments args)
    {
        var point = new GeoPoint(args.NextScore(), args.NextScore());
        return Math.Abs(point.Longitude) <= LongitudeMax && Math.Abs(point.Latitude) <= LatitudeMax
            ? point
            : throw new RedisCommandException($"ERR invalid longitude,latitude pair {TextOf(point.Longitude)},{TextOf(point.Latitude)}");

        static string TextOf(double degrees) =>
            double.IsFinite(degrees) ? degrees.ToString("F6", CultureInfo.InvariantCulture) : RedisText.Format(degrees);
    }

    public static double Radians(double degrees) => degrees * (Math.PI / 180);

    /// <summary>The haversine formula, from the differences in radians and the product of the cosines of both latitudes.</summary>
    public static double Metres(double north, double east, double cosines)
    {
        if (east == 0) return EarthRadiusMetres * Math.Abs(north);

        var northSine = Math.Sin(north / 2);
        var eastSine = Math.Sin(east / 2);
        var haversine = (northSine * northSine) + (cosines * eastSine * eastSine);
        return 2 * EarthRadiusMetres * Math.Asin(Math.Sqrt(Math.Min(haversine, 1)));
    }

    public double MetresTo(GeoPoint other) => Metres(
        north: Radians(other.Latitude) - Radians(Latitude),
        east: Radians(other.Longitude) - Radians(Longitude),
        cosines: Math.Cos(Radians(Latitude)) * Math.Cos(Radians(other.Latitude)));

    public RedisReply ToReply() =>
        RedisReply.Many([new RedisReply.Real(Longitude) { IsFixedPoint = true }, new RedisReply.Real(Latitude) { IsFixedPoint = true }]);
}
