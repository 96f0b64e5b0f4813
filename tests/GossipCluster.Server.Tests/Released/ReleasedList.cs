using GossipCluster.Node.Tests.Reference;

namespace GossipCluster.Node.Tests.Released;

/// <summary>A sorted file of things that users rely on. It may only grow (docs/operate/upgrading.md).</summary>
/// <param name="path">The file.</param>
internal sealed class ReleasedList(string path)
{
    private const string Variable = "GOSSIPCLUSTER_RECORD_NEW";

    public static string Folder { get; } = Path.Combine(ReferencePages.Repository, "tests", "GossipCluster.Server.Tests", "Released");

    /// <summary>Asserts that the product has exactly the lines of this file in the folder Lists.</summary>
    public static void AssertIs(string name, IEnumerable<string> product)
    {
        var list = new ReleasedList(Path.Combine(Folder, "Lists", name));
        var differences = list.Compare([.. product], records: Environment.GetEnvironmentVariable(Variable) == "1");
        Assert.True(differences.Count == 0, $"""
            The product differs from {name}. Bring back what is gone, because users rely on it.
            To record what is new, run this test with GOSSIPCLUSTER_LONG=1 {Variable}=1.
            {string.Join('\n', differences)}
            """);
    }

    /// <summary>Returns the lines that are gone and the lines that are not recorded.</summary>
    /// <param name="product">What the product has now.</param>
    /// <param name="records">Whether to add new lines to the file. No line is ever removed from it.</param>
    public List<string> Compare(IReadOnlyCollection<string> product, bool records)
    {
        var recorded = new SortedSet<string>(File.ReadLines(path), StringComparer.Ordinal);
        if (records)
        {
            recorded.UnionWith(product);
            File.WriteAllText(path, string.Concat(recorded.Select(line => line + "\n")));
        }

        return [.. recorded.Except(product).Select(line => $"gone: {line}"), .. product.Except(recorded).Select(line => $"new: {line}")];
    }
}
