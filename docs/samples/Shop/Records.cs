using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace Shop;

[JsonConverter(typeof(JsonStringEnumConverter<OrderState>))]
internal enum OrderState
{
    Open,
    Shipped,
}

[KeyPrefix("customer/")]
internal sealed record Customer(string Email);

[KeyPrefix("product/")]
internal sealed record Product(string Name, decimal Price, int Stock);

internal sealed record Line(Guid Id, string Item, int Quantity);

internal sealed record Cart(ImmutableList<Line> Lines);

[KeyPrefix("order/")]
internal sealed record Order(Guid Id, string Customer, DateTimeOffset Placed, IReadOnlyList<Line> Lines, decimal Total)
{
    public long Number { get; init; }

    public OrderState State { get; init; }
}

internal sealed record OrderList(long Count, IEnumerable<Order> Orders, string? Next);

/// <summary>Says that a line of a cart was ordered.</summary>
[KeyPrefix("sold/")]
internal sealed record Sold(Guid OrderId);

/// <summary>A mail that is still to be sent.</summary>
[KeyPrefix("outbox/")]
internal sealed record Confirmation(Guid OrderId, string To);

[JsonSerializable(typeof(Customer))]
[JsonSerializable(typeof(Confirmation))]
[JsonSerializable(typeof(Product))]
[JsonSerializable(typeof(Cart))]
[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Sold))]
internal sealed partial class ShopJson : JsonSerializerContext;
