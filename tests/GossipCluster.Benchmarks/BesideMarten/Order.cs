using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>About 600 bytes of JSON. Marten compiles code for it, so it is public.</summary>
public sealed class Order
{
    public const int OfEachCustomer = 20;
    public const int LineCount = 4;

    public required string Id { get; set; }

    public required string Customer { get; set; }

    public string State { get; set; } = "open";

    public string Note { get; set; } = string.Empty;

    public DateTimeOffset PlacedAt { get; set; }

    public decimal Credit { get; set; }

    public required Address Address { get; set; }

    public List<OrderLine> Lines { get; set; } = [];

    public static string KeyOf(long number) => Invariant($"order-{number}");

    public static string CustomerOf(long number) => Invariant($"customer-{number / OfEachCustomer}");

    public static Order Create(long number) => new()
    {
        Id = KeyOf(number),
        Customer = CustomerOf(number),
        Note = "Leave it at the door.",
        PlacedAt = DateTimeOffset.UnixEpoch.AddYears(50).AddMinutes(number),
        Credit = 100,
        Address = new Address { Street = Invariant($"{number % 997} Harbour Street"), Town = "Springfield", Zip = "12345", Country = "US" },
        Lines = [.. Enumerable.Range(1, LineCount).Select(id => OrderLine.Create(id, product: ((number * 31) + id) % 5_000))],
    };
}

public sealed class Address
{
    public required string Street { get; set; }

    public required string Town { get; set; }

    public required string Zip { get; set; }

    public required string Country { get; set; }
}

public sealed class OrderLine
{
    public int Id { get; set; }

    public required string Sku { get; set; }

    public required string Name { get; set; }

    public int Quantity { get; set; }

    public decimal Price { get; set; }

    public static OrderLine Create(int id, long product) => new()
    {
        Id = id,
        Sku = Invariant($"SKU-{product:D6}"),
        Name = Invariant($"Product number {product}"),
        Quantity = 1,
        Price = 4.99m + (product % 50),
    };
}
