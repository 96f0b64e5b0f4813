using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Sends changes without a read. If a document may disagree with its class, it reads that and fits the steps.</summary>
/// <param name="client">The cluster.</param>
/// <param name="idempotencyKey">The application's own key, with which it may repeat the write.</param>
internal abstract class FittedWrite<TResult>(IGossipCluster client, Guid? idempotencyKey)
{
    private const int FitsMax = 10;

    // With the pauses, that is about a minute of conflicts.
    private const int PerformancesMax = 1000;
    private const int PauseMillisecondsMax = 100;
    private const string IdReused = "idempotency-key-reused";

    private GossipClusterException? _unknownOutcome;

    protected IGossipCluster Client => client;

    protected bool IsRepeatable => idempotencyKey is not null;

    /// <summary>After an unknown outcome, all attempts have the same key. So at most one takes effect.</summary>
    protected Guid? Id => idempotencyKey ?? _unknownOutcome?.IdempotencyKey;

    /// <summary>True once a write has failed in a decision. A plain read could then return the outdated document again.</summary>
    protected bool HasLostDecision { get; private set; }

    protected abstract bool NeedsRead { get; }

    /// <summary>True if its reads decide.</summary>
    protected abstract bool ReadsLatest { get; }

    /// <summary>The key on which the writes of this client take turns after a conflict.</summary>
    protected abstract DataKey Turn { get; }

    public async Task<TResult> RunAsync(CancellationToken cancel)
    {
        try
        {
            return await OlderNodes.SendAsync(client, form => SendAsync(form, cancel));
        }
        catch (GossipClusterException failed) when (_unknownOutcome is not null && !failed.MayHaveBeenApplied)
        {
            throw _unknownOutcome.Saying($"An attempt of the write may have been applied. A later one has failed: {failed.Sentence}");
        }
        catch (GossipClusterException reused) when (reused.Title == IdReused)
        {
            // The first write can have changed how the document is stored, and with it the steps of the same change.
            throw reused.Saying(
                "A write with this idempotency key has taken effect, so nothing more was changed. For another write, use a new key.");
        }
        catch (GossipClusterException unknown) when (unknown.Title == "bad-pointer" && NamesElement(unknown))
        {
            throw unknown.Saying($"{unknown.Sentence} Steps on elements need version 0.6 on all nodes.");
        }
    }

    protected static JsonObject? DocumentIn(JsonElement? read) =>
        read is { ValueKind: JsonValueKind.Object } document ? JsonObject.Create(document) : null;

    protected abstract Task<TResult> SendOptimisticAsync(CancellationToken cancel);

    protected abstract Task<IReadOnlyList<FittedChange>> FitAsync(StepForm form, CancellationToken cancel);

    protected abstract Task<TResult> SendFittedAsync(IReadOnlyList<FittedChange> changes, CancellationToken cancel);

    /// <summary>The document can be missing. Null if the application may only write, so that its steps stay plain.</summary>
    protected async Task<JsonElement?> ReadAsync(DataKey key, ReadOptions options, CancellationToken cancel)
    {
        try
        {
            return (await client.ReadJsonAsync(key, options, cancel)).Value;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden)
        {
            return null;
        }
        catch (GossipClusterException tooFew) when (tooFew.Failure == Failure.Unavailable && !options.Decides && options.R != Quorum.One)
        {
            // The read must not need more nodes than the write.
            return await ReadAsync(key, options with { R = Quorum.One, PR = Quorum.One }, cancel);
        }
    }

    private async Task<TResult> SendAsync(StepForm form, CancellationToken cancel)
    {
        try
        {
            if (form == StepForm.Current && !NeedsRead) return await SendOptimisticAsync(cancel);
        }
        catch (GossipClusterException failed) when (MayContinue(failed))
        {
            if (failed.MayHaveBeenApplied) _unknownOutcome = failed;
        }

        using var turn = new EditTurn(client, Turn);
        var changes = await FitAsync(form, cancel);
        for (var fits = 1; ; fits++)
        {
            try
            {
                return await SendFittedAsync(changes, cancel);
            }
            catch (GossipClusterException failed) when (IsOutdated(failed, changes) && fits < PerformancesMax)
            {
                var hasReadLatest = ReadsLatest;
                HasLostDecision |= failed.Title == Problem.GuardFailed;
                await turn.TakeAsync(cancel);
                await Task.Delay(Random.Shared.Next(Math.Min(fits * fits, PauseMillisecondsMax)), cancel);
                var sent = changes;
                changes = await FitAsync(form, cancel);
                if (hasReadLatest && sent.Zip(changes, AreSame).All(isSame => isSame)) throw;
            }
            catch (GossipClusterException failed) when (
                MayContinue(failed) && !failed.MayHaveBeenApplied && fits < FitsMax && changes.Any(change => change.RestsOnValues))
            {
                var sent = changes;
                changes = await FitAsync(form, cancel);
                if (sent.Zip(changes, AreSame).All(isSame => isSame)) throw;
            }
        }
    }

    /// <summary>True if the steps were right for the document that was read, so that another write must have changed it.</summary>
    private static bool IsOutdated(GossipClusterException failed, IReadOnlyList<FittedChange> changes) =>
        failed is { Title: Problem.GuardFailed or Problem.LocalGuardFailed, MayHaveBeenApplied: false }
        && changes.Any(change => change.NeedsDocument) && !changes.Any(change => change.IsGoingToFail);

    /// <summary>True if other steps could succeed. Nothing was written by the attempt that got this answer.</summary>
    /// <remarks>A node checks the bound of an increment last, so a sold-out stock needs no second look.</remarks>
    private static bool MayFitBetter(GossipClusterException failed) => failed.Title switch
    {
        Problem.GuardFailed => !failed.Sentence.Contains(", but must be at least ", StringComparison.Ordinal),
        var title => title is Problem.LocalGuardFailed or Problem.DocumentMismatch or IdReused,
    };

    /// <summary>A node of 0.5 takes a match for a wrong escape.</summary>
    private static bool NamesElement(GossipClusterException refused) =>
        ElementMatch.IsIn(refused.Sentence) && refused.Sentence.Contains("is no JSON pointer", StringComparison.Ordinal);

    private static bool AreSame(FittedChange one, FittedChange other) =>
        JsonNode.DeepEquals(one.Steps.Json, other.Steps.Json) && JsonNode.DeepEquals(one.Repair?.Json, other.Repair?.Json);

    private static bool MayContinue(GossipClusterException failed) =>
        MayFitBetter(failed) && (!failed.MayHaveBeenApplied || failed.IdempotencyKey is not null);
}
