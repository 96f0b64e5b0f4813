using System.Text.Json.Serialization;

namespace Shop;

internal sealed record Product(string Name, decimal Price, int Stock);

internal sealed record Line(string Item, int Quantity);

internal sealed record Cart(IReadOnlyList<Line> Lines);

internal sealed record Order(Guid Id, string Customer, IReadOnlyList<Line> Lines, decimal Total);

[JsonSerializable(typeof(Product))]
[JsonSerializable(typeof(Cart))]
[JsonSerializable(typeof(Order))]
internal sealed partial class ShopJson : JsonSerializerContext;
