using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Runs with the real node of the previous release.</summary>
/// <remarks><c>dotnet cake --target=Upgrade --from=0.5</c> runs it with that of another release or commit.</remarks>
public sealed class OldProgramSpec : ClusterTest
{
    private const string CannotMix = "This version cannot run beside the old one.";
    private const int Counters = 100;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>The first release with edits of elements, searches, consumer groups and bitmaps.</summary>
    private static readonly Version WithElements = new(0, 6);

    /// <summary>The first release with scans and values on disk.</summary>
    private static readonly Version WithScans = new(0, 7);

    [Fact]
    public async Task A_cluster_of_the_old_program_is_upgraded_node_by_node_under_load()
    {
        TakesLong();
        var program = OldProgram();
        Assert.SkipWhen(IsTooOld(program), CannotMix);
        var cluster = Start(3, new ClusterPlan
        {
            Later = ["n1", "n2", "n3"],
            Redis = true,
            Extra = Recording.Arguments,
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
        var recording = await WriteSamplesAsync(cluster, VersionOf(program));

        var summary = await RollingUpgrade.RunAsync(cluster, recording, upgrade: node => node.Install(null), Cancel);

        foreach (var node in cluster) await WaitForNewCapabilitiesAsync(node);
        TestContext.Current.SendDiagnosticMessage(summary);
    }

    /// <summary>With two nodes, each quorum needs both versions.</summary>
    [Fact]
    public async Task A_new_client_uses_all_old_features_through_an_old_and_a_new_node_of_one_cluster()
    {
        TakesLong();
        var program = OldProgram();
        Assert.SkipWhen(VersionOf(program) < WithScans, "The old version lacks features that the client uses.");
        var cluster = Start(2, new ClusterPlan { Later = ["n1"], Extra = Recording.Arguments });
        cluster[0].Install(program);
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        foreach (var node in cluster) await TestApplication.AssertClientWorksAsync(TestApplication.OfThisTree, node, node.Name);
    }

    [Fact]
    public async Task Scans_functions_and_values_on_disk_are_refused_clearly_until_the_last_node_is_upgraded()
    {
        const string Props = "/types/documents/props";
        const string OnDisk = """{"props":{"storage":"disk"}}""";
        TakesLong();
        var program = OldProgram();
        Assert.SkipUnless(VersionOf(program) is { Major: 0, Minor: 6 }, "Only version 0.6 has conditions and lacks scans.");
        var cluster = Start(2, new ClusterPlan { Later = ["n1"] });
        cluster[0].Install(program);
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        var client = cluster[1].Client;
        await client.Documents.PutAsync("b", "k", JsonElement.Parse("""{"a":"x","b":1}"""), cancel: Cancel);
        await client.AddIndexesAsync("documents", ["/a"], Cancel);
        string[] queries = ["""{"where":{"/a":"x"}}""", """{"where":{"/b":1}}""", """{"where":{"/a":"x","length(/a)":1}}"""];

        Assert.Equal("1 no-such-index older-nodes", await AnswersAsync(Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => client.AddIndexesAsync("documents", ["words(/a)"], Cancel));
        Assert.Contains("needs this version on all nodes", (await cluster[1].PutAsync(Props, OnDisk)).Body, StringComparison.Ordinal);

        await cluster[0].StopAsync();
        cluster[0].Install(null);
        await cluster[0].RestartAsync();
        await Eventually.EqualAsync("1 1 1", AnswersAsync, Patience, Cancel);
        await cluster[1].ChangeAsync(HttpMethod.Put, Props, OnDisk);

        async Task<string> AnswersAsync(CancellationToken cancel) => string.Join(' ', await Task.WhenAll(queries.Select(async query =>
        {
            try
            {
                return $"{(await client.SearchJsonAsync("documents", "b", query, cancel: cancel)).GetProperty("results").GetArrayLength()}";
            }
            catch (GossipClusterException refused)
            {
                return refused.Title;
            }
        })));
    }

    [Fact]
    public async Task The_first_region_is_named_beside_an_old_node_and_a_second_one_joins_after_the_upgrade()
    {
        TakesLong();
        Assert.SkipWhen(IsTooOld(OldProgram()), CannotMix);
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

    /// <summary>Explicit, because the previous release is never too old.</summary>
    [Fact(Explicit = true)]
    public async Task A_program_that_is_too_old_is_refused_and_its_cluster_is_upgraded_after_a_stop()
    {
        var program = OldProgram();
        Assert.SkipUnless(IsTooOld(program), "This version runs beside the old one.");
        var cluster = Start(4, new ClusterPlan { Later = ["n1", "n2", "n3", "n4"], Seeds = 3 });
        ClusterNode[] members = [.. cluster.Take(3)];
        foreach (var node in cluster) node.Install(program);
        foreach (var node in members) await node.RestartAsync();
        foreach (var node in members) await WaitForMembersAsync(node);
        await Healing.IncrementAsync(members[0], Counters, 1, Cancel);

        await members[0].StopAsync();
        members[0].Install(null);
        await members[0].RestartAsync();
        Assert.Equal(3, await members[0].ExitCodeAsync(Patience, Cancel));
        await WaitForLogAsync(members[0], "These members have version 0.5 or older");

        await members[1].StopAsync();
        await members[2].StopAsync();
        members[1].Install(null);
        foreach (var node in members[..2]) await node.RestartAsync();
        await WaitForMembersAsync(members[0], reachable: 2);
        await WaitForMembersAsync(members[1], reachable: 2);
        foreach (var old in cluster.Skip(2).Reverse())
        {
            await old.RestartAsync();
            await WaitForLogAsync(members[0], $"Refused the node {old.Name}, which has version 0.5 or older");
            await old.StopAsync();
        }

        // A new node of 0.4 has entered the ring before its version was known.
        var hasEntered = VersionOf(program) >= new Version(0, 4);
        if (hasEntered) members = [.. cluster];
        foreach (var old in members[2..])
        {
            old.Install(null);
            await old.RestartAsync();
        }

        foreach (var node in members) await WaitForMembersAsync(node, members.Length);
        foreach (var node in members) await Healing.AssertCountersAsync(node, Counters, 1, Cancel);
        Assert.Equal(members.Length, (await members[0].Client.MembersAsync(Cancel)).Count);
    }

    /// <summary>Writes all kinds of data that the old version has, and records its answers.</summary>
    private static async Task<Recording> WriteSamplesAsync(ProcessCluster cluster, Version version)
    {
        string[] names = ["early", "late"];
        var recording = new Recording(Directory.CreateDirectory(cluster[0].DataFolder + "-answers").FullName);
        var data = new SampleData(cluster, hasRedis: true, hasDecisions: true);
        await data.CreateTypesAsync();
        await data.WriteAsync("old");
        await data.DeleteAsync();
        await recording.SaveAnswersAsync(data, cluster[0]);

        await DocumentSample.CreateTypesAsync(cluster[0]);
        foreach (var name in names) await DocumentSample.WriteAsync(cluster, name);
        if (version >= WithElements)
        {
            await DocumentSample.EditElementsAsync(cluster, "late");
            await AtomicSample.CreateTypeAsync(cluster[0]);
            await SearchSample.CreateTypeAsync(cluster[0]);
            await AtomicSample.WriteAsync(cluster, "late");
            await SearchSample.JoinAsync(cluster[1], "late");
            await recording.SaveAtomicAnswersAsync(cluster[0], ["late"]);
        }

        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await recording.SaveDocumentsAsync(cluster[0], names);
        return recording;
    }

    /// <summary>New features stay off until a node knows that all members have them.</summary>
    private static Task WaitForNewCapabilitiesAsync(ClusterNode node) => Eventually.TrueAsync(
        async _ =>
        {
            var reply = await node.GetAsync("/cluster/members");
            var missing =
                from member in JsonNode.Parse(reply.Body)!["members"]!.AsArray()
                from capability in Capabilities.All.ToNames().Except(member!["capabilities"]!.AsArray().GetValues<string>())
                select $"{node.Name} does not know that {member!["name"]} has {capability}";
            return missing.FirstOrDefault();
        },
        Patience,
        Cancel);

    private static Version VersionOf(string program) => AssemblyName.GetAssemblyName(program).Version!;

    private static bool IsTooOld(string program) => VersionOf(program) < new Version(0, 6);

    private static Task WaitForMembersAsync(ClusterNode node, int reachable = 3) => Eventually.EqualAsync(
        reachable, async cancel => (await node.Client.MembersAsync(cancel)).Count(member => member.Reachable), Patience, Cancel);

    private static Task WaitForLogAsync(ClusterNode node, string text) => Eventually.EqualAsync(
        true, async cancel => (await node.LogAsync(cancel)).Contains(text, StringComparison.Ordinal), Patience, Cancel);

    private static string OldProgram() => PreviousRelease.Require("node", "GossipCluster.Node.dll");
}
