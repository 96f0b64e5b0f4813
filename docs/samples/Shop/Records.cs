using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Shop;

internal sealed record Product(string Name, decimal Price, int Stock);

internal sealed record Line(Guid Id, string Item, int Quantity);

internal sealed record Cart(ImmutableList<Line> Lines);

internal sealed record Order(Guid Id, string Customer, IReadOnlyList<Line> Lines, decimal Total);

/// <summary>Says that a line of a cart was ordered.</summary>
internal sealed record Sold(Guid OrderId);

[JsonSerializable(typeof(Product))]
[JsonSerializable(typeof(Cart))]
[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Sold))]
internal sealed partial class ShopJson : JsonSerializerContext;
