using System.Text.Json.Serialization;

namespace Tills;

internal sealed record Product(string Name, int Cents);

internal sealed record Sale(string Till, string Item, int Cents);

internal sealed record Totals(long Sales = 0, long Cents = 0);

[JsonSerializable(typeof(Product))]
[JsonSerializable(typeof(Sale))]
[JsonSerializable(typeof(Totals))]
internal sealed partial class TillsJson : JsonSerializerContext;
