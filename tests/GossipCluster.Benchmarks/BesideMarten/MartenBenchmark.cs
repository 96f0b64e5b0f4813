using System.CommandLine;
using GossipCluster.Benchmarks.BesideCouch;
using static System.FormattableString;
using static GossipCluster.Benchmarks.BesidePostgres.PostgresBenchmark;

namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>Runs the same C# through the .NET client and through Marten.</summary>
internal static class MartenBenchmark
{
    private const int WarmCallers = 16;
    private const int StartSeconds = 40;
    private const int FinalSeconds = 10;

    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<int> OrderCount = Number("--orders", "In each store.", 20_000, Order.OfEachCustomer);
    private static readonly Option<int> RoundCount = Number("--rounds", "For each row.", 5);
    private static readonly Option<int> Seconds = Number("--seconds", "Of one store in one round.", 2);
    private static readonly Option<int> WarmUp = Number("--warm-up", "Seconds of load on the nodes before each kind of work.", 15);

    private static readonly Option<int[]> Callers = new("--callers")
    {
        Description = "Each number gets its own rows.",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => [WarmCallers],
    };

    private static readonly Option<string[]> Rows =
        new Option<string[]>("--rows") { Description = "By default, all.", AllowMultipleArgumentsPerToken = true }
            .AcceptOnlyFromAmong([.. Work.All(orderCount: 0).Select(work => work.Name)]);

    private static readonly Option<string> Baseline =
        new("--baseline") { Description = "A folder with another version of the node, to run in place of Marten." };

    private static readonly Option<bool> Start =
        new("--start") { Description = "After the rows, restart the nodes, and print how their rate of edits rises." };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("The .NET client beside Marten. Needs Debian's package postgresql.")
        {
            Programs, Rows, Callers, OrderCount, RoundCount, Seconds, WarmUp, Baseline, Start,
        };
        command.SetAction(CompareAsync);

        // After Ctrl-C, the servers must still be stopped.
        return command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(5) });
    }

    private static async Task CompareAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var ours = new GossipOrders(Path.GetFullPath(parsed.GetValue(Programs)!));
        var other = parsed.GetValue(Baseline);
        await using IOrderStore peer = other is null ? new MartenOrders() : new GossipOrders(Path.GetFullPath(other));
        await ours.LoadAsync(parsed.GetValue(OrderCount));
        await peer.LoadAsync(parsed.GetValue(OrderCount));
        Console.WriteLine($"Nodes: {string.Join(',', ours.ProcessIds)}. Pairs of figures are ours and the baseline's.");
        Console.WriteLine(Contest.Header);

        var all = Work.All(parsed.GetValue(OrderCount));
        var names = parsed.GetValue(Rows)!;
        var warmUp = TimeSpan.FromSeconds(parsed.GetValue(WarmUp));
        var contest = new Contest(ours, peer, parsed.GetValue(RoundCount), TimeSpan.FromSeconds(parsed.GetValue(Seconds)));
        foreach (var work in all.Where(work => names is [] || names.Contains(work.Name, StringComparer.Ordinal)))
        {
            // With Marten, only the client compiles code while it runs.
            await WarmUpAsync(work, ours, warmUp);
            await WarmUpAsync(work, peer, peer is MartenOrders ? warmUp / 2 : warmUp);
            foreach (var callers in parsed.GetValue(Callers)!) Console.WriteLine(await contest.CompareAsync(work, callers, cancel));
        }

        if (parsed.GetValue(Start)) await ShowStartAsync(ours, all.Single(work => work.Name == "edit"));
    }

    private static async Task WarmUpAsync(Work work, IOrderStore store, TimeSpan time)
    {
        await work.RepeatAsync(store, WarmCallers, time);
        await Rounds.RestAsync(() => store.Cpu);
    }

    private static async Task ShowStartAsync(GossipOrders nodes, Work work)
    {
        await nodes.RestartAsync();
        List<double> rates = [];
        while (rates.Count < StartSeconds) rates.Add(await work.RepeatAsync(nodes, WarmCallers, TimeSpan.FromSeconds(1)));

        var final = Contest.MedianOf(rates.TakeLast(FinalSeconds));
        var second = Enumerable.Range(0, rates.Count).First(first => Contest.MedianOf(rates.Skip(first).Take(3)) >= 0.9 * final);
        Console.WriteLine($"Edits in each second after a start: {string.Join(' ', rates)}");
        Console.WriteLine(Invariant($"The nodes reach 90 % of their final rate after {second + 1} s."));
    }
}
