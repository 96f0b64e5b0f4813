using System.Diagnostics;
using GossipCluster.Benchmarks.BesideCouch;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>Runs some work on two stores in turn, and compares them within each round.</summary>
/// <remarks>
/// Servers go on working after their turn. That CPU time, divided by the number of cores, is added to the time of their own turn, and is
/// taken from the turn of the other store that it has slowed.
/// </remarks>
internal sealed record Contest(IOrderStore Ours, IOrderStore Peer, int RoundCount, TimeSpan TurnTime)
{
    public const string Header = "| work | callers | rate | baseline | share (range) | servers' CPU µs | client's CPU µs | client's kB |";

    /// <summary>Returns a line of the table, with the medians.</summary>
    public async Task<string> CompareAsync(Work work, int callers, CancellationToken cancel)
    {
        List<Turn> own = [];
        List<Turn> baseline = [];
        for (var round = 0; round < RoundCount; round++)
        {
            cancel.ThrowIfCancellationRequested();
            if (round % 2 == 0) own.Add(await RunAsync(work, callers, Ours, Peer));
            baseline.Add(await RunAsync(work, callers, Peer, Ours));
            if (round % 2 != 0) own.Add(await RunAsync(work, callers, Ours, Peer));

            own[round] = own[round].With(baseline[round].CpuOfOther);
            baseline[round] = baseline[round].With(own[round].CpuOfOther);
        }

        List<double> shares = [.. own.Zip(baseline, (one, other) => one.Rate / other.Rate)];
        var rates = Invariant($"{MedianOf(own.Select(turn => turn.Rate)):N0} | {MedianOf(baseline.Select(turn => turn.Rate)):N0}");
        var share = Invariant($"{MedianOf(shares):0.00} ({shares.Min():0.00} to {shares.Max():0.00})");
        var cpu = $"{ForEachRun(turn => turn.ServerCpu.TotalMicroseconds)} | {ForEachRun(turn => turn.ClientCpu.TotalMicroseconds)}";
        return Invariant($"| {work.Name} | {callers} | {rates} | {share} | {cpu} | {ForEachRun(turn => turn.Allocated / 1000.0)} |");

        string ForEachRun(Func<Turn, double> total) => string.Join(" and ", new[] { own, baseline }
            .Select(turns => Invariant($"{MedianOf(turns.Select(turn => total(turn) / turn.Count)):N0}")));
    }

    public static double MedianOf(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return sorted[sorted.Length / 2];
    }

    private async Task<Turn> RunAsync(Work work, int callers, IOrderStore store, IOrderStore other)
    {
        var serversBefore = store.Cpu;
        var otherBefore = other.Cpu;
        var clientBefore = Environment.CpuUsage.TotalTime;
        var allocatedBefore = GC.GetTotalAllocatedBytes(precise: true);
        var startedAt = Stopwatch.GetTimestamp();

        var count = await work.RepeatAsync(store, callers, TurnTime);

        var time = Stopwatch.GetElapsedTime(startedAt);
        var allocated = GC.GetTotalAllocatedBytes(precise: true) - allocatedBefore;
        var clientCpu = Environment.CpuUsage.TotalTime - clientBefore;
        var serversAfter = store.Cpu;
        var cpuOfOther = other.Cpu - otherBefore;
        var ownTime = time - (cpuOfOther / Environment.ProcessorCount);

        await Rounds.RestAsync(() => store.Cpu);
        return new Turn(count, ownTime, serversAfter - serversBefore, clientCpu, allocated, cpuOfOther).With(store.Cpu - serversAfter);
    }

    private sealed record Turn(int Count, TimeSpan Time, TimeSpan ServerCpu, TimeSpan ClientCpu, long Allocated, TimeSpan CpuOfOther)
    {
        public double Rate => Count / Time.TotalSeconds;

        /// <summary>Adds what its servers have done outside the turn.</summary>
        public Turn With(TimeSpan cpu) => this with { Time = Time + (cpu / Environment.ProcessorCount), ServerCpu = ServerCpu + cpu };
    }
}
