using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Backup;

/// <summary>Writes values into a cluster. Calls for different keys may run at the same time, and then share requests.</summary>
/// <param name="cluster">One or more nodes.</param>
/// <param name="times">How long a write is repeated.</param>
/// <param name="progress">Receives a sentence for each key that is too large for one write.</param>
internal sealed class KeyWriter(GossipClusterClient cluster, RetryTimes times, Action<string> progress) : IDisposable
{
    // A full batch needs more than the default timeout. The client waits for 30 s.
    private const string Query = "include_context=false&timeout=25000";

    private readonly BatchSender _writes = new(cluster, times, Query);
    private readonly BatchSender _decisions = new(cluster, times, $"{Query}&w=decide");
    private readonly LargeWrites _large = new(cluster, times);
    private volatile bool _hasParts;

    /// <summary>What an interruption leaves of the keys that are not done.</summary>
    public string OtherKeys => _hasParts
        ? "A key that was too large for one write may have a part of its new value. The others have their old or their new one."
        : "The others have their old or their new value.";

    /// <summary>True if an ordinary write can hold the value, so that the key never has a part of it.</summary>
    public static bool FitsOneWrite(BackupKey key) =>
        key.Parts is null && Rebuild.OperationsOf(key).All(new JoinedOperation(OperationLimits.Default).TryAdd);

    public static string NameOf(DataKey key) => $"{key.BucketType}/{key.Bucket}/{key.Key}";

    /// <summary>Gives a key a value and an expiry, whatever it had before. So it can be repeated.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task ReplaceAsync(BackupKey key, CancellationToken cancel)
    {
        if (key.Datatype == "document")
        {
            ThrowIfRefused(key.Name, await TryReplaceDocumentAsync(key, cancel));
            return;
        }

        var refusal = key.Parts is null
            ? await TryReplaceAsync(key.Name, key.Expires, Steps().ToAsyncEnumerable(), cancel)
            : await TryReplaceInPartsAsync(key, key.Parts, cancel);
        ThrowIfRefused(key.Name, refusal);

        IEnumerable<JsonNode> Steps()
        {
            foreach (var step in Rebuild.OperationsOf(key)) yield return step;
        }
    }

    /// <summary>Like <see cref="ReplaceAsync"/>. Returns null, or why the cluster refuses the value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expires">As in <see cref="BackupKey"/>.</param>
    /// <param name="steps">The operations that build the value in a new key; at least one. Each enumeration must create them anew.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<string?> TryReplaceAsync(
        DataKey key, DateTimeOffset? expires, IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        var whole = await WriteWholeAsync(key, expires, steps, cancel);
        if (whole.Obstacle is { } obstacle) AnnounceParts(key, obstacle);

        var result = whole.Result ?? await WritePartsAsync(key, expires, steps, cancel);
        return BatchSender.RefusalOf(result);
    }

    /// <summary>Adds a value to what the key has. Counts and lists are added, too. An expired key is left out.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task MergeAsync(BackupKey key, CancellationToken cancel)
    {
        var needsId = MergePlan.Adds(key.Datatype, key.Value);
        foreach (var operation in Rebuild.OperationsOf(key))
        {
            var entry = BatchEntry.Of(key.Name, "op", operation);
            if (!TrySetExpiry(entry, key.Expires)) return;
            ThrowIfRefused(key.Name, await _writes.SendAsync(needsId ? BatchEntry.WithNewId(entry) : entry, cancel));
        }
    }

    /// <summary>Writes a missing document. One that a client has just created stays, unless only a replacement can hold this one.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task CreateDocumentAsync(BackupKey key, CancellationToken cancel)
    {
        var whole = new JsonObject { [string.Empty] = JsonSerializer.SerializeToNode(key.Value, BackupReader.Json) };
        var entry = BatchEntry.Of(key.Name, "op", new JsonObject { ["default"] = whole });
        if (!TrySetExpiry(entry, key.Expires)) return;

        JsonElement? result = IsLong(key) ? null : await _writes.ResultAsync(entry, cancel);
        if (result is { } done && done.TextOf("title") != "operation-too-large") ThrowIfRefused(key.Name, BatchSender.RefusalOf(done));
        else await ReplaceAsync(key, cancel);
    }

    public void Dispose()
    {
        _writes.Dispose();
        _decisions.Dispose();
        _large.Dispose();
    }

    private static void ThrowIfRefused(DataKey key, string? refusal)
    {
        if (refusal is not null) throw new CommandException($"{NameOf(key)} was refused: {refusal}");
    }

    private static JsonObject ReplacementOf(DataKey key, JsonNode operation, DateTimeOffset? expires)
    {
        var replacement = BatchEntry.Of(key, "op", operation);
        replacement["replace"] = true;
        if (BatchEntry.IsNever(expires)) replacement["ttl"] = 0;
        else if (expires is not null) replacement["expires"] = expires;
        return replacement;
    }

    /// <summary>Returns false if the expiry has passed.</summary>
    private static bool TrySetExpiry(JsonObject entry, DateTimeOffset? expires)
    {
        var isDistant = expires > DateTimeOffset.UtcNow.AddSeconds(BatchEntry.TimeToLiveSecondsMax) && !BatchEntry.IsNever(expires);
        if (!isDistant) return BatchEntry.TrySetTimeToLive(entry, expires);

        entry["expires"] = expires;
        return true;
    }

    private static bool IsLong(BackupKey key) => JsonMarshal.GetRawUtf8Value(key.Value).Length > BatchSender.LengthMax;

    private static bool IsWritten(JsonElement result) => result.GetProperty("status").GetInt32() < 400;

    private void AnnounceParts(DataKey key, string obstacle)
    {
        _hasParts = true;
        progress($"{NameOf(key)} is too large for one write: {obstacle}. Until its last part is written, readers see the first ones.");
    }

    /// <summary>A document is never written in parts, because applications could not read half of an object.</summary>
    private async Task<string?> TryReplaceDocumentAsync(BackupKey key, CancellationToken cancel)
    {
        var replacement = ReplacementOf(key.Name, Rebuild.OperationsOf(key).Single(), key.Expires);
        if (!IsLong(key)) return await _writes.SendAsync(replacement, cancel);

        var whole = await _large.SendAsync(replacement, cancel);
        return whole.Result is { } result ? BatchSender.RefusalOf(result) : $"The document is too large: {whole.Obstacle}.";
    }

    private async Task<string?> TryReplaceInPartsAsync(BackupKey key, IAsyncEnumerable<BackupKey> parts, CancellationToken cancel)
    {
        AnnounceParts(key.Name, $"it has more than {OperationLimits.Default.WholeKeyBytesMax >> 20} MiB");
        var steps = parts.SelectMany(part => Rebuild.OperationsOf(part));
        return BatchSender.RefusalOf(await WritePartsAsync(key.Name, key.Expires, steps, cancel));
    }

    private async Task<WholeWrite> WriteWholeAsync(
        DataKey key, DateTimeOffset? expires, IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        await using var parts = await ValueParts.OfAsync(steps, cancel);
        var value = await parts.NextAsync(LargeWrites.Limits);
        if (parts.HasMore) return WholeWrite.Impossible("it has a count beyond 64 bits, or more than 512 MiB of JSON");

        var replacement = ReplacementOf(key, value.Json!, expires);
        return value.IsLarge ? await _large.SendAsync(replacement, cancel) : new(await _writes.ResultAsync(replacement, cancel));
    }

    /// <summary>Returns the result of the last write.</summary>
    private async Task<JsonElement> WritePartsAsync(
        DataKey key, DateTimeOffset? expires, IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        await using var parts = await ValueParts.OfAsync(steps, cancel);
        var first = ReplacementOf(key, (await parts.NextAsync(OperationLimits.Default)).Json!, expires);
        var result = await _writes.ResultAsync(BatchEntry.WithNewId(first), cancel);
        if (!IsWritten(result)) return result;

        while (IsWritten(result) && parts.HasMore)
        {
            // A part decides, so that the next replacement sees it. Only a plain write can take a count beyond 64 bits.
            var part = (await parts.NextAsync(OperationLimits.Default)).Json!;
            var sender = part is JsonValue ? _writes : _decisions;
            result = await sender.ResultAsync(BatchEntry.WithNewId(BatchEntry.Of(key, "op", part)), cancel);
        }

        // A part would look like the whole value. And a part that came after the expiry would stay forever.
        var mustGo = !IsWritten(result) || expires <= DateTimeOffset.UtcNow;
        if (mustGo) await _decisions.SendAsync(BatchEntry.Of(key, "delete", true), cancel);
        return result;
    }
}
