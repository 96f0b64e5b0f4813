namespace GossipCluster.Redis.Geo;

/// <summary>The area of a search, around its centre.</summary>
internal abstract record GeoShape(GeoUnit Unit)
{
    /// <summary>The distance of a point in metres; null if it is outside.</summary>
    public abstract double? Measure(GeoPoint centre, GeoPoint point);

    /// <summary>False only if all of the rectangle is outside.</summary>
    public abstract bool MayTouch(GeoPoint centre, GeoRectangle rectangle);

    private static double ReadLength(Arguments args, string name) =>
        FloatArgument.ScoreOf(args.Next().Span) ?? throw new RedisCommandException($"ERR need numeric {name}");

    internal sealed record Circle(double Radius, GeoUnit Unit) : GeoShape(Unit)
    {
        private double RadiusMetres => Radius * Unit.Metres;

        public static Circle Read(Arguments args)
        {
            var radius = ReadLength(args, "radius");
            if (radius < 0) throw new RedisCommandException("ERR radius cannot be negative");
            return new Circle(radius, GeoUnit.Read(args));
        }

        public override double? Measure(GeoPoint centre, GeoPoint point) =>
            centre.MetresTo(point) is var metres && metres <= RadiusMetres ? metres : null;

        public override bool MayTouch(GeoPoint centre, GeoRectangle rectangle) => rectangle.MetresMin(centre) <= RadiusMetres;
    }

    /// <summary>Its width holds at the latitude of each place, so it spans more degrees towards a pole.</summary>
    internal sealed record Box(double Width, double Height, GeoUnit Unit) : GeoShape(Unit)
    {
        private double EastMetres => Width * Unit.Metres / 2;

        private double NorthMetres => Height * Unit.Metres / 2;

        public static Box Read(Arguments args)
        {
            var width = ReadLength(args, "width");
            var height = ReadLength(args, "height");
            if (width < 0 || height < 0) throw new RedisCommandException("ERR height or width cannot be negative");
            return new Box(width, height, GeoUnit.Read(args));
        }

        public override double? Measure(GeoPoint centre, GeoPoint point)
        {
            var corner = centre with { Latitude = point.Latitude };
            return corner.MetresTo(centre) <= NorthMetres && point.MetresTo(corner) <= EastMetres ? centre.MetresTo(point) : null;
        }

        public override bool MayTouch(GeoPoint centre, GeoRectangle rectangle) =>
            rectangle.NorthMetresMin(centre) <= NorthMetres && rectangle.EastMetresMin(centre) <= EastMetres;
    }
}
