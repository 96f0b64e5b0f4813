using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace Tills;

internal sealed record Product(string Name, int Cents);

[KeyPrefix("sale/")]
internal sealed record Sale(string Shop, string Item, int Cents);

/// <summary>An order that a customer picks up. <c>AllShops</c> has each shop that has ever had it.</summary>
[KeyPrefix("order/")]
internal sealed record Order(int Number, string Shop, string Note, List<string> AllShops);

internal sealed record Totals(long Sales = 0, long Cents = 0);

[JsonSerializable(typeof(Product))]
[JsonSerializable(typeof(Sale))]
[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Totals))]
internal sealed partial class TillsJson : JsonSerializerContext;
