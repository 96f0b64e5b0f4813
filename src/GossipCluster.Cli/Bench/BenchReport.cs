using System.Globalization;
using System.Text.Json;
using static System.FormattableString;

namespace GossipCluster.Cli.Bench;

/// <summary>The result of a run, for people and for programs.</summary>
internal static class BenchReport
{
    public static string Text(LoadGenerator run)
    {
        var settings = run.Settings;
        var pace = settings.Rate is { } rate ? Invariant($"{rate:N0} ops/s due") : "as fast as answered";
        var rows = (run.Operations.Count > 1 ? run.Operations.Append(run.Total) : run.Operations).Select(operation => (string[])
        [
            operation.Name,
            Number(PerSecond(run, operation)),
            .. ((double[])[50, 90, 99, 99.9, 100]).Select(percentile => Latency(operation, percentile)),
            Number(operation.Failed),
        ]);
        List<string> lines =
        [
            Invariant($"{settings.Type}, {settings.KeyCount:N0} keys {settings.Distribution}, {settings.Connections} connections, batch {settings.Batch}, ")
                + Invariant($"{pace}, {run.Measured.TotalSeconds:0.#} s measured"),
            "",
            .. PlainTable.Lines(["operation", "ops/s", "p50", "p90", "p99", "p99.9", "max", "failed"], [.. rows]),
            "",
            $"outcomes: {string.Join(", ", run.Total.Outcomes.Select(outcome => $"{outcome.Key} {Number(outcome.Value)}"))}",
        ];
        if (run.NotSent > 0) lines.Add($"not sent in time: {Number(run.NotSent)} requests. The cluster, or --connections, is not enough for this rate.");
        foreach (var (pid, cpu) in run.Cpu)
        {
            var process = pid == Environment.ProcessId ? "this load generator" : $"process {pid}";
            lines.Add(Invariant($"CPU of {process}: {cpu.TotalSeconds:0.00} s, {CpuEach(run, cpu):0.0} µs per operation"));
        }

        if (settings.Pids.Count > 1) lines.Add(Invariant($"CPU of these {settings.Pids.Count} processes: {CpuEach(run, CpuOfPids(run)):0.0} µs per operation"));
        return string.Join('\n', lines);
    }

    /// <summary>One object on one line. docs/operate/cli.md describes its members.</summary>
    public static string Json(LoadGenerator run) => JsonSerializer.Serialize(new
    {
        type = run.Settings.Type,
        mix = run.Settings.Mix.ToDictionary(operation => operation.Name, operation => operation.Weight, StringComparer.Ordinal),
        nodes = run.Settings.Nodes.Select(node => node.GetLeftPart(UriPartial.Authority)),
        keys = run.Settings.KeyCount,
        distribution = run.Settings.Distribution,
        connections = run.Settings.Connections,
        batch = run.Settings.Batch,
        value_size = run.Settings.ValueSize,
        rate = run.Settings.Rate,
        warmup_seconds = run.Settings.Warmup.TotalSeconds,
        measured_seconds = Math.Round(run.Measured.TotalSeconds, 3),
        operations = run.Operations.ToDictionary(operation => operation.Name, operation => Json(run, operation), StringComparer.Ordinal),
        total = Json(run, run.Total),
        not_sent = run.NotSent,
        cpu = new
        {
            processes = run.Cpu.Where(entry => entry.Key != Environment.ProcessId)
                .Select(entry => new { pid = entry.Key, seconds = Math.Round(entry.Value.TotalSeconds, 3), us_per_operation = CpuEach(run, entry.Value) }),
            us_per_operation = CpuEach(run, CpuOfPids(run)),
            generator_us_per_operation = CpuEach(run, run.Cpu.GetValueOrDefault(Environment.ProcessId)),
        },
    });

    /// <summary>A percentile as people read it; "-" if nothing succeeded.</summary>
    public static string Latency(OperationStatistics operation, double percentile) => operation.Latency(percentile) switch
    {
        0 => "-",
        < 1_000 and var latency => Invariant($"{latency} µs"),
        < 100_000 and var latency => Invariant($"{latency / 1_000.0:0.00} ms"),
        < 1_000_000 and var latency => Invariant($"{latency / 1_000.0:0} ms"),
        var latency => Invariant($"{latency / 1_000_000.0:0.00} s"),
    };

    private static object Json(LoadGenerator run, OperationStatistics operation) => new
    {
        succeeded = operation.Succeeded,
        failed = operation.Failed,
        per_second = Math.Round(PerSecond(run, operation), 1),
        outcomes = operation.Outcomes,
        latency_us = new
        {
            p50 = operation.Latency(50),
            p90 = operation.Latency(90),
            p99 = operation.Latency(99),
            p99_9 = operation.Latency(99.9),
            max = operation.Latency(100),
        },
    };

    private static double PerSecond(LoadGenerator run, OperationStatistics operation) =>
        run.Measured > TimeSpan.Zero ? operation.Succeeded / run.Measured.TotalSeconds : 0;

    private static double CpuEach(LoadGenerator run, TimeSpan cpu) =>
        Math.Round(cpu.TotalMicroseconds / Math.Max(1, run.Total.Succeeded + run.Total.Failed), 2);

    private static TimeSpan CpuOfPids(LoadGenerator run) =>
        run.Cpu.Where(entry => entry.Key != Environment.ProcessId).Aggregate(TimeSpan.Zero, (sum, entry) => sum + entry.Value);

    private static string Number(double number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
