using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.EndToEnd.Tests.Specs;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Keeps the promises of docs/upgrading.md, with what <see cref="ReleaseRecorder"/> has saved of each release. Never change those files.</summary>
public sealed class ReleaseSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public static TheoryData<string> Releases => ["0.1"];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Its_messages_can_be_read(string release) =>
        Assert.All(Pairs(release, "frames.txt"), pair => Assert.Equal(pair[0].Split(','), RecordedFrame.KindsIn(Convert.FromHexString(pair[1]))));

    /// <summary>GOSSIPCLUSTER_OLD_NODE names the program of the release. Without it, this version plays the release: it uses only the capabilities that the release had.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Its_cluster_is_upgraded_node_by_node_under_load(string release)
    {
        TakesLong();
        var program = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_OLD_NODE");
        var newer = string.Join(',', Capabilities.All.ToNames().Except(File.ReadLines(PathOf(release, "capabilities.txt")), StringComparer.Ordinal));
        HashSet<string> old = ["n1", "n2", "n3"];
        var cluster = Start(3, new ClusterPlan
        {
            Later = old,
            Extra = ReleaseRecorder.Arguments,
            EnvironmentOf = name => old.Contains(name) && program is null
                ? new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER_TESTING"] = "1", ["GOSSIPCLUSTER__TESTING__WITHOUT"] = newer }
                : [],
        });
        foreach (var node in cluster)
        {
            DataDump.Restore(PathOf(release, node.Name), node.DataFolder);
            node.Install(program);
            await node.RestartAsync();
        }

        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        using var load = new RetryingLoad([.. cluster], Cancel);
        foreach (var node in cluster)
        {
            var done = load.Done;
            await Eventually.TrueAsync(_ => Task.FromResult(load.Done < done + 200 ? "too few requests" : null), Patience, Cancel);
            await node.StopAsync();
            old.Remove(node.Name);
            node.Install(null);
            await node.RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
        }

        await load.StopAsync();
        Assert.Empty(load.Failures);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster)
        {
            await load.AssertNothingLostAsync(node);
            foreach (var pair in Pairs(release, "answers.txt")) Assert.Equal(pair[1], (await Healing.GetAsync(node, pair[0] + "&r=1", Cancel)).GetRawText());
        }
    }

    private static string PathOf(string release, string file) => Path.Combine(AppContext.BaseDirectory, "Releases", release, file);

    private static IEnumerable<string[]> Pairs(string release, string file) => File.ReadLines(PathOf(release, file)).Select(line => line.Split(' ', 2));
}
