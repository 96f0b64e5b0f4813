using System.Reflection;
using System.Text.RegularExpressions;
using GossipCluster.Core.Data;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Tests;

namespace GossipCluster.Core.Tests;

/// <summary>The kernel keeps data safe. Features use it, and it knows them only by what they declare.</summary>
public sealed class KernelTests
{
    private static readonly string[] Kernel =
    [
        "Slicing", "Wire", "Causality",
        "Cluster.Placement", "Cluster.Metadata", "Cluster.Membership", "Cluster.Dissemination", "Cluster.Detection",
        "Data.Items", "Paxos", "Data.Types", "Data.Replicas", "Data.Indexes", "Data.Queries", "Data.Transactions",
        "Shards.Rounds", "Shards.Replication", "Shards.Coordination", "Shards.Feeds", "Shards.Invariants", "Shards.Audit",
        "Shards.Hosting", "Shards.Regions", "Shards.AntiEntropy", "Shards.Voters", "Shards.Requests", "Shards.Consensus",
        "Shards.Watching", "Shards.Upkeep",
    ];

    // A new folder in Data needs no entry. It has the place of "Data".
    private static readonly string[] Features =
    [
        "Data.Documents", "Data.Devices", "Data.Redis", "Data",
        "Shards.Queries", "Shards.Limits", "Shards.Atomic", "Shards.Purging", "Shards.Profiling", "Shards.Operations", "Shards",
    ];

    [Slow]
    [Fact(DisplayName = "Each folder of Core uses only those before it, and the catalog")]
    public void Folders_are_in_order()
    {
        var violations = FolderOrder.ViolationsIn(typeof(Catalog).Assembly, [.. Kernel, .. Features]);

        AssertNone(violations.Where(line => !line.EndsWith($" uses {nameof(Catalog)}", StringComparison.Ordinal)));
    }

    /// <summary>Constants and members of enums leave no trace in the assembly, so this reads the source.</summary>
    [Fact]
    public void The_kernel_names_no_documents_devices_or_Redis() => AssertNone(LinesWith("Document|Device|Redis", Kernel));

    [Fact]
    public void Documents_and_devices_name_no_Redis() => AssertNone(LinesWith("Redis", ["Data.Documents", "Data.Devices"]));

    [Fact]
    public void Redis_names_no_documents_or_devices() => AssertNone(LinesWith("Document|Device", ["Data.Redis"]));

    [Fact]
    public void Replicas_requests_and_consensus_name_no_data_type_and_none_of_its_operations()
    {
        Type[] ofAllTypes = [typeof(Operation.Delete), typeof(Operation.Touch), typeof(Operation.Replace), typeof(Operation.Conditional)];
        var operations = typeof(Operation).GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic).Except(ofAllTypes);
        var names = string.Join('|', operations.Select(type => type.Name));

        // Transactions keep their receipts in maps and flags.
        var folders = Kernel.SkipWhile(folder => folder != "Data.Replicas").Except(["Data.Transactions"]).Append("Paxos");

        AssertNone(LinesWith($@"\b(DataType\.|DataValue\.|Operation\.({names})\b)", folders));
    }

    [Fact]
    public void The_catalog_defines_each_data_type_once() =>
        Assert.Equal(Enum.GetValues<DataType>(), Catalog.Layouts.Cast<TypeDefinition>().Select(definition => definition.Type).Order());

    private static void AssertNone(IEnumerable<string> findings)
    {
        var text = string.Join('\n', findings);
        Assert.True(text.Length == 0, text);
    }

    /// <summary>Leaves out comments, and the list of the stored numbers of the data types.</summary>
    private static IEnumerable<string> LinesWith(string pattern, IEnumerable<string> folders) =>
        from folder in folders
        from file in Directory.GetFiles(Path.Combine([SourceOfCore(), .. folder.Split('.')]), "*.cs", SearchOption.AllDirectories)
        where Path.GetFileNameWithoutExtension(file) != nameof(DataType)
        from line in File.ReadLines(file)
        where Regex.IsMatch(line.Split("//")[0], pattern, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10))
        select $"{Path.GetFileName(file)}: {line.Trim()}";

    private static string SourceOfCore()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "GossipCluster.sln"))) folder = folder.Parent!;
        return Path.Combine(folder.FullName, "src", "GossipCluster.Core");
    }
}
