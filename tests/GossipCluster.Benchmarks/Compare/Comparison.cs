using System.CommandLine;
using System.Net.Sockets;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>Compares versions of the node on a noisy machine.</summary>
/// <remarks>
/// All clusters run at the same time, and get load one after another in short rounds. Noise that lasts longer than a round hits all of them, so the ratios within a round
/// vary much less than the figures themselves.
/// </remarks>
internal static class Comparison
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(2);

    public static Task<int> RunAsync(string[] args)
    {
        // As in gossip bench. .NET reads the variable once, and the nodes must not inherit it.
        Environment.SetEnvironmentVariable(InlineCompletions, "1");
        new Socket(SocketType.Stream, ProtocolType.Tcp).Dispose();
        Environment.SetEnvironmentVariable(InlineCompletions, null);

        var versions = new Argument<string[]>("versions")
        {
            Description = "Folders of published nodes; the first is the base. "
                + "Each may be followed by ,secret or ,ids or ,disk or ,nodes=N or ,keys=N or ,VARIABLE=VALUE.",
            Arity = ArgumentArity.OneOrMore,
        };
        var names = new Option<string>("--workloads") { Description = $"Of {string.Join(',', Workload.All.Select(one => one.Name))}.", DefaultValueFactory = _ => "write,read,set-add,batch,one-writer" };
        var rounds = new Option<int>("--rounds") { DefaultValueFactory = _ => 7 };
        var keys = new Option<int>("--keys") { Description = "First add so many other counters, and report their cost." };
        var warmUp = new Option<int>("--warm-up") { Description = "Report the rate of the first workload in so many first seconds." };
        var command = new RootCommand("Compares the CPU time of an operation between versions of the node.")
        {
            versions, names, rounds, keys, warmUp,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            Workload[] workloads = [.. parsed.GetValue(names)!.Split(',').Select(Workload.Named)];
            List<Candidate> candidates = [];
            try
            {
                foreach (var version in parsed.GetValue(versions)!)
                {
                    candidates.Add(new Candidate(version, servesRedis: workloads.Any(one => one.Command is not null)));
                    if (parsed.GetValue(warmUp) is > 0 and var seconds)
                        Console.WriteLine(await candidates[^1].WatchWarmUpAsync(workloads[0], seconds, cancel));
                    await candidates[^1].WarmUpAsync(workloads, cancel);
                    if (parsed.GetValue(keys) is > 0 and var count) Console.WriteLine(await candidates[^1].FillAsync(count, cancel));
                }

                Console.WriteLine("| workload | version | CPU: median ratio (least, most) | CPU µs | allocated kB | operations/s | p50 ms | p99 ms |\n| --- | --- | --- | --- | --- | --- | --- | --- |");
                foreach (var workload in workloads) await CompareAsync(candidates, workload, parsed.GetValue(rounds), cancel);
            }
            finally
            {
                foreach (var candidate in candidates) await candidate.DisposeAsync();
            }
        });
        return command.Parse(args).InvokeAsync();
    }

    private static async Task CompareAsync(List<Candidate> candidates, Workload workload, int rounds, CancellationToken cancel)
    {
        if (workload.Name == Workload.LargeKey)
        {
            await CompareLargeKeyAsync(candidates, rounds, cancel);
            return;
        }

        if (workload.Name == Workload.OneElement)
        {
            foreach (var candidate in candidates) Console.WriteLine(await candidate.ChangeElementsAsync(cancel));
            return;
        }

        if (workload.Connections == 0)
        {
            foreach (var line in await Task.WhenAll(candidates.Select(candidate => candidate.RestAsync(cancel)))) Console.WriteLine(line);
            return;
        }

        var samples = candidates.ToDictionary(candidate => candidate, _ => new List<Sample>());
        for (var round = 0; round < rounds; round++)
        {
            foreach (var candidate in round % 2 == 0 ? candidates : Enumerable.Reverse(candidates)) samples[candidate].Add(await candidate.MeasureAsync(workload, RoundTime, cancel));
        }

        foreach (var (candidate, own) in samples)
        {
            double[] ratios = [.. own.Zip(samples[candidates[0]], (sample, standard) => sample.CpuMicroseconds / standard.CpuMicroseconds).Order()];
            Console.WriteLine(
                Invariant($"| {workload.Name} | {candidate.Name} | {ratios[rounds / 2]:0.00} ({ratios[0]:0.00}, {ratios[^1]:0.00}) | {Median(one => one.CpuMicroseconds):0} | ")
                + Invariant($"{Median(one => one.AllocatedBytes) / 1000:0.0} | {Median(one => one.PerSecond):N0} | {Median(one => one.P50):0.00} | {Median(one => one.P99):0.0} |"));

            double Median(Func<Sample, double> figure) => own.Select(figure).Order().ElementAt(rounds / 2);
        }
    }

    /// <summary>Shows how long requests on a large key delay the reads of other keys.</summary>
    private static async Task CompareLargeKeyAsync(List<Candidate> candidates, int rounds, CancellationToken cancel)
    {
        List<(string Step, string Version, (double Took, double SlowestRead) Times)> samples = [];
        foreach (var (name, request) in Enumerable.Range(0, rounds).SelectMany(_ => Workload.OnLargeKey()))
        {
            foreach (var candidate in candidates) samples.Add((name, candidate.Name, await candidate.ProbeAsync(request(), cancel)));
        }

        Console.WriteLine("\n| request | version | median time, ms | slowest read of another key, ms: median (most) |\n| --- | --- | --- | --- |");
        foreach (var step in samples.GroupBy(sample => (sample.Step, sample.Version), sample => sample.Times))
        {
            double[] took = [.. step.Select(times => times.Took).Order()], reads = [.. step.Select(times => times.SlowestRead).Order()];
            Console.WriteLine(Invariant($"| {step.Key.Step} | {step.Key.Version} | {took[took.Length / 2]:N0} | {reads[reads.Length / 2]:N0} ({reads[^1]:N0}) |"));
        }
    }
}

/// <summary>One round on one cluster. CPU time and allocations are for one operation on all nodes together; latencies are in milliseconds.</summary>
internal sealed record Sample(double CpuMicroseconds, double AllocatedBytes, double PerSecond, double P50, double P99);
