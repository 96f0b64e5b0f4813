using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>The recipes for operators do no harm if one of their steps fails.</summary>
public sealed partial class RecipeTests
{
    private const int Never = 1_000_000;
    private const string Secret = "cluster-secret";

    private static readonly string[] Files = [Secret, "docker/prometheus/token"];

    public RecipeTests()
    {
        Platform.RequireLinux("the recipes");
        Platform.Require("bash");
        Platform.Require("setsid");
    }

    [Theory]
    [InlineData("docs/start/install.md")]
    [InlineData("docs/operate/operating.md")]
    [InlineData("docs/operate/production.md")]
    [InlineData("docs/operate/kubernetes.md")]
    [InlineData("docs/operate/upgrading.md")]
    [InlineData("docs/operate/backup.md")]
    [InlineData("docs/operate/regions.md")]
    [InlineData("docs/operate/security.md")]
    [InlineData("docs/incidents/disk-lost.md")]
    [InlineData("docs/incidents/memory-full.md")]
    [InlineData("docs/incidents/majority-lost.md")]
    [InlineData("docs/incidents/deleted-by-mistake.md")]
    [InlineData("docker/compose.yaml")]
    [InlineData("docker/kubernetes.yaml")]
    [InlineData("docker/Dockerfile")]
    public async Task Nothing_is_changed_or_overwritten_after_a_step_has_failed(string name)
    {
        List<string> harms = [];
        var steps = 0;
        foreach (var recipe in RecipesOf(name))
        {
            var whole = await PastedRecipe.RunAsync(recipe, Files, Never, Never);
            if (whole.ChangedFiles.Contains(Secret)) harms.Add("A second run replaces the cluster secret.");
            steps += whole.Calls.Length;
            foreach (var (step, call) in whole.Calls.Index())
            {
                var run = await PastedRecipe.RunAsync(recipe, Files, step, step);
                var later = run.Calls.Skip(step + 1).Where(next => Harmful().IsMatch(next));
                harms.AddRange(later.Concat(run.EmptiedFiles).Select(harm => $"After '{call}' has failed: {harm}"));
            }
        }

        Assert.True(harms.Count == 0, string.Join('\n', harms));
        Assert.NotEqual(0, steps);
    }

    [Fact]
    public async Task No_write_loses_its_condition_or_context_if_the_read_before_it_fails()
    {
        var page = string.Join('\n', Page.Of("docs/develop/http.md").BlocksIn("bash").Select(block => block.Trim()));

        var run = await PastedRecipe.RunAsync(page, [], firstFailing: 0, Never);

        Assert.Contains(run.Calls, call => call.Contains("/cluster/invariants", StringComparison.Ordinal));
        Assert.DoesNotContain(run.Calls, Unguarded().IsMatch);
    }

    [Fact]
    public void A_pod_without_a_lasting_disk_has_its_data_before_the_next_one_stops()
    {
        var blocks = Page.Of("docs/operate/production.md").BlocksIn("yaml");
        var hook = Assert.Single(blocks, block => block.Contains("leave", StringComparison.Ordinal));

        Assert.Contains("startupProbe: {exec: {command: [gossip, cluster, status]}", hook, StringComparison.Ordinal);
    }

    /// <summary>The shell blocks of a page, or the indented paragraphs in the comments of another file.</summary>
    private static IEnumerable<string> RecipesOf(string name) => name.EndsWith(".md", StringComparison.Ordinal)
        ? Page.Of(name).BlocksIn("sh").Concat(Page.Of(name).BlocksIn("bash")).Select(block => block.Trim())
        : Commented().Matches(File.ReadAllText(Repository.PathOf(name))).Select(match => match.Value.Replace("#   ", string.Empty));

    [GeneratedRegex(@"(^#   .*\n)+", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Commented();

    /// <summary>Calls that remove something, move data, or start nodes with what an earlier step has made.</summary>
    [GeneratedRegex(
        @"^(rm|mv|kill|systemctl) |^kubectl (apply|create|delete|scale|set) |^docker .*\b(up|run|stop|down|rm)\b|^helm "
            + @"|cluster leave|ring (weight|home \w)|token revoke|backup restore|gossip delete|--put|--fresh",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Harmful();

    /// <summary>curl does not send a header without a value.</summary>
    [GeneratedRegex(
        @"If-Match: +(-H|http)|""context"":""""|DELETE .*Context: +http", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Unguarded();
}
