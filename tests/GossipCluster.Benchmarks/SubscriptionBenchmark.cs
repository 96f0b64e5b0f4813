using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using GossipCluster.Benchmarks.BesideCouch;
using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>Measures how fast a new subscription handles the orders of a bucket, and what its records take.</summary>
internal static class SubscriptionBenchmark
{
    private const string Plain = "documents";
    private const string Atomic = "atomic";
    private const string Bucket = "orders";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<int> Documents = new("--documents") { Description = "In a bucket.", DefaultValueFactory = _ => 50_000 };
    private static readonly Option<int> RoundCount = new("--rounds") { Description = "The first warms up.", DefaultValueFactory = _ => 4 };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("The rate and the stored bytes of a subscription.") { Programs, Documents, RoundCount };
        command.SetAction(async (parsed, _) =>
        {
            await MeasureBytesAsync(parsed.GetValue(Documents));
            await MeasureRatesAsync(Path.GetFullPath(parsed.GetValue(Programs)!), parsed.GetValue(Documents), parsed.GetValue(RoundCount));
        });
        return command.Parse(args).InvokeAsync();
    }

    private static async Task MeasureBytesAsync(int count)
    {
        const int subscriptions = 4;
        using var node = new InMemoryNode();
        await LoadAsync(node.Client, Plain, count);

        // The first subscription fills the buffers that all of them share.
        await SubscribeAsync(node.Client, "first", Plain, count, deletes: false);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < subscriptions; i++) await SubscribeAsync(node.Client, Invariant($"s{i}"), Plain, count, deletes: false);

        var bytes = (double)(GC.GetTotalMemory(forceFullCollection: true) - before) / subscriptions / count;
        var keyBytes = Enumerable.Range(0, count).Average(order => Orders.KeyOf(order).Length);
        Console.WriteLine(Invariant($"One copy of a record takes {bytes - keyBytes:0} bytes of heap beside its key of {keyBytes:0}."));
    }

    private static async Task MeasureRatesAsync(string programs, int count, int rounds)
    {
        await using var cluster = new GossipStore(programs);
        await cluster.FormAsync();
        Uri[] nodes = [.. Enumerable.Range(0, DocumentStore.NodeCount).Select(cluster.UrlOf)];
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = nodes, RequestTimeout = Patience });
        await client.CreateAtomicTypeAsync(Atomic, "document");
        await LoadAsync(client, Plain, count);
        await LoadAsync(client, Atomic, count);

        Console.WriteLine("| subscription | documents a second | CPU for each, µs: all nodes / application |");
        for (var round = 1; round <= rounds; round++)
        {
            await MeasureAsync(Invariant($"plain-{round}"), Plain, deletes: false);
            await MeasureAsync(Invariant($"atomic-{round}"), Atomic, deletes: false);
        }

        await MeasureAsync("outbox", Atomic, deletes: true);

        async Task MeasureAsync(string name, string type, bool deletes)
        {
            var (nodesBefore, ownBefore) = (cluster.Cpu, Environment.CpuUsage.TotalTime);
            var watch = Stopwatch.StartNew();
            await SubscribeAsync(client, name, type, count, deletes);

            var ofNodes = (cluster.Cpu - nodesBefore).TotalMicroseconds / count;
            var own = (Environment.CpuUsage.TotalTime - ownBefore).TotalMicroseconds / count;
            Console.WriteLine(Invariant($"| {name} | {count / watch.Elapsed.TotalSeconds:0} | {ofNodes:0} / {own:0} |"));
        }
    }

    private static async Task LoadAsync(IGossipCluster store, string type, int count)
    {
        foreach (var orders in Enumerable.Range(0, count).Chunk(100))
        {
            var results = await store.BatchAsync(Array.ConvertAll(orders, PutOf));
            if (results.FirstOrDefault(result => !result.IsDone) is { } failed) throw new HttpRequestException(failed.Body.GetRawText());
        }

        BatchItem PutOf(int order) =>
            new(new DataKey(type, Bucket, Orders.KeyOf(order)), new Operation(new JsonObject { ["put"] = Orders.Create(order) }));
    }

    /// <summary>Includes the start of the application, and its stop, which stores the last records.</summary>
    private static async Task SubscribeAsync(IGossipCluster store, string name, string type, int count, bool deletes)
    {
        var handler = new Handler(count, deletes);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole();
        builder.Services.AddSingleton(store).AddSingleton(handler).AddGossipClusterSubscription<Order, Handler>(name, type, Bucket);
        using var host = builder.Build();
        await host.StartAsync();
        await handler.Done.Task.WaitAsync(Patience);
        await host.StopAsync();
    }

    private sealed record Order(string Customer);

    private sealed class Handler(int count, bool deletes) : IDocumentHandler<Order>
    {
        private readonly Lock _gate = new();
        private readonly HashSet<string> _keys = new(StringComparer.Ordinal);

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task HandleAsync(ChangedDocument<Order> changed, CancellationToken cancel)
        {
            if (deletes) await changed.DeleteAsync(cancel);
            lock (_gate)
            {
                if (_keys.Add(changed.Key) && _keys.Count == count) Done.SetResult();
            }
        }
    }
}
