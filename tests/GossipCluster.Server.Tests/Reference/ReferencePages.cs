using System.Reflection;

namespace GossipCluster.Node.Tests.Reference;

/// <summary>The pages of docs/reference that are generated from the code.</summary>
internal static class ReferencePages
{
    private const string Variable = "GOSSIPCLUSTER_WRITE_DOCS";

    public static string Repository { get; } = typeof(ReferencePages).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "Repository").Value!;

    public static void AssertIs(string name, string text)
    {
        var path = Path.Combine(Repository, "docs", "reference", name);
        if (Environment.GetEnvironmentVariable(Variable) == "1") File.WriteAllText(path, text);

        Assert.True(text == File.ReadAllText(path), $"The code has changed, but {name} has not. Run this test with {Variable}=1 to write it, and review the difference.");
    }
}
