using System.Text.RegularExpressions;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>A Markdown file of the repository, read as GitHub reads it.</summary>
internal sealed partial class Page
{
    private static readonly MarkdownPipeline GitHub =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).UsePreciseSourceLocation().Build();

    private readonly MarkdownDocument _document;

    /// <param name="name">The path from the top of the repository, with slashes.</param>
    public Page(string name)
    {
        var text = File.ReadAllText(Repository.PathOf(name));
        (Name, _document) = (name, Markdown.Parse(text, GitHub));
        HasMoved = text.Contains("\nThis page has moved to [", StringComparison.Ordinal);
        var headings = _document.Descendants<HeadingBlock>().Select(heading => heading.GetAttributes().Id!);
        Anchors = headings.Concat(HtmlAnchor().Matches(text).Select(match => match.Groups["id"].Value)).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>The pages at the top, those in <c>docs/</c>, and the READMEs of the packages.</summary>
    public static IReadOnlyList<Page> All { get; } =
    [
        .. Directory.GetFiles(Repository.Folder, "*.md").Select(Path.GetFileName)
            .Concat(Repository.SourcesIn("docs", "src").Where(name => name.EndsWith(".md", StringComparison.Ordinal)))
            .Order(StringComparer.Ordinal)
            .Select(name => new Page(name!)),
    ];

    public string Name { get; }

    /// <summary>Whether the page only points to its new place. It remains because a release prints its path.</summary>
    public bool HasMoved { get; }

    public IReadOnlySet<string> Anchors { get; }

    /// <summary>The targets of links and images. Lines count from 1.</summary>
    public IEnumerable<(int Line, string Target)> Links => _document.Descendants<LinkInline>().Select(link => (link.Line + 1, link.Url!));

    public static Page Of(string name) => All.Single(page => page.Name == name);

    /// <summary>The blocks in a language. Empty lines precede the code, so that errors have the line numbers of the page.</summary>
    public IReadOnlyList<string> BlocksIn(string language) =>
    [
        .. from block in _document.Descendants<FencedCodeBlock>()
           where block.Info == language
           select new string('\n', block.Line + 1) + block.Lines,
    ];

    [GeneratedRegex("<a id=\"(?<id>[^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex HtmlAnchor();
}
