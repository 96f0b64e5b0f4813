using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>Pairs of edits through different nodes.</summary>
public sealed class EditPairSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly ClusterPlan Plan = new() { LinkFaults = true, Extra = ["--partitions", "4"] };
    private static readonly WriteOptions ToAll = new() { PW = Quorum.All };
    private static readonly ReadOptions FromAll = new() { PR = Quorum.All };

    [Fact]
    public async Task On_a_healthy_cluster_they_end_as_one_after_the_other()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        var (ann, bob) = (cluster[0].Client.Documents, cluster[1].Client.Documents);

        await EditPair.ForAllAsync(async pair =>
        {
            await pair.PutAsync(ann, "b", ToAll);
            await Task.WhenAll(pair.Subject.EditAsync(ann, "b", pair.Key, pair.Ann), pair.Subject.EditAsync(bob, "b", pair.Key, pair.Bob));
            new Oracle(pair).RequireSerial(await pair.ReadAsync(ann, "b", FromAll));
        });
    }

    [Fact]
    public async Task Across_a_split_each_change_stays_or_loses_to_a_competing_one()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        var sides = cluster.Select(node => node.Client.Documents.With(EditMode.Available)).ToArray();
        await EditPair.ForAllAsync(pair => pair.PutAsync(sides[0], "b", ToAll));

        await cluster.IsolateFirstAsync(Patience, Cancel);
        await EditPair.ForAllAsync(pair => pair.Subject.EditAsync(sides[0], "b", pair.Key, pair.Ann));
        await EditPair.ForAllAsync(pair => pair.Subject.EditAsync(sides[1], "b", pair.Key, pair.Bob));
        await cluster.Links.HealAllAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await EditPair.ForAllAsync(async pair => new Oracle(pair).RequireMerged(await ConvergedAsync(pair, sides), isSplit: true));
    }

    private static async Task<JsonObject> ConvergedAsync(EditPair pair, DocumentType[] nodes)
    {
        JsonObject merged = [];
        await Eventually.EqualAsync(true, async _ =>
        {
            merged = await pair.ReadAsync(nodes[0], "b", FromAll);
            var copies = await Task.WhenAll(nodes.Select(node => pair.ReadAsync(node, "b", new() { R = Quorum.One })));
            return Array.TrueForAll(copies, copy => JsonNode.DeepEquals(copy, merged));
        }, Patience, Cancel);
        return merged;
    }
}
