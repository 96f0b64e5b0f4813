using System.Text.Json.Serialization;

namespace GossipCluster.TestDevice;

public sealed record Totals(int Count);

public sealed class Order
{
    public string? Note { get; set; }

    public bool Paid { get; set; }

    public List<string> Tags { get; set; } = [];

    public Dictionary<string, int> Items { get; set; } = [];
}

[JsonSerializable(typeof(Totals))]
[JsonSerializable(typeof(Order))]
internal sealed partial class DeviceJson : JsonSerializerContext;
