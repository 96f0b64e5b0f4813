using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Runs <c>gossip doctor</c> as a separate process, as operators do.</summary>
internal static class Doctor
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Waits until the doctor reports exactly these findings, in this order. Each is a check and its nodes, as in <c>disk-fails n3</c>, or
    /// only the check.
    /// </summary>
    /// <remarks>Ignores how full and how slow the test machine is.</remarks>
    public static Task FindsAsync(ClusterNode asked, IReadOnlyList<string> expected, CancellationToken cancel, bool audits = false) => Eventually.TrueAsync(
        async token =>
        {
            var told = await GossipCli.RunAsync(asked, ["doctor", "--output", "json", .. audits ? ["--audit"] : Array.Empty<string>()], token);
            if (told.Output.Length == 0) return told.Error;
            using var report = JsonDocument.Parse(told.Output);
            var found = report.RootElement.GetProperty("findings").EnumerateArray().Select(NameOf)
                .Where(name => expected.Any(one => Is(name, one)) || !(Is(name, "disk-full") || Is(name, "node-slow")))
                .ToArray();
            if (found.Length == expected.Count && found.Zip(expected).All(pair => Is(pair.Item1, pair.Item2))) return null;

            // Each try starts a process, which waits some seconds for the nodes.
            await Task.Delay(Pause, token);
            return $"expected {string.Join(", ", expected)}: {told.Output}";
        },
        Patience,
        cancel);

    private static bool Is(string name, string expected) => name == expected || name.StartsWith(expected + ' ', StringComparison.Ordinal);

    private static string NameOf(JsonElement finding) => string.Join(' ', finding.GetProperty("nodes").EnumerateArray().Select(node => node.GetString()).Prepend(finding.GetProperty("id").GetString()));
}
