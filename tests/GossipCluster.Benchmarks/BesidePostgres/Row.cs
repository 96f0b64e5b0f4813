using GossipCluster.Benchmarks.BesideCouch;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>One operation, as an HTTP request and as SQL.</summary>
/// <remarks>In both, <c>:choice</c> is a random number below <see cref="Choices"/>, and <c>:fresh</c> a new number.</remarks>
internal sealed record Row(string Kind, OrderSet Set)
{
    public string Name => Set.IsAtomic ? $"atomic-{Kind}" : Kind;

    public int Choices { get; private init; } = Set.Count;

    public string Method { get; private init; } = "GET";

    /// <summary>The address within the bucket.</summary>
    public required string Path { get; init; }

    public string Body { get; private init; } = string.Empty;

    public required string Sql { get; init; }

    /// <summary>A text that each answer must have so many times. Without it, a query that finds too little would seem fast.</summary>
    public (string Text, int Times) Expected { get; private init; } = (string.Empty, 0);

    /// <summary>If not null, the row is compared with this one, and not with PostgreSQL.</summary>
    public Row? Smaller { get; private init; }

    /// <summary>A new order, whose customer no query asks for.</summary>
    public static string NewOrder { get; } = OrderSet.Create(0).ToJsonString()
        .Replace(Orders.CustomerOf(0), "new-:choice", StringComparison.Ordinal);

    /// <summary>Rows that need further data come last, so that this data does not slow the others.</summary>
    public static Row[] All(int orders)
    {
        var plain = new OrderSet(IsAtomic: false, orders);
        var atomic = new OrderSet(IsAtomic: true, orders);
        return
        [
            Query(atomic), Query(plain), Read(atomic), Read(plain), Edit(atomic), Edit(plain), Checkout(atomic), Insert(plain),
            Count(atomic with { Indexed = "region" }), Count(plain with { Indexed = "region" }), Growth(atomic), Growth(plain),
        ];
    }

    private static Row Query(OrderSet set) => new("query", set)
    {
        Choices = set.Count / Orders.OfEachCustomer,
        Path = "query?index=/customer&eq=customer-:choice",
        Sql = $"SELECT id, doc FROM {set.Name} WHERE doc->>'customer' = 'customer-' || :choice;",
        Expected = ("\"value\":{", Orders.OfEachCustomer),
    };

    /// <summary>The smaller set gets one more order, and so its own name. The usual set has been changed by the rows that write.</summary>
    private static Row Growth(OrderSet set) =>
        Query(set with { Count = 10 * set.Count }) with { Kind = "growth", Smaller = Query(set with { Count = set.Count + 1 }) };

    private static Row Count(OrderSet set) => new("count", set)
    {
        Choices = set.Count / OrderSet.OfEachRegion,
        Path = "query?count=true&where=%7B%22/region%22:%22region-:choice%22%7D",
        Sql = $"SELECT count(*) FROM {set.Name} WHERE doc->>'region' = 'region-' || :choice;",
        Expected = (Invariant($$"""{"count":{{OrderSet.OfEachRegion}}}"""), 1),
    };

    private static Row Read(OrderSet set) => new("read", set)
    {
        Path = "documents/order-:choice",
        Sql = $"SELECT doc FROM {set.Name} WHERE id = :choice;",
    };

    private static Row Edit(OrderSet set) => new("edit", set)
    {
        Method = "POST",
        Path = "datatypes/order-:choice",
        Body = """{"set":{"/note":":fresh"}}""",
        Sql = $$"""UPDATE {{set.Name}} SET doc = jsonb_set(doc, '{note}', to_jsonb(:fresh::text)) WHERE id = :choice;""",
    };

    private static Row Insert(OrderSet set) => new("insert", set)
    {
        Method = "PUT",
        Path = "documents/order-:fresh",
        Body = NewOrder,
        Sql = $"INSERT INTO {set.Name} (doc) VALUES (replace(:order, 'choice', :choice)::jsonb);",
    };

    private static Row Checkout(OrderSet set) => new("checkout", set)
    {
        Method = "POST",
        Path = "batch",
        Body = """{"operations":[{"key":"order-:choice","op":{"increment":{"/stock":{"by":-1,"at_least":0}}}},"""
            + $$"""{"key":"order-:fresh","op":{"put":{{NewOrder}}},"if_none_match":"*"}]}""",
        Sql = $$"""
            BEGIN;
            UPDATE {{set.Name}} SET doc = jsonb_set(doc, '{stock}', to_jsonb((doc->>'stock')::int - 1))
                WHERE id = :choice AND (doc->>'stock')::int >= 1;
            {{Insert(set).Sql}}
            COMMIT;
            """,
    };
}
