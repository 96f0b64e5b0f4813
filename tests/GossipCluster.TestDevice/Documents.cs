using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace GossipCluster.TestDevice;

public sealed record Totals(int Count);

public sealed class Order
{
    public string? Note { get; set; }

    public bool Paid { get; set; }

    public List<string> Tags { get; set; } = [];

    public Dictionary<string, int> Items { get; set; } = [];
}

[KeyPrefix("receipt/")]
public sealed record Receipt(string Note, DayOfWeek Day, DateTime? Paid, IReadOnlyList<Totals> Parts, decimal Total = 2);

public sealed class Tally
{
    public string Name { get; set => field = value.Trim(); } = string.Empty;

    public int Length => Name.Length;

    public Dictionary<DayOfWeek, int> ByDay { get; set; } = [];

    public Dictionary<int, int> ByHour { get; set; } = [];

    [Sum]
    public TimeSpan Spent { get; set; }
}

[JsonSerializable(typeof(Tally))]
[JsonSerializable(typeof(Receipt))]
[JsonSerializable(typeof(Totals))]
[JsonSerializable(typeof(Order))]
internal sealed partial class DeviceJson : JsonSerializerContext;
