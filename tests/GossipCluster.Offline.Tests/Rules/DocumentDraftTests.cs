using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class DocumentDraftTests : DeviceTest
{
    [Fact]
    public async Task Random_steps_have_the_same_result_as_on_a_node()
    {
        var errors = await CompareAsync(longSeeds: 2_000, seed => new RandomSteps(seed) { Overflows = true }.Next);

        Assert.Superset(new HashSet<string?> { null, "not-found", "condition-failed", "guard-failed", "document-mismatch" }, errors);
    }

    [Slow]
    [Fact]
    public async Task Random_steps_on_elements_have_the_same_result_as_on_a_node()
    {
        var errors = await CompareAsync(longSeeds: 500, seed => new RandomElementSteps(seed).Next);

        Assert.Superset(new HashSet<string?> { null, "bad-pointer", "guard-failed", "document-mismatch" }, errors);
    }

    /// <summary>Returns the errors that both sides have named.</summary>
    private async Task<HashSet<string?>> CompareAsync(int longSeeds, Func<int, Func<string, Step>> stepsOf)
    {
        HashSet<string?> errors = [];
        var seeds = LongTests.AreOn ? longSeeds : LongTests.Cases(100);
        for (var seed = 0; seed < seeds; seed++)
        {
            var draft = new DocumentDraft(null);
            foreach (var step in Enumerable.Repeat($"seed-{(uint)seed}", 25).Select(stepsOf(seed)))
            {
                var before = draft.Document?.ToJsonString();

                var local = (ChangeLimits.Check([step]) ?? draft.Apply(step, checksGuards: true))?.Error;
                var remote = await SendAsync(step);

                // Of two faults in one step, each side may name another.
                var stored = await StoredAsync(step.Key) ?? "null";
                var isSame = (local is null) == (remote is null) && JsonNode.DeepEquals(draft.Document, JsonNode.Parse(stored));
                Assert.True(isSame, $"{step} on {before}: the device has {local} {draft.Document}, and the node {remote} {stored}");
                if (local == remote) errors.Add(local);
            }
        }

        return errors;
    }

    private async Task<string?> SendAsync(Step step)
    {
        var item = step.Kind switch
        {
            StepKind.Delete => new AtomicItem(step.Key) { Deletes = true },
            StepKind.Edit => new AtomicItem(step.Key, new Operation(step.Parse())),
            _ => new AtomicItem(step.Key, new Operation(new JsonObject { ["put"] = step.Parse() }))
            {
                IfAbsent = step.Kind == StepKind.Create,
                IfMatch = step.Kind == StepKind.Put ? "*" : null,
            },
        };
        var failed = await Record.ExceptionAsync(() => Node.Client.AtomicBatchAsync("shops", "shop", [item], cancel: Cancel));
        return failed is null ? null : Assert.IsType<GossipClusterException>(failed).Title;
    }
}
