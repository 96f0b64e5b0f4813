using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Stores the computed members of a document again after a change. A node cannot compute them, but queries use them.</summary>
/// <remarks>This is for increments and appends in plain buckets. They stay writes of their own, so they have no conflicts.</remarks>
internal sealed class ComputedRefresh(IGossipCluster client, DataKey key, TypedChange change)
{
    // A concurrent change is followed by its own refresh, so few attempts are enough.
    private const int AttemptsMax = 3;

    /// <summary>Returns the answer to the change. If that has the document, its value and ETag include the refresh.</summary>
    public async Task<Written<JsonElement>> AfterAsync(Task<Written<JsonElement>> changing, WriteOptions options, CancellationToken cancel)
    {
        var changed = await changing;
        var reading = new ReadOptions { AtLeast = changed.Context, Timeout = options.Timeout };
        var writing = options with { IdempotencyKey = null, TimeToLive = null, IfMatch = null, IfAbsent = false };
        if (await RunAsync(reading, writing, cancel) is not var (tagBefore, refreshed)) return changed;

        changed = changed with { Context = refreshed.Context ?? changed.Context };
        return tagBefore == changed.ETag ? changed with { Value = refreshed.Value, ETag = refreshed.ETag } : changed;
    }

    /// <summary>Returns null if nothing was written.</summary>
    private async Task<(string? TagBefore, Written<JsonElement> Refreshed)?> RunAsync(
        ReadOptions reading, WriteOptions writing, CancellationToken cancel)
    {
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            try
            {
                var read = await client.ReadJsonAsync(key, reading, cancel);
                if (!read.Exists || ClassSamples.OrNull(() => StepsFor(read.Value)) is not { IsEmpty: false } steps) break;

                return (read.ETag, await client.WriteJsonAsync(key, DocumentOperation.Edit(steps), writing, cancel));
            }
            catch (GossipClusterException failed)
            {
                // The change has taken effect. If the call threw, the application would make it a second time.
                if (failed.Title is not (Problem.GuardFailed or Problem.LocalGuardFailed)) break;
            }
        }

        return null;
    }

    private DocumentSteps StepsFor(JsonElement stored)
    {
        var json = change.Json;
        var contract = change.Root.Contract;
        var document = json.Read(JsonObject.Create(stored), contract.Type);
        var read = new Snapshot(json.Write(document, contract, string.Empty)!.ToElement(), document, ClassShape.Of(json, contract));
        var plan = new DocumentDifference(stored, read, read).Plan(EditRoute.Refresh, StepForm.Current);
        var steps = plan.ToSteps();
        new EditChecks(EditMode.Available).AddTo(steps, plan, StepForm.Current, attempt: 1);
        return steps;
    }
}
