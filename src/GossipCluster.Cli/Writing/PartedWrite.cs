using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Writing;

/// <summary>Replaces one key by a value that needs several writes. If that fails, it gives the key its old value again.</summary>
/// <param name="cluster">One or more nodes.</param>
/// <param name="times">How long a write is repeated.</param>
/// <param name="clock">The time of the cluster.</param>
/// <param name="progress">Receives sentences about the state of the key.</param>
internal sealed class PartedWrite(GossipClusterClient cluster, RetryTimes times, TimeProvider clock, Action<string> progress) : IDisposable
{
    private readonly BatchSender _writes = new(cluster, times, KeyWriter.Query);
    private readonly BatchSender _decisions = new(cluster, times, $"{KeyWriter.Query}&w=decide");
    private bool _hasChangedKey;

    /// <summary>Returns the result of the last write.</summary>
    /// <param name="value">The new value.</param>
    /// <param name="obstacle">Why one write cannot hold it, as a part of a sentence.</param>
    /// <param name="savesOld">False if the key has no value that is worth keeping.</param>
    /// <param name="cancel">Ends the writes, but not the attempt to undo them.</param>
    public async Task<JsonElement> RunAsync(Replacement value, string obstacle, bool savesOld, CancellationToken cancel)
    {
        KeyContent? old;
        try
        {
            old = savesOld ? await SavedValue.ReadAsync(cluster, value, times, cancel) : null;
        }
        catch (GossipClusterException refused)
        {
            return Unchanged(obstacle, $"cannot be read ({refused.Sentence.TrimEnd('.')})");
        }

        if (old is { Value.ValueKind: JsonValueKind.Undefined }) return Unchanged(obstacle, "is too large to save. Delete the key first");

        var saved = old is null ? null : await SavedValue.CreateAsync(old, cancel);
        progress($"{KeyWriter.NameOf(value.Key)} is too large for one write: {obstacle}. Until its last part is written, readers see "
            + $"the first ones{(saved is null ? null : $", and {saved.FilePath} has its old value")}.");
        JsonElement result;
        try
        {
            result = await WriteAsync(value, cancel);
        }
        catch (Exception)
        {
            await UndoAsync(value, saved);
            throw;
        }

        if (!IsWritten(result) && _hasChangedKey) await UndoAsync(value, saved);
        else saved?.Discard();
        return result;
    }

    public void Dispose()
    {
        _writes.Dispose();
        _decisions.Dispose();
    }

    private static bool IsWritten(JsonElement result) => result.GetProperty("status").GetInt32() < 400;

    /// <summary>A refusal of this one key, in the form of a node's result.</summary>
    private static JsonElement Unchanged(string obstacle, string trouble) => JsonSerializer.SerializeToElement(new
    {
        status = (int)HttpStatusCode.Conflict,
        error = $"The key is unchanged. The new value needs several writes, because {obstacle}, and the present one {trouble}.",
    });

    private async Task<JsonElement> WriteAsync(Replacement value, CancellationToken cancel)
    {
        await using var parts = await ValueParts.OfAsync(value.Steps, cancel);
        var first = value.EntryOf((await parts.NextAsync(OperationLimits.Default)).Json!);
        var result = await _writes.ResultAsync(BatchEntry.WithNewId(first, clock.GetUtcNow()), cancel);
        _hasChangedKey |= IsWritten(result);
        while (IsWritten(result) && parts.HasMore)
        {
            // A part decides, so that the next replacement sees it. Only a plain write can take a count beyond 64 bits.
            var part = (await parts.NextAsync(OperationLimits.Default)).Json!;
            var sender = part is JsonValue ? _writes : _decisions;
            result = await sender.ResultAsync(BatchEntry.WithNewId(BatchEntry.Of(value.Key, "op", part), clock.GetUtcNow()), cancel);
        }

        // A part that came after the expiry would stay forever.
        if (IsWritten(result) && value.Expires <= clock.GetUtcNow()) await DeleteAsync(value.Key, cancel);
        return result;
    }

    /// <summary>It throws no failure of the cluster, because the first error is the one to report.</summary>
    private async Task UndoAsync(Replacement value, SavedValue? saved)
    {
        var name = KeyWriter.NameOf(value.Key);
        if (saved is null)
        {
            // A part would look like the whole value.
            if (_hasChangedKey && !await TryAsync(TryDeleteAsync)) progress($"{name} has only a part of its value.");
            return;
        }

        // The first part may have been written although it got no answer.
        var isBack = (!_hasChangedKey && await TryAsync(HasOldValueAsync)) || await TryAsync(TryWriteOldAsync);

        // If the parts have filled the memory, the nodes take the old value only after these are gone.
        if (!isBack && _hasChangedKey) isBack = await TryAsync(TryDeleteAsync) && await TryAsync(TryWriteOldAsync);

        if (isBack) saved.Discard();
        progress(isBack ? $"{name} has its old value." : $"{name} may lack its old value. To put it back: gossip import {saved.FilePath}");

        async Task<bool> TryDeleteAsync() => IsWritten(await DeleteAsync(value.Key, CancellationToken.None));

        async Task<bool> TryWriteOldAsync() => IsWritten(await WriteAsync(Replacement.Of(saved.Key), CancellationToken.None));

        async Task<bool> HasOldValueAsync() =>
            saved.Key.IsSameAs(await SavedValue.ReadAsync(cluster, value, times, CancellationToken.None));
    }

    private static async Task<bool> TryAsync(Func<Task<bool>> step)
    {
        try
        {
            return await step();
        }
        catch (Exception failed) when (failed is CommandException or GossipClusterException)
        {
            return false;
        }
    }

    private Task<JsonElement> DeleteAsync(DataKey key, CancellationToken cancel) =>
        _decisions.ResultAsync(BatchEntry.Of(key, "delete", true), cancel);
}
