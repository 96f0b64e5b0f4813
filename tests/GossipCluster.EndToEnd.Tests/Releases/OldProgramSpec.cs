using System.Diagnostics;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Runs with the real program of an earlier release or commit: <c>dotnet cake --target=Upgrade --from=0.3</c>.</summary>
public sealed class OldProgramSpec : ClusterTest
{
    private const string Variable = "GOSSIPCLUSTER_OLD_NODE";
    private const int Counters = 100;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact(Explicit = true)]
    public async Task A_cluster_of_the_old_program_is_upgraded_node_by_node_under_load()
    {
        var program = OldProgram();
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

        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        var data = new SampleData(cluster, hasRedis);
        await data.CreateTypesAsync();
        await data.WriteAsync("old");
        await data.DeleteAsync();
        var recording = new Recording(Directory.CreateDirectory(cluster[0].DataFolder + "-answers").FullName);
        await recording.SaveAnswersAsync(data, cluster[0]);

        var summary = await RollingUpgrade.RunAsync(cluster, recording, upgrade: node => node.Install(null), Cancel);

        TestContext.Current.SendDiagnosticMessage(summary);
    }

    [Fact(Explicit = true)]
    public async Task The_first_region_is_named_beside_an_old_node_and_a_second_one_joins_after_the_upgrade()
    {
        var regions = new Dictionary<string, string>(StringComparer.Ordinal);
        var cluster = Start(2, new ClusterPlan
        {
            Later = ["n1", "n2"],
            EnvironmentOf = name => regions.TryGetValue(name, out var region)
                ? new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__REGION"] = region }
                : [],
        });
        foreach (var node in cluster) node.Install(OldProgram());
        foreach (var node in cluster) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.IncrementAsync(cluster[0], Counters, 1, Cancel);

        foreach (var node in cluster)
        {
            await node.StopAsync();
            node.Install(null);
            regions[node.Name] = "eu";
            await node.RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            await Eventually.EqualAsync("eu eu", cancel => Operator.RegionsAsync(node, cancel), Patience, Cancel);
            await Operator.WaitSettledAsync(cluster, 2, Patience, Cancel);
            foreach (var through in cluster) await Healing.IncrementAsync(through, Counters, 1, Cancel);
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        }

        regions["n3"] = "us";
        await cluster.Add().WaitReadyAsync(Patience, Cancel);
        await Operator.WaitSettledAsync(cluster, 3, Patience, Cancel);
        Assert.Equal("eu eu us", await Operator.RegionsAsync(cluster[2], Cancel));
        foreach (var node in cluster) await Healing.AssertCountersAsync(node, Counters, 5, Cancel);
    }

    private static string OldProgram()
    {
        var program = Environment.GetEnvironmentVariable(Variable);
        Assert.True(File.Exists(program), $"Set {Variable} to the GossipCluster.Node.dll of the old version.");
        return program;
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
