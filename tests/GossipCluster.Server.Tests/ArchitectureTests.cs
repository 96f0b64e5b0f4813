using System.Text.RegularExpressions;
using GossipCluster.Node.Tests.Reference;
using GossipCluster.Tests;

namespace GossipCluster.Node.Tests;

public sealed partial class ArchitectureTests
{
    [Slow]
    [Fact(DisplayName = "Each folder of Server uses only those before it")]
    public void Folders_are_in_order() =>
        Assert.Empty(FolderOrder.ViolationsIn(
            "GossipCluster.Node",
            typeof(NodeHost).Assembly,
            "Settings",
            "Logging",
            "Telemetry",
            "Http.Messages",
            "Security",
            "Testing",
            "Network",
            "Http.Server",
            "Http.Data.Types",
            "Http.Data",
            "Http.Queries",
            "Http.Devices",
            "Http.Schema",
            "Http.Cluster",
            "Http.Admin",
            "Http.Overview",
            "Dashboard",
            "Redis",
            "Http",
            "."));

    [Fact(DisplayName = "Server has no public types, because no list of the released API covers it")]
    public void Server_has_no_public_types() => Assert.Empty(typeof(NodeHost).Assembly.GetExportedTypes());

    [Fact(DisplayName = "A switch over data types throws for a type that it does not name")]
    public void No_switch_forgets_a_data_type()
    {
        var switches = (
            from file in Directory.EnumerateFiles(Path.Combine(ReferencePages.Repository, "src"), "*.cs", SearchOption.AllDirectories)
            from block in Switch.Matches(File.ReadAllText(file))
            where CaseOfType.IsMatch(block.Value)
            select (File: Path.GetFileName(file), IsSilent: SilentDefault.IsMatch(block.Value))).ToList();

        Assert.NotEmpty(switches);
        Assert.Empty(switches.Where(found => found.IsSilent).Select(found => found.File));
    }

    [Fact(DisplayName = "No code uses Validator, whose cached attributes can throw if two nodes of a process start at the same time")]
    public void No_code_shares_the_attributes_of_settings()
    {
        var users =
            from file in Directory.EnumerateFiles(Path.Combine(ReferencePages.Repository, "src"), "*.cs", SearchOption.AllDirectories)
            where CallOfValidator.IsMatch(File.ReadAllText(file))
            select Path.GetFileName(file);

        Assert.Empty(users);
    }

    [GeneratedRegex(@"\bValidator\.(Try)?Validate|\.ValidateDataAnnotations\(", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex CallOfValidator { get; }

    [GeneratedRegex(@"\bswitch( \(.*\))?\r?\n(?<indent> *)\{(?s:.*?)\n\k<indent>\}", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Switch { get; }

    [GeneratedRegex(@"\n *(case .*\bData(Type|Value)\.|[^=\n]*\bData(Type|Value)\.[^=\n]*=>)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex CaseOfType { get; }

    [GeneratedRegex(@"^ *(_ =>|default:)(?!\s*throw )", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex SilentDefault { get; }
}
