using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>What <c>.ci/previous</c> has built from the source of the previous release.</summary>
public static class PreviousRelease
{
    private const string Variable = "GOSSIPCLUSTER_PREVIOUS";

    /// <summary>The full path of a file. Skips the test if no folder is named, and fails it if that folder lacks the file.</summary>
    public static string Require(string part, string file)
    {
        var folder = Environment.GetEnvironmentVariable(Variable);
        if (string.IsNullOrEmpty(folder)) Assert.Skip($"This test needs the previous release: .ci/previous FOLDER, and {Variable}=FOLDER.");

        var path = Path.GetFullPath(Path.Combine(folder, part, file));
        Assert.True(File.Exists(path), $"{path} is missing. Set {Variable} to the full path of a folder that .ci/previous has filled.");
        return path;
    }
}
