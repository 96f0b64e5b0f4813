using System.Diagnostics;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideCouch;

/// <summary>A kind of request to a store. <c>Send</c> gets the number of its connection.</summary>
internal sealed record Load(string Name, DocumentStore Store, Func<int, Task> Send);

/// <summary>Runs several loads in turn, in short rounds, and compares each with the first within each round.</summary>
internal static class Rounds
{
    private const int Count = 7;
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan RestCheck = TimeSpan.FromMilliseconds(150);

    public static async Task CompareAsync(int connections, int warmUpRounds, params Load[] loads)
    {
        var samples = loads.ToDictionary(load => load, _ => new List<Sample>());
        for (var round = -warmUpRounds; round < Count; round++)
        {
            foreach (var load in round % 2 == 0 ? loads : Enumerable.Reverse(loads))
            {
                var sample = await MeasureAsync(load, connections);
                if (round >= 0) samples[load].Add(sample);
            }
        }

        Console.WriteLine(Invariant($"\n| {connections} connections | rate | as a ratio (range) | CPU µs | as a ratio (range) |"));
        foreach (var load in loads)
        {
            Console.WriteLine($"| {load.Name} | {Cells(load, one => one.PerSecond)} | {Cells(load, one => one.CpuMicroseconds)} |");
        }

        string Cells(Load load, Func<Sample, double> figure)
        {
            var median = samples[load].Select(figure).Order().ElementAt(Count / 2);
            double[] ratios = [.. samples[load].Zip(samples[loads[0]], (own, first) => figure(own) / figure(first)).Order()];
            return Invariant($"{median:N0} | {ratios[Count / 2]:0.000} ({ratios[0]:0.00} to {ratios[^1]:0.00})");
        }
    }

    private static async Task<Sample> MeasureAsync(Load load, int connections)
    {
        var cpu = load.Store.Cpu;
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, connections).Select(async connection =>
        {
            var count = 0;
            for (; watch.Elapsed < RoundTime; count++) await load.Send(connection);
            return count;
        }));
        var sample = new Sample(counts.Sum() / watch.Elapsed.TotalSeconds, (load.Store.Cpu - cpu).TotalMicroseconds / counts.Sum());
        await RestAsync(() => load.Store.Cpu);
        return sample;
    }

    /// <summary>Work that a round leaves behind, such as compiling or compacting, must not slow the round of another store.</summary>
    public static async Task RestAsync(Func<TimeSpan> cpu)
    {
        for (var checks = 0; checks < 50; checks++)
        {
            var before = cpu();
            await Task.Delay(RestCheck);
            if (cpu() - before < RestCheck / 2) return;
        }
    }

    private sealed record Sample(double PerSecond, double CpuMicroseconds);
}
