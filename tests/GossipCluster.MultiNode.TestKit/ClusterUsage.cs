using System.Diagnostics;
using System.Globalization;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>What a cluster has cost. If GOSSIPCLUSTER_USAGE names a folder, each cluster adds a line to a file in it.</summary>
/// <remarks>
/// Tabs separate the fields: seconds of waiting for permits, seconds of running, starts of processes, starts in the process of the
/// tests, CPU seconds of the processes, and the test. <c>.ci/run</c> sums them.
/// </remarks>
internal sealed class ClusterUsage(TimeSpan waited)
{
    private static readonly Lock Writing = new();

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly string _test = TestContext.Current.TestMethod is { } method
        ? $"{TestContext.Current.TestClass?.TestClassSimpleName}.{method.MethodName}"
        : "a fixture";

    public void Report(int processStarts, int hostedStarts, TimeSpan cpuTime)
    {
        if (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_USAGE") is not { Length: > 0 } folder) return;

        var ran = Stopwatch.GetElapsedTime(_start);
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{waited.TotalSeconds:F1}\t{ran.TotalSeconds:F1}\t{processStarts}\t{hostedStarts}\t{cpuTime.TotalSeconds:F1}\t{_test}\n");
        var file = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{Environment.ProcessId}.tsv"));
        lock (Writing) File.AppendAllText(file, line);
    }
}
