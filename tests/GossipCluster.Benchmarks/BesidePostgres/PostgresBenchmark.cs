using System.CommandLine;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>Measures reads, writes and queries of documents, beside PostgreSQL's <c>jsonb</c>.</summary>
internal static class PostgresBenchmark
{
    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<int> OrderCount = Number("--orders", "In each bucket.", 50_000, OrderSet.OfEachRegion);
    private static readonly Option<int> RoundCount = Number("--rounds", "For each row.", 3);
    private static readonly Option<int> Seconds = Number("--seconds", "Of one side in one round.", 4);
    private static readonly Option<int> WarmUp = Number("--warm-up", "Seconds of load on the nodes before each row.", 20);
    private static readonly Option<int> Connections = Number("--connections", "All go to one server.", 32);

    private static readonly Option<string[]> Rows =
        new Option<string[]>("--rows") { Description = "By default, all.", AllowMultipleArgumentsPerToken = true }
            .AcceptOnlyFromAmong([.. Row.All(orders: 0).Select(row => row.Name)]);

    private static readonly Option<string> Baseline =
        new("--baseline") { Description = "The folder of another published node, which takes the place of PostgreSQL." };

    private static readonly Option<bool> Keep =
        new("--keep") { Description = "For profiling: only load the nodes, print the command of each row, and wait for Ctrl-C." };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("Documents and queries, beside PostgreSQL. Needs Debian's packages postgresql and wrk.")
        {
            Programs, Rows, OrderCount, RoundCount, Seconds, WarmUp, Connections, Baseline, Keep,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            var names = parsed.GetValue(Rows)!;
            var rows = Row.All(parsed.GetValue(OrderCount)).Where(row => names is [] || names.Contains(row.Name, StringComparer.Ordinal));
            var turns = new Turns(
                parsed.GetValue(RoundCount), parsed.GetValue(Seconds), parsed.GetValue(WarmUp), parsed.GetValue(Connections));

            await using var nodes = new GossipNodes(Path.GetFullPath(parsed.GetValue(Programs)!));
            await nodes.FormAsync();
            if (parsed.GetValue(Keep)) await KeepAsync(nodes, rows, turns, cancel);
            else if (parsed.GetValue(Baseline) is { } baseline) await CompareWithNodesAsync(nodes, baseline, rows, turns, cancel);
            else await CompareAsync(nodes, rows, turns, cancel);
        });

        // After Ctrl-C, the servers must still be stopped.
        return command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(5) });
    }

    private static async Task CompareAsync(GossipNodes nodes, IEnumerable<Row> rows, Turns turns, CancellationToken cancel)
    {
        await using var postgres = new PostgresServers();
        await postgres.StartAsync();
        Console.WriteLine("The baseline is PostgreSQL. For growth, it is the same query on a tenth of the orders.");
        Console.WriteLine(Turns.Header);
        foreach (var row in rows) Console.WriteLine(await turns.CompareAsync(row, nodes, postgres, cancel));
    }

    private static async Task CompareWithNodesAsync(
        GossipNodes nodes, string folder, IEnumerable<Row> rows, Turns turns, CancellationToken cancel)
    {
        await using var baseline = new GossipNodes(Path.GetFullPath(folder));
        await baseline.FormAsync();
        Console.WriteLine($"The baseline is the node in {folder}. For growth, it is the same query on a tenth of the orders.");
        Console.WriteLine(Turns.Header);
        foreach (var row in rows) Console.WriteLine(await turns.CompareAsync(row, nodes, baseline, cancel));
    }

    private static async Task KeepAsync(GossipNodes nodes, IEnumerable<Row> rows, Turns turns, CancellationToken cancel)
    {
        foreach (var row in rows)
        {
            await nodes.LoadAsync(row.Set);
            var words = nodes.CommandOf(row, turns.Connections, turns.Seconds).Select(word => $"'{word}'");
            Console.WriteLine($"{row.Name}: {string.Join(' ', words)}");
        }

        Console.WriteLine($"processes: {string.Join(',', nodes.ProcessIds)}");
        await Task.Delay(Timeout.Infinite, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public static Option<int> Number(string name, string description, int standard, int least = 1)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => standard };
        option.Validators.Add(given =>
        {
            if (given.GetValueOrDefault<int>() < least) given.AddError(Invariant($"{name} must be at least {least}."));
        });
        return option;
    }
}
