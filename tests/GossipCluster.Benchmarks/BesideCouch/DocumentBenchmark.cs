using System.CommandLine;
using System.Text.Json;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideCouch;

/// <summary>Measures edits, indexes and queries of documents, beside CouchDB.</summary>
internal sealed class DocumentBenchmark(string programs, GossipStore ours, CouchStore couch)
{
    private const int Writers = 64;
    private const int OrdersOfWriter = 100;
    private const int EditedOrders = Writers * OrdersOfWriter;
    private const int SplitOrders = 1_000;

    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Argument<string> Couch = new("couchdb") { Description = "Has bin/couchdb and etc/default.ini." };
    private static readonly Option<string> Parts = new("--parts") { DefaultValueFactory = _ => "split,edits,indexes,queries" };
    private static readonly Option<int> Queried = new("--orders") { Description = "For queries.", DefaultValueFactory = _ => 200_000 };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("Documents and queries, beside CouchDB.") { Programs, Couch, Parts, Queried };
        command.SetAction(async (parsed, _) =>
        {
            var programs = Path.GetFullPath(parsed.GetValue(Programs)!);
            await using var ours = new GossipStore(programs);
            await using var couch = new CouchStore(Path.GetFullPath(parsed.GetValue(Couch)!));
            await Task.WhenAll(ours.FormAsync(), couch.FormAsync());

            var benchmark = new DocumentBenchmark(programs, ours, couch);
            foreach (var part in parsed.GetValue(Parts)!.Split(',')) await benchmark.RunAsync(part, parsed.GetValue(Queried));
        });
        return command.Parse(args).InvokeAsync();
    }

    /// <summary>Each writer has its own orders, so that CouchDB never has to repeat an edit.</summary>
    private static int OrderOf(int writer) => (writer * OrdersOfWriter) + Random.Shared.Next(OrdersOfWriter);

    private static Load Edits(string name, DocumentStore store, string collection, string member) =>
        new(name, store, writer => store.EditAsync(writer, collection, OrderOf(writer), member, Orders.NewText()));

    private static async Task<Load> QueriesAsync(string name, DocumentStore store, int orders)
    {
        await store.LoadAsync("queried", orders, "customer");
        return new Load(Invariant($"{name}, 20 of {orders:N0}"), store, async connection =>
        {
            var found = await store.QueryAsync(connection, "queried", Orders.CustomerOf(Random.Shared.Next(orders)));
            if (found != Orders.OfEachCustomer) throw new InvalidOperationException(Invariant($"{name} found {found} orders."));
        });
    }

    /// <summary>The sides run one after the other. So neither can reach the other, and both stores are split in the same way.</summary>
    private static async Task SplitAsync(string name, DocumentStore store)
    {
        await store.LoadAsync("split", SplitOrders);
        await store.RunOnlyAsync(0, 1);
        await Parallel.ForAsync(0, SplitOrders, async (order, _) => await store.EditAsync(0, "split", order, "note", "left"));
        await store.RunOnlyAsync(2);
        await Parallel.ForAsync(0, SplitOrders, async (order, _) => await store.EditAsync(2, "split", order, "city", "right", copies: 1));
        await store.RunOnlyAsync(0, 1, 2);

        // The first pass repairs the copies.
        var read = new JsonElement[SplitOrders];
        for (var pass = 0; pass < 2; pass++)
            await Parallel.ForAsync(0, SplitOrders, async (order, _) => read[order] = await store.ReadAsync("split", order));

        var whole = read.Count(order => order.GetProperty("note").ValueEquals("left") && order.GetProperty("city").ValueEquals("right"));
        var conflicts = read.Count(order => order.TryGetProperty("_conflicts", out _));
        Console.WriteLine(Invariant($"{name}: {whole} of {SplitOrders} orders show both edits, and {conflicts} have a conflict."));
    }

    private Task RunAsync(string part, int queried) => part switch
    {
        "split" => Task.WhenAll(SplitAsync("GossipCluster", ours), SplitAsync("CouchDB", couch)),
        "edits" => CompareEditsAsync(),
        "indexes" => CompareIndexesAsync(),
        "queries" => CompareQueriesAsync(queried),
        _ => throw new ArgumentException($"There is no part '{part}'.", nameof(part)),
    };

    private async Task CompareEditsAsync()
    {
        await ours.LoadMapsAsync(EditedOrders);
        await ours.LoadAsync("edited", EditedOrders);
        await couch.LoadAsync("edited", EditedOrders);
        await Rounds.CompareAsync(
            Writers,
            warmUpRounds: 7,
            Edits("edit of one member", ours, "edited", "note"),
            new Load("update of a map", ours, writer => ours.UpdateMapAsync(writer, OrderOf(writer), "note", Orders.NewText())),
            Edits("CouchDB, read and write", couch, "edited", "note"));
    }

    private async Task CompareIndexesAsync()
    {
        await ours.LoadAsync("plain", EditedOrders);
        await ours.LoadAsync("indexed", EditedOrders, "customer", "total");
        await Rounds.CompareAsync(Writers, warmUpRounds: 2, Puts("plain"), Puts("indexed"));
        await Rounds.CompareAsync(
            Writers, warmUpRounds: 1, Edits("edit, plain", ours, "plain", "customer"), Edits("edit, indexed", ours, "indexed", "customer"));

        // Each put changes both indexed members.
        Load Puts(string collection) => new(
            $"put, {collection}", ours, writer => ours.PutAsync(writer, collection, OrderOf(writer), Orders.Create(Random.Shared.Next())));
    }

    private async Task CompareQueriesAsync(int orders)
    {
        await using var smaller = new GossipStore(programs);
        await smaller.FormAsync();
        Load[] loads =
        [
            await QueriesAsync("GossipCluster", ours, orders),
            await QueriesAsync("GossipCluster", smaller, orders / 10),
            await QueriesAsync("CouchDB", couch, orders),
        ];
        await couch.WaitUntilIdleAsync();
        await Rounds.CompareAsync(connections: 16, warmUpRounds: 5, loads);
        await Rounds.CompareAsync(connections: 1, warmUpRounds: 0, loads);
    }
}
