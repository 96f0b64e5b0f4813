using System.Text.RegularExpressions;

namespace GossipCluster.Packaging.Tests.Docs;

public sealed partial class LinkTests
{
    [Fact]
    public void Every_relative_link_leads_to_a_file_and_an_anchor()
    {
        var broken =
            from page in Page.All
            from link in page.Links
            where !link.Target.Contains("://", StringComparison.Ordinal)
            where !Exists(link.Target.StartsWith('#') ? page.Name + link.Target : $"{page.Name}/../{link.Target}")
            select $"{page.Name}:{link.Line}: {link.Target}";

        Assert.NotEmpty(Page.Of("README.md").Links);
        Assert.All(broken, Assert.Fail);
    }

    [Fact]
    public void Every_page_that_the_code_cites_exists_with_its_anchor()
    {
        var citations = (
            from file in Repository.SourcesIn("src", "tests", "hocon", "docker")
            from match in Citation().Matches(File.ReadAllText(Repository.PathOf(file)))
            select (File: file, Target: match.Value)).ToList();

        Assert.Contains(citations, citation => citation.Target.StartsWith("docs/design.md#", StringComparison.Ordinal));
        Assert.All(citations.Where(citation => !Exists(citation.Target)), citation => Assert.Fail($"{citation.File}: {citation.Target}"));
    }

    /// <summary>A reason is in an essay, which is cited by its heading, or in the comment of its class.</summary>
    [Fact]
    public void Nothing_cites_the_design_by_a_number()
    {
        var pages = Page.All.Select(page => page.Name);
        var numbered =
            from file in Repository.SourcesIn("src", "tests", "hocon", "docker").Union(pages, StringComparer.Ordinal)
            from match in NumberedCitation().Matches(File.ReadAllText(Repository.PathOf(file)))
            select $"{file}: '{match.Value}' must name an essay of docs/design.md, or the class that has the reason.";

        Assert.All(numbered, Assert.Fail);
        Assert.DoesNotContain(Page.Of("docs/design.md").Anchors, anchor => char.IsAsciiDigit(anchor[0]));
    }

    [Fact]
    public void Every_alert_names_the_page_that_says_what_to_do()
    {
        var alerts = File.ReadAllText(Repository.PathOf("docker", "prometheus", "alerts.yml")).Split("- alert: ")[1..];

        Assert.NotEmpty(alerts);
        Assert.All(alerts, alert => Assert.Matches(@"runbook: ""?docs/[\w/-]+\.md", alert));
    }

    [Fact]
    public void The_contents_of_the_site_list_every_page_of_the_manual()
    {
        var listed = File.ReadLines(Repository.PathOf("docs", "toc.yml")).Select(line => $"docs/{line.Split("href: ")[^1]}");
        var pages = Page.All.Where(page => page.Name.StartsWith("docs/", StringComparison.Ordinal) && !page.HasMoved);
        var names = pages.Select(page => page.Name).Where(name => !name.StartsWith("docs/site/", StringComparison.Ordinal));

        Assert.Empty(names.Except(listed, StringComparer.Ordinal));
    }

    [Fact]
    public void Every_redirect_of_the_site_leads_to_a_page()
    {
        var targets = Directory.GetFiles(Repository.PathOf("docs", "site", "moved"))
            .Select(file => Path.ChangeExtension(File.ReadAllLines(file)[1].Split("redirect_url: ")[1], "md"))
            .ToList();

        Assert.NotEmpty(targets);
        Assert.All(targets.Where(target => !Exists($"docs/{target}")), Assert.Fail);
    }

    /// <summary>The programs and alerts of 0.2 to 0.4 name these pages. The list may only grow.</summary>
    [Theory]
    [InlineData("docs/architecture.md")]
    [InlineData("docs/design.md")]
    [InlineData("docs/http.md")]
    [InlineData("docs/moving-from-redis.md")]
    [InlineData("docs/production.md")]
    [InlineData("docs/reference/configuration.md")]
    [InlineData("docs/reference/metrics.md")]
    [InlineData("docs/regions.md")]
    [InlineData("docs/security.md")]
    public void A_path_that_a_release_prints_leads_to_its_page(string name)
    {
        var page = Page.Of(name);

        var current = page.HasMoved ? Page.Of($"docs/{Assert.Single(page.Links).Target}") : page;

        Assert.False(current.HasMoved);
        Assert.Equal(Path.GetFileName(name), Path.GetFileName(current.Name));
    }

    /// <param name="target">A path from the top of the repository, with or without an anchor.</param>
    private static bool Exists(string target)
    {
        var parts = target.Split('#', 2);
        var path = Path.GetFullPath(Repository.PathOf(Uri.UnescapeDataString(parts[0])));
        var name = Path.GetRelativePath(Repository.Folder, path).Replace('\\', '/');
        if (name.StartsWith("..", StringComparison.Ordinal) || !Path.Exists(path)) return false;
        return parts is not [_, var anchor] || Page.All.Any(page => page.Name == name && page.Anchors.Contains(anchor));
    }

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md(#[\w-]+)?", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Citation();

    [GeneratedRegex(@"design\.md#\d+|\b[Dd]ecisions? 0\d{3}\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex NumberedCitation();
}
