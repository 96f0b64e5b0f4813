using System.Text.Json;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Reads a document, lets the application change its object, and writes the difference. After a conflict it starts over.</summary>
internal sealed class DocumentEdit<T>(IGossipCluster client, DataKey key, DocumentJson json, Func<T, T> edit, EditOptions options)
    where T : class
{
    private const int PauseMillisecondsMax = 100;

    // For the conflicts that do not count against AttemptsMax. With the pauses, that is about a minute.
    private const int RunsMax = 1000;

    private readonly EditChecks _checks = new(options.Mode);
    private ReadOptions _reading = options.Mode == EditMode.IfUnchanged ? options.Read with { Decides = true } : options.Read;
    private WriteOptions _writing = options.Write;
    private GossipClusterException? _unknownOutcome;
    private int _runs;
    private int _conflicts;

    /// <summary>The initial object for a missing document; null if it stays missing.</summary>
    public T? Initial { get; init; }

    private bool HasOwnCondition => options.Write.IfAbsent || options.Write.IfMatch is not null;

    private string Name => $"{key.Bucket}/{key.Key}";

    public async Task<Datum<T>> RunAsync(CancellationToken cancel)
    {
        try
        {
            return await RunUntilWrittenAsync(cancel);
        }
        catch (GossipClusterException failed) when (_unknownOutcome is not null && !failed.MayHaveBeenApplied)
        {
            throw _unknownOutcome.Saying($"An attempt of the edit may have been applied. A later one has failed: {failed.Sentence}");
        }
    }

    private async Task<Datum<T>> RunUntilWrittenAsync(CancellationToken cancel)
    {
        using var turn = new EditTurn(client, key);
        var read = await client.ReadJsonAsync(key, _reading, cancel);
        while (read.Exists || Initial is not null)
        {
            _runs++;
            var (edited, difference) = ObjectEdit.Run(read.Exists ? read.Value : null, Initial, edit, json, Name);
            try
            {
                return await OlderNodes.SendAsync(client, form => WriteAsync(read, edited, difference, form, cancel));
            }
            catch (GossipClusterException failed) when (IsConflict(failed))
            {
                if (failed.MayHaveBeenApplied) KeepIdOf(failed);
                var isCheck = failed.Title is Problem.GuardFailed or Problem.LocalGuardFailed;
                if (!isCheck && !TryCountConflict()) throw;

                await turn.TakeAsync(cancel);
                read = await ReadAgainAsync(failed, read, cancel);
                if (isCheck && _checks.FailsDeciding(read.Value) && !TryCountConflict()) throw;
                if (_runs - _conflicts >= RunsMax)
                    throw failed.Saying($"{failed.Sentence} The edit has run {_runs} times. If the member is a count, mark it with [Sum].");
            }
            catch (GossipClusterException failed) when (failed.Title == Problem.Unavailable && _checks.IsRewrite)
            {
                throw failed.Saying($"{failed.Sentence} {typeof(T).Name} converts this document, and storing that once needs a majority.");
            }
            catch (GossipClusterException failed) when (
                failed.Title == Problem.Unavailable && !HasOwnCondition && _checks.DecidingPointer is { } pointer)
            {
                throw failed.Saying(
                    $"{failed.Sentence} The edit replaces '{pointer}' or elements of it, so it needs a majority to rule out a concurrent "
                    + "change. EditMode.Available needs none once all nodes have version 0.6, and EditMode.LaterWins checks nothing.");
            }
        }

        return new Datum<T>(Exists: false, Value: null, read.Context) { ETag = read.ETag };
    }

    /// <summary>An attempt that may have taken effect must not be followed by another, which would count too.</summary>
    /// <remarks>The exception is a bucket in which each write decides: of all writes with one id, it applies only one.</remarks>
    private bool IsConflict(GossipClusterException failed) => failed.MayHaveBeenApplied
        ? failed is { Title: Problem.GuardFailed, IdempotencyKey: not null } && _checks.DecidingPointer is null
        : failed.IsConditionFailed || failed.Title is Problem.NotFound or Problem.DocumentMismatch;

    private bool TryCountConflict()
    {
        _conflicts++;
        return !HasOwnCondition && _conflicts < options.AttemptsMax;
    }

    private void KeepIdOf(GossipClusterException unknownOutcome)
    {
        _unknownOutcome = unknownOutcome;
        _writing = _writing with { IdempotencyKey = unknownOutcome.IdempotencyKey };
    }

    /// <summary>A plain read can return the outdated value again. But only after a write that decided may it need a majority.</summary>
    private async Task<Datum<JsonElement>> ReadAgainAsync(GossipClusterException failed, Datum<JsonElement> old, CancellationToken cancel)
    {
        if (failed.Title is Problem.ConditionFailed or Problem.GuardFailed) _reading = _reading with { Decides = true };
        await Task.Delay(Random.Shared.Next((int)Math.Min((long)_runs * _runs, PauseMillisecondsMax)), cancel);
        var read = await client.ReadJsonAsync(key, _reading, cancel);
        if (_reading.Decides || _runs == 1 || !read.Value.IsSame(old.Value)) return read;

        try
        {
            return await client.ReadJsonAsync(key, _reading with { R = Quorum.All, Timeout = TimeSpan.FromSeconds(1) }, cancel);
        }
        catch (GossipClusterException tooFew) when (tooFew.Failure == Failure.Unavailable)
        {
            return read;
        }
    }

    private async Task<Datum<T>> WriteAsync(
        Datum<JsonElement> read, T edited, DocumentDifference difference, StepForm form, CancellationToken cancel)
    {
        // If the application repeats its edit, the defaults are stored already. The same key would then stand for another write.
        var plan = difference.Plan(EditRoute.Direct, form, maintains: options.Write.IdempotencyKey is null || !difference.IsChanged);

        // A unique index must see the new value. Only an atomic bucket has one, and there no concurrent write brings the old name back.
        if (plan.ForeignNames.Count > 0 && await AtomicTypes.HasAsync(client, key, cancel)) plan = difference.Rewrite(EditRoute.Direct);

        var steps = plan.ToSteps();
        if (steps.IsEmpty && !HasOwnCondition)
        {
            var exists = options.Write.TimeToLive is not { } time || await client.TouchAsync(key, time, cancel);
            return new Datum<T>(exists, exists ? edited : null, read.Context) { ETag = read.ETag };
        }

        // This changes nothing in an existing document, but the node checks the condition.
        if (steps.IsEmpty) steps.Default(string.Empty, json.Write(edited));

        _checks.AddTo(steps, plan, form, _runs);
        var needsTag = options.Mode == EditMode.IfUnchanged && _writing.IfMatch is null or "*";
        var writing = needsTag ? _writing with { IfMatch = read.ETag ?? string.Empty } : _writing;
        var written = await OlderNodes.SendAsync(client, steps, sent => SendAsync(sent, plan, writing, cancel));
        var value = written.Value.ValueKind == JsonValueKind.Object ? json.Read<T>(written.Value, Name) : edited;
        return new Datum<T>(Exists: true, value, written.Context) { ETag = written.ETag };
    }

    private async Task<Written<JsonElement>> SendAsync(DocumentSteps steps, EditPlan plan, WriteOptions writing, CancellationToken cancel)
    {
        try
        {
            return await client.WriteJsonAsync(key, DocumentOperation.Edit(steps), writing, cancel);
        }
        catch (GossipClusterException failed) when (
            failed is { Title: Problem.LocalGuardFailed, MayHaveBeenApplied: true, IdempotencyKey: not null })
        {
            // Another primary may have applied the first attempt. Only the same write with the same id is sure to count once.
            KeepIdOf(failed);
        }

        try
        {
            return await client.WriteJsonAsync(key, DocumentOperation.Edit(plan.ToSteps()), _writing, cancel);
        }
        catch (GossipClusterException failed) when (!failed.MayHaveBeenApplied)
        {
            throw failed.ForAllAttempts(failed.Sentence, hadUncertainAttempt: true);
        }
    }
}
