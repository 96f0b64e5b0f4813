using GossipCluster.Benchmarks.BesideCouch;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>Measures a row and its baseline in turn, and compares them within each round.</summary>
internal sealed record Turns(int RoundCount, int Seconds, int WarmUpSeconds, int Connections)
{
    public const string Header = "| row | rate | baseline | share (range) | CPU µs | baseline's CPU µs |";

    /// <summary>Returns a line of the table, with the medians.</summary>
    public async Task<string> CompareAsync(Row row, IContender ours, IContender peer, CancellationToken cancel)
    {
        var own = new Side(ours, row);
        var baseline = row.Smaller is { } smaller ? new Side(ours, smaller) : new Side(peer, row);
        await WarmUpAsync(own);
        await WarmUpAsync(baseline);
        for (var round = 0; round < RoundCount; round++)
        {
            cancel.ThrowIfCancellationRequested();
            await MeasureAsync(round % 2 == 0 ? own : baseline);
            await MeasureAsync(round % 2 == 0 ? baseline : own);
        }

        List<double> shares = [.. own.Rates.Zip(baseline.Rates, (rate, other) => rate / other)];
        var rates = Invariant($"{MedianOf(own.Rates):N0} | {MedianOf(baseline.Rates):N0}");
        var share = Invariant($"{MedianOf(shares):0.00} ({shares.Min():0.00} to {shares.Max():0.00})");
        var cpu = Invariant($"{MedianOf(own.CpuMicroseconds):N0} | {MedianOf(baseline.CpuMicroseconds):N0}");
        return $"| {row.Name} | {rates} | {share} | {cpu} |";
    }

    private static double MedianOf(List<double> figures) => figures.Order().ElementAt(figures.Count / 2);

    /// <summary>.NET compiles the code of a row while it runs. PostgreSQL only has to fill its buffers.</summary>
    private async Task WarmUpAsync(Side side)
    {
        await side.Servers.LoadAsync(side.Row.Set);
        await side.Servers.RunAsync(side.Row, Connections, side.Servers is GossipNodes ? WarmUpSeconds : 1);
        await Rounds.RestAsync(() => side.Servers.Cpu);
    }

    private async Task MeasureAsync(Side side)
    {
        var before = side.Servers.Cpu;
        var (count, rate) = await side.Servers.RunAsync(side.Row, Connections, Seconds);
        if (count < 1) throw new InvalidOperationException($"No request of {side.Row.Name} was answered within a round.");

        await Rounds.RestAsync(() => side.Servers.Cpu);
        side.Rates.Add(rate);
        side.CpuMicroseconds.Add((side.Servers.Cpu - before).TotalMicroseconds / count);
    }

    private sealed record Side(IContender Servers, Row Row)
    {
        public List<double> Rates { get; } = [];

        public List<double> CpuMicroseconds { get; } = [];
    }
}
