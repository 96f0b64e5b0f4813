using System.Text.RegularExpressions;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Finds in a node's log that a part has failed. The node recovers from that, so a test could pass without noticing.</summary>
public static partial class NodeFailures
{
    private const int LinesShown = 12;

    /// <summary>The first failure, with the top of its stack trace. Null if no part has failed.</summary>
    public static string? FirstIn(string log)
    {
        var failure = Failure().Match(log);
        if (!failure.Success) return null;

        var start = log.LastIndexOf('\n', failure.Index) + 1;
        return string.Join('\n', log[start..].Split('\n', LinesShown + 1).Take(LinesShown));
    }

    /// <summary>For a node that <see cref="ProcessCluster"/> does not run.</summary>
    public static void AssertNoneIn(string log)
    {
        if (FirstIn(log) is { } failure) Assert.Fail($"A part of a node failed:\n{failure}");
    }

    [GeneratedRegex(
        @"A part of the node failed|The part \S+ stopped|The node's actors stopped|Unhandled exception\.|Fatal error\.",
        RegexOptions.None,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Failure();
}
