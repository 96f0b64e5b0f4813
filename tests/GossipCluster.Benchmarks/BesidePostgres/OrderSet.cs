using System.Text.Json.Nodes;
using GossipCluster.Benchmarks.BesideCouch;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>A bucket or a table of <see cref="Orders"/>, with an index on one member.</summary>
internal sealed record OrderSet(bool IsAtomic, int Count, string Indexed = "customer")
{
    public const int OfEachRegion = 5_000;

    public string Name => Invariant($"{(IsAtomic ? "atomic" : "plain")}_{Indexed}_{Count}");

    /// <summary>Each order also serves as a product, whose stock no run can sell out.</summary>
    public static JsonObject Create(int order)
    {
        var json = Orders.Create(order);
        json.Remove("points");
        json["stock"] = 999_999;
        json["region"] = Invariant($"region-{order / OfEachRegion}");
        return json;
    }
}
