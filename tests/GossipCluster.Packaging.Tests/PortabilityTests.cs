using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace GossipCluster.Packaging.Tests;

/// <summary>The analyzers find calls that only some systems have. These tests look at strings, build files and file names.</summary>
public sealed partial class PortabilityTests
{
    private static readonly string[] SystemFolders = ["proc/", "sys/", "usr/", "bin/", "dev/null"];

    private static IEnumerable<string> Sources =>
        Repository.SourcesIn("src", "tests", "docs", "hocon", "docker").Concat(["Directory.Build.props", "Directory.Packages.props"]);

    private static IEnumerable<XElement> BuildElements => Sources
        .Where(file => Path.GetExtension(file) is ".csproj" or ".props" or ".targets")
        .SelectMany(file => XDocument.Load(Repository.PathOf(file)).Descendants());

    [Fact]
    public void Only_the_class_Platform_names_files_of_the_system()
    {
        var uses =
            from file in Directory.EnumerateFiles(Repository.PathOf("tests"), "*.cs", SearchOption.AllDirectories)
            where Path.GetFileName(file) != "Platform.cs" && !file.Split(Path.DirectorySeparatorChar).Contains("obj")
            from line in File.ReadLines(file)
            where SystemFolders.Any(folder => line.Contains($"\"/{folder}", StringComparison.Ordinal))
            select $"{Path.GetFileName(file)}: {line.Trim()}";

        Assert.Empty(uses);
    }

    [Fact]
    public void No_name_of_a_resource_is_made_from_a_path()
    {
        var names = BuildElements.Where(element => element.Name == "EmbeddedResource")
            .Select(resource => (string?)resource.Attribute("LogicalName") ?? (string?)resource.Element("LogicalName"))
            .ToList();

        Assert.NotEmpty(names);
        Assert.All(names, name => Assert.Matches(@"\A([\w./-]|%\((Filename|Extension)\))+\z", name));
    }

    [Fact]
    public void The_build_runs_no_shell() => Assert.DoesNotContain(
        BuildElements, element => element.Name.LocalName is "Exec" or "PreBuildEvent" or "PostBuildEvent");

    [Fact]
    public void Windows_can_check_out_every_file()
    {
        // Git allows 260 characters there, with the folder of the clone.
        const int PathLengthMax = 160;

        Assert.DoesNotContain(Sources, file => file.Length > PathLengthMax || NameThatWindowsRefuses().IsMatch(file));
        Assert.Distinct(Sources, StringComparer.OrdinalIgnoreCase);
    }

    [Fact]
    public void A_clone_has_the_same_line_ends_on_every_system() =>
        Assert.Contains("* text=auto eol=lf", File.ReadAllLines(Repository.PathOf(".gitattributes")));

    [GeneratedRegex(
        @"[<>:""\\|?*]|[. ](/|\z)|/(con|prn|aux|nul|com[1-9]|lpt[1-9])([./]|\z)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex NameThatWindowsRefuses();
}
