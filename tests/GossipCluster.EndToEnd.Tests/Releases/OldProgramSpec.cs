using System.Diagnostics;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Runs with the real program of an earlier commit: <c>dotnet cake --target=Upgrade --from=COMMIT</c>.</summary>
public sealed class OldProgramSpec : ClusterTest
{
    private const string Variable = "GOSSIPCLUSTER_OLD_NODE";

    [Fact(Explicit = true)]
    public async Task A_cluster_of_the_old_program_is_upgraded_node_by_node_under_load()
    {
        var program = Environment.GetEnvironmentVariable(Variable);
        Assert.True(File.Exists(program), $"Set {Variable} to the GossipCluster.Node.dll of the old version.");
        var hasRedis = await HasRedisAsync(program);
        var cluster = Start(3, new ClusterPlan
        {
            Later = ["n1", "n2", "n3"],
            Redis = hasRedis,
            Environment = new Dictionary<string, string>
            {
                ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(),
                ["GOSSIPCLUSTER__OPEN"] = "on",
            },
        });
        foreach (var node in cluster)
        {
            node.Install(program);
            await node.RestartAsync();
        }

        await cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(3), Cancel);
        var data = new SampleData(cluster, hasRedis);
        await data.CreateTypesAsync();
        await data.WriteAsync("old");
        await data.DeleteAsync();
        var recording = new Recording(Directory.CreateDirectory(cluster[0].DataFolder + "-answers").FullName);
        await recording.SaveAnswersAsync(data, cluster[0]);

        var summary = await RollingUpgrade.RunAsync(cluster, recording, upgrade: node => node.Install(null), Cancel);

        TestContext.Current.SendDiagnosticMessage(summary);
    }

    private static async Task<bool> HasRedisAsync(string program)
    {
        var start = new ProcessStartInfo("dotnet", [program, "--help"]) { UseShellExecute = false, RedirectStandardOutput = true };
        using var help = Platform.Start(start);
        var text = await help.StandardOutput.ReadToEndAsync(Cancel);
        Assert.Contains("--seeds", text, StringComparison.Ordinal);
        return text.Contains("--redis", StringComparison.Ordinal);
    }
}
