using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Documents;
using GossipCluster.Redis;
using GossipCluster.Tests;

namespace GossipCluster.Core.Tests;

/// <summary>The kernel keeps data safe. Features use it, and it knows them only by what they declare.</summary>
public sealed class KernelTests
{
    private static readonly string[] Kernel =
    [
        "Slicing", "Wire", "Causality",
        "Cluster.Placement", "Cluster.Metadata", "Cluster.Membership", "Cluster.Dissemination", "Cluster.Detection",
        "Data.Items", "Paxos", "Data.Types", "Data.Replicas", "Data.Transactions",
        "Shards.Rounds", "Shards.Replication", "Shards.Coordination", "Shards.Feeds", "Shards.Invariants", "Shards.Audit",
        "Shards.Hosting", "Shards.Regions", "Shards.AntiEntropy", "Shards.Voters", "Shards.Requests", "Shards.Consensus",
        "Shards.Watching", "Shards.Upkeep",
    ];

    private static readonly string[] Features =
        ["Shards.Limits", "Shards.Atomic", "Shards.Purging", "Shards.Profiling", "Shards.Operations", "Modules", "Shards"];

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

    [Slow]
    [Fact]
    public void Each_folder_of_Documents_uses_only_those_before_it() => AssertNone(FolderOrder.ViolationsIn(
        typeof(DocumentsModule).Assembly, "Indexes", "Queries", "Data", "Atomic", "Devices", "Shards", "Profiling", "."));

    [Theory]
    [InlineData(typeof(Catalog))]
    [InlineData(typeof(DocumentsModule))]
    [InlineData(typeof(RedisModule))]
    public void No_assembly_references_a_feature_or_shows_it_its_internals(Type ofAssembly)
    {
        var referenced = ofAssembly.Assembly.GetReferencedAssemblies().Select(assembly => assembly.Name);
        var friends = ofAssembly.Assembly.GetCustomAttributes<InternalsVisibleToAttribute>().Select(friend => friend.AssemblyName);

        Assert.DoesNotContain(referenced.Concat(friends), name => name is "GossipCluster.Documents" or "GossipCluster.Redis");
    }

    /// <summary>Neither assembly references the other, so each has this limit.</summary>
    [Fact]
    public void The_kernel_and_the_rules_of_JSON_allow_the_same_depth() => Assert.Equal(OperationLimits.DepthMax, Json.JsonText.NestingMax);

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
