using GossipCluster.Client;
using GossipCluster.Commands;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Membership;

/// <summary>A cluster whose members have too little memory for the data of a dead one.</summary>
public sealed class FullRingSpec : ClusterTest
{
    private const int Values = 216;
    private const int ValueBytes = 500_000;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private static readonly ClusterPlan Plan = new()
    {
        Environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__REMOVE_DEAD_AFTER"] = "15s",
            ["DOTNET_GCHeapHardLimit"] = "0xC000000",
        },
    };

    [Fact(DisplayName = "The doctor warns beforehand, a removal that does not fit waits, and it goes on when keys are deleted")]
    public async Task A_removal_waits_for_memory()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(4, Plan);
        await Operator.WaitSettledAsync([.. cluster], 4, Patience, Cancel);
        var registers = cluster[0].Client.Registers;
        var value = new string('x', ValueBytes);
        foreach (var key in Enumerable.Range(0, Values)) await Eventually.TrueAsync(cancel => TryFillAsync(key, cancel), Patience, Cancel);

        await WaitUntilSaysAsync("no-room-for-removal", "doctor", "--quick", "--output", "json");
        var leave = await GossipCli.RunAsync(cluster[0], ["cluster", "leave", "n4", "--if-fits"], Cancel);
        Assert.Equal(ExitCode.ConditionFailed, leave.ExitCode);

        await cluster[3].KillAsync();
        await WaitUntilSaysAsync("\"due_in_ms\":0,\"held_by\":\"memory\"", "ring", "plan", "--dead", "--output", "json");
        await WaitUntilSaysAsync("does not remove n4 by itself, because the data would fill", "cluster", "status");
        Assert.Contains("because the data would fill", await cluster[0].LogAsync(Cancel), StringComparison.Ordinal);
        foreach (var node in cluster.Take(3)) await node.Client.Registers.AssignAsync("probes", "small", "works", cancel: Cancel);

        for (var key = 0; key < Values; key += 2)
            await cluster[0].Client.DeleteAsync(new("registers", "pages", $"{key}"), cancel: Cancel);
        await Operator.WaitSettledAsync([.. cluster.Take(3)], 3, Patience, Cancel);

        // The values nearly fill the nodes, so a node may refuse one until it has freed the memory of earlier requests.
        async Task<string?> TryFillAsync(int key, CancellationToken cancel)
        {
            try
            {
                await registers.AssignAsync("pages", $"{key}", value, cancel: cancel);
                return null;
            }
            catch (GossipClusterException refused) when (refused.Message.Contains("enough memory", StringComparison.Ordinal))
            {
                return refused.Message;
            }
        }

        Task WaitUntilSaysAsync(string expected, params string[] command) => Eventually.TrueAsync(
            async cancel =>
            {
                var output = (await GossipCli.RunAsync(cluster[0], command, cancel)).Output;
                return output.Contains(expected, StringComparison.Ordinal) ? null : output;
            },
            Patience,
            Cancel);
    }
}
