using System.Text.Json.Nodes;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideCouch;

/// <summary>Orders of about 500 bytes, with 20 members.</summary>
internal static class Orders
{
    public const int OfEachCustomer = 20;

    private static readonly string[] Texts =
        ["name", "email", "phone", "street", "city", "region", "carrier", "tracking", "payment", "coupon", "channel", "invoice", "note"];

    private static readonly string[] Numbers = ["total", "tax", "shipping", "discount", "weight", "points"];

    public static string KeyOf(int order) => Invariant($"order-{order}");

    public static string CustomerOf(int order) => Invariant($"customer-{order / OfEachCustomer}");

    public static string NewText() => Random.Shared.GetHexString(17);

    /// <summary>The number gives the customer. All other members are random.</summary>
    public static JsonObject Create(int order)
    {
        var json = new JsonObject { ["customer"] = CustomerOf(order) };
        foreach (var member in Texts) json[member] = NewText();
        foreach (var member in Numbers) json[member] = Random.Shared.Next(100_000);
        return json;
    }
}
