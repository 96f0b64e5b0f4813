namespace GossipCluster.Redis.Geo;

/// <summary>The area of all scores with one prefix. It never crosses the date line. Its bounds hold for each of its points.</summary>
internal readonly record struct GeoRectangle(GeoPoint SouthWest, GeoPoint NorthEast)
{
    // Covers rounding, which costs the haversine formula some decimetres between opposite points.
    private const double MarginMetres = 1;

    // Meridians are closest to each other at the edge that faces a pole.
    private double CosineMin => Math.Cos(GeoPoint.Radians(Math.Max(-SouthWest.Latitude, NorthEast.Latitude)));

    public double MetresMin(GeoPoint from) =>
        GeoPoint.Metres(NorthGap(from), EastGap(from), CosineMin * Math.Cos(GeoPoint.Radians(from.Latitude))) - MarginMetres;

    public double MetresMax(GeoPoint from) => GeoPoint.AntipodeMetres - MetresMin(from.Antipode);

    /// <summary>A lower bound of the distance to the latitude of a point.</summary>
    public double NorthMetresMin(GeoPoint from) => GeoPoint.Metres(NorthGap(from), east: 0, cosines: 0) - MarginMetres;

    /// <summary>A lower bound of the distance to the longitude of a point, at the same latitude.</summary>
    public double EastMetresMin(GeoPoint from) => GeoPoint.Metres(north: 0, EastGap(from), CosineMin * CosineMin) - MarginMetres;

    private static double ShorterWay(double degrees) => Math.Min(Math.Abs(degrees), 360 - Math.Abs(degrees));

    private double NorthGap(GeoPoint from) =>
        GeoPoint.Radians(from.Latitude - Math.Clamp(from.Latitude, SouthWest.Latitude, NorthEast.Latitude));

    private double EastGap(GeoPoint from) => from.Longitude >= SouthWest.Longitude && from.Longitude <= NorthEast.Longitude
        ? 0
        : GeoPoint.Radians(Math.Min(ShorterWay(from.Longitude - SouthWest.Longitude), ShorterWay(from.Longitude - NorthEast.Longitude)));
}
