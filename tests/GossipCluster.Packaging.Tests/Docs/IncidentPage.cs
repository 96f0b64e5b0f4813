using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Compares a page of docs/incidents with a cluster that has that incident.</summary>
/// <remarks>With GOSSIPCLUSTER_WRITE_DOCS=1, it writes the output of <c>gossip doctor</c> into the page instead.</remarks>
internal sealed partial class IncidentPage(string name, ProcessCluster cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    // Each try starts a process.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly string _path = Repository.PathOf("docs", "incidents", $"{name}.md");

    private static bool IsWriting => Environment.GetEnvironmentVariable("GOSSIPCLUSTER_WRITE_DOCS") == "1";

    private string Text => File.ReadAllText(_path).ReplaceLineEndings("\n");

    /// <summary>Waits until the doctor prints the problem that the page shows, word for word. Only measurements may differ.</summary>
    /// <param name="phrases">These select the problem, and tell it from the states that lead to it.</param>
    public Task ShowsAsync(params string[] phrases) => RepeatAsync(["doctor"], result =>
    {
        var problem = ProblemsOf(result).Find(text => phrases.All(phrase => text.Contains(phrase, StringComparison.Ordinal)));
        return problem is not null && Shows(problem);
    });

    /// <summary>Waits until the doctor finds nothing. It must print what the page shows, unless the machine has a problem.</summary>
    public Task ShowsNoProblemAsync() =>
        RepeatAsync(["doctor"], result => IsHealthy(result) && (result.ExitCode != 0 || Shows(result.Output)));

    /// <summary>Repeats a command of the page until it exits with 0.</summary>
    /// <param name="command">The words after <c>gossip</c>.</param>
    /// <param name="ownValueOf">Replaces those words for which readers have their own values.</param>
    public Task RunAsync(string command, Func<string, string>? ownValueOf = null)
    {
        Assert.Contains($"gossip {command}", Text, StringComparison.Ordinal);
        return RepeatAsync([.. command.Split(' ').Select(word => ownValueOf?.Invoke(word) ?? word)], result => result.ExitCode == 0);
    }

    /// <summary>Runs the commands of the page's last section, and waits until the doctor finds nothing.</summary>
    public async Task IsOverAsync()
    {
        var checks = CommandLine().Matches(Text.Split("## How to know that it is over")[1]);
        Assert.NotEmpty(checks);
        foreach (var check in checks.Select(match => match.Groups["command"].Value.Trim())) await RunAsync(check);
        await RepeatAsync(["doctor"], IsHealthy);
    }

    private Task RepeatAsync(string[] command, Func<CliResult, bool> isExpected) => Eventually.TrueAsync(
        async cancel =>
        {
            var result = await GossipCli.RunAsync(cluster[0], command, cancel);
            if (isExpected(result)) return null;

            await Task.Delay(Pause, cancel);
            return $"gossip {string.Join(' ', command)} exited with {result.ExitCode}:\n{result.Output}{result.Error}";
        },
        Patience,
        TestContext.Current.CancellationToken);

    private bool Shows(string output)
    {
        var text = Text;
        var shown = ShownOutput().Match(text).Groups["output"];
        Assert.True(shown.Success, $"{name}.md has no block that begins with '$ gossip doctor'.");
        if (!IsWriting) return WordsOf(shown.Value) == WordsOf(output);

        File.WriteAllText(_path, text.Remove(shown.Index, shown.Length).Insert(shown.Index, ForPage(output)));
        return true;
    }

    /// <summary>Uses the ports of <c>gossip dev</c>, and breaks long lines.</summary>
    private string ForPage(string output)
    {
        foreach (var (index, node) in cluster.Index())
            output = output.Replace($":{node.Url.Port}", $":{8091 + index}", StringComparison.Ordinal);

        var lines = output.TrimEnd().Split('\n').Select(line => string.Join(
            line.Contains("   -> ", StringComparison.Ordinal) ? "\n      " : "\n   ",
            Row().Matches(line).Select(row => row.Value.TrimEnd())));
        return string.Join('\n', lines) + '\n';
    }

    private static List<string> ProblemsOf(CliResult result) => [.. result.Output.Split("\n\n").SkipLast(1)];

    private static bool IsHealthy(CliResult result) =>
        result.ExitCode == 0 || (result.ExitCode == 3 && ProblemsOf(result).TrueForAll(OfTestMachine().IsMatch));

    private static string WordsOf(string output)
    {
        var words = string.Join(' ', output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        return Measurement().Replace(words, "#");
    }

    [GeneratedRegex(@"^\$ gossip doctor\n(?<output>[^`]*)```", RegexOptions.Multiline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ShownOutput();

    [GeneratedRegex(@"^gossip (?<command>[^#\n]+)", RegexOptions.Multiline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex CommandLine();

    [GeneratedRegex(".{1,92}( |$)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Row();

    [GeneratedRegex(@"\bn\d is (slow|almost full):| slows partition ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex OfTestMachine();

    /// <summary>A number with its unit, or the forecast for memory, whose sentence depends on how long a node has been away.</summary>
    [GeneratedRegex(
        @"(The fullest node now uses|At this rate,) .*?\.(?= |$)|\b\d+([.,]\d+)*( (bytes|KiB|MiB|s|min)\b)?",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Measurement();
}
