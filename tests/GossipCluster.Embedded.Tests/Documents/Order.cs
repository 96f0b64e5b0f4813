using System.Text.Json;
using System.Text.Json.Serialization;

namespace GossipCluster.Embedded.Tests.Documents;

internal sealed class Order
{
    public string? Customer { get; set; }

    public int Views { get; set; }

    public decimal Total { get; set; }

    public DateTimeOffset Placed { get; set; }

    public Address Address { get; set; } = new("Berlin", Zip: null);

    public List<Line> Lines { get; set; } = [];

    public List<string> Tags { get; set; } = [];

    public Order? Parent { get; set; }
}

internal sealed record Address(string City, string? Zip);

internal sealed record Line(string Item, int Quantity = 1);

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Card), "card")]
internal abstract record Payment(int Amount);

internal sealed record Card(int Amount, string Brand) : Payment(Amount);

[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Payment))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class OrderJson : JsonSerializerContext;
