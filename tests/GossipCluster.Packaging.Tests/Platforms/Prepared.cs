using GossipCluster.MultiNode.TestKit;
using GossipCluster.Packaging.Tests.Packages;

namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>The files that <c>.ci/platforms</c> has built and installed. Without them, the test that asks is skipped.</summary>
internal static class Prepared
{
    private const string Variable = "GOSSIPCLUSTER_PLATFORMS";

    public static string PathOf(params string[] names)
    {
        var folder = Environment.GetEnvironmentVariable(Variable);
        Assert.SkipWhen(string.IsNullOrEmpty(folder), "This test of other platforms runs only in .ci/run --all.");
        Platform.RequireLinux("Wine and qemu");
        return Path.Combine([Repository.PathOf(folder), .. names]);
    }

    /// <summary>The archive for a runtime identifier, such as win-x64.</summary>
    public static string ArchiveOf(string rid) => PathOf(NameOf(rid) + (rid == Machine.Windows ? ".zip" : ".tar.gz"));

    /// <summary>Unpacks an archive, and returns the folder that it contains.</summary>
    public static async Task<string> UnpackAsync(string rid, string folder)
    {
        var archive = ArchiveOf(rid);
        if (rid == Machine.Windows) await System.IO.Compression.ZipFile.ExtractToDirectoryAsync(archive, folder);
        else await Command.SucceedAsync(["tar", "-xzf", archive, "-C", folder]);
        return Path.Combine(folder, NameOf(rid));
    }

    private static string NameOf(string rid) => $"gossip-cluster-{VersionTests.OfPackages}-{rid}";
}
