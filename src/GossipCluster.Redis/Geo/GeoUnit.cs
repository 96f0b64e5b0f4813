using System.Globalization;

namespace GossipCluster.Redis.Geo;

/// <summary>The unit in which a client gives and gets distances.</summary>
internal readonly record struct GeoUnit(double Metres)
{
    public static GeoUnit Metre => new(1);

    public static GeoUnit Read(Arguments args) => args.NextWord() switch
    {
        "M" => Metre,
        "KM" => new(1000),
        "FT" => new(0.3048),

        // Redis leaves out the last 4 mm of a mile.
        "MI" => new(1609.34),
        _ => throw new RedisCommandException("ERR unsupported unit provided. please use M, KM, FT, MI"),
    };

    /// <summary>A distance is a string with four decimal places, also in RESP3.</summary>
    /// <remarks>Redis scales before it rounds. Rounding the exact distance can give another last digit.</remarks>
    public RedisReply ReplyOf(double metres)
    {
        const double Scale = 10_000;
        var rounded = Math.Round(metres / Metres * Scale, MidpointRounding.ToEven) / Scale;
        return RedisReply.Of(rounded.ToString("F4", CultureInfo.InvariantCulture));
    }
}
