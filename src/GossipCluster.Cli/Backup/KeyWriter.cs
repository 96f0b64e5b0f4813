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
    // Ten years, the most that ttl can be. Redis clients can set more. Older nodes know only ttl.
    private const int TimeToLiveSecondsMax = 315_360_000;

    private static readonly OperationLimits FirstPart = OperationLimits.Default.ForReplacement();

    private readonly BatchSender _writes = new(cluster, times);
    private readonly BatchSender _decisions = new(cluster, times, decides: true);

    /// <summary>True if one write can hold the value, so that the key never has a part of it.</summary>
    public static bool FitsOneWrite(BackupKey key) =>
        Rebuild.OperationsOf(key, withCounters: true).All(new JoinedOperation(FirstPart).TryAdd);

    /// <summary>Gives a key a value and an expiry, whatever it had before. So it can be repeated.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task ReplaceAsync(BackupKey key, CancellationToken cancel)
    {
        var steps = Rebuild.OperationsOf(key, withCounters: true).ToAsyncEnumerable();
        ThrowIfRefused(key.Name, await TryReplaceAsync(key.Name, key.Expires, steps, cancel));
    }

    /// <summary>Like <see cref="ReplaceAsync"/>. Returns null, or why the cluster refuses the value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expires">As in <see cref="BackupKey"/>.</param>
    /// <param name="steps">The operations that build the value in a new key; at least one.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<string?> TryReplaceAsync(
        DataKey key, DateTimeOffset? expires, IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        await using var rest = steps.GetAsyncEnumerator(cancel);
        var hasMore = await rest.MoveNextAsync();
        var replacement = EntryOf(key, await NextPartAsync(FirstPart));
        replacement["replace"] = true;
        if (IsNever(expires)) replacement["ttl"] = 0;
        else if (expires is not null) replacement["expires"] = expires;
        if (!hasMore) return await _writes.SendAsync(TextOf(replacement), cancel);

        progress($"{NameOf(key)} is too large for one write. Until its last part is written, readers see only the first ones.");
        var refusal = await _writes.SendAsync(WithNewId(replacement), cancel);
        if (refusal is not null) return refusal;
        while (refusal is null && hasMore) refusal = await AppendAsync(key, await NextPartAsync(OperationLimits.Default), cancel);

        // A part would look like the whole value. And a part that came after the expiry would stay forever.
        if (refusal is null && !(expires <= DateTimeOffset.UtcNow)) return null;
        var delete = new JsonObject { ["type"] = key.BucketType, ["bucket"] = key.Bucket, ["key"] = key.Key, ["delete"] = true };
        await _decisions.SendAsync(TextOf(delete), cancel);
        return refusal;

        async Task<JsonNode> NextPartAsync(OperationLimits limits)
        {
            var part = new JoinedOperation(limits);
            while (hasMore && part.TryAdd(rest.Current)) hasMore = await rest.MoveNextAsync();
            return part.Json!;
        }
    }

    /// <summary>Adds what a key lacks, except for counts and lists, and keeps what it has. An expired key is left out.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task MergeAsync(BackupKey key, CancellationToken cancel)
    {
        foreach (var operation in Rebuild.OperationsOf(key, withCounters: false))
        {
            var entry = EntryOf(key.Name, operation);
            var secondsLeft = (key.Expires - DateTimeOffset.UtcNow)?.TotalSeconds;
            if (secondsLeft <= 0) return;
            if (IsNever(key.Expires)) entry["ttl"] = 0;
            else if (secondsLeft > TimeToLiveSecondsMax) entry["expires"] = key.Expires;
            else if (secondsLeft is { } seconds) entry["ttl"] = (int)Math.Ceiling(seconds);
            ThrowIfRefused(key.Name, await _writes.SendAsync(TextOf(entry), cancel));
        }
    }

    public void Dispose()
    {
        _writes.Dispose();
        _decisions.Dispose();
    }

    public static string NameOf(DataKey key) => $"{key.BucketType}/{key.Bucket}/{key.Key}";

    private static bool IsNever(DateTimeOffset? expires) => expires?.Year == DateTimeOffset.MaxValue.Year;

    private static JsonObject EntryOf(DataKey key, JsonNode operation) =>
        new() { ["type"] = key.BucketType, ["bucket"] = key.Bucket, ["key"] = key.Key, ["op"] = operation };

    private static string TextOf(JsonObject entry) => entry.ToJsonString(JoinedOperation.Relaxed);

    /// <summary>With an id, a part takes effect once, although it is repeated or arrives late.</summary>
    private static string WithNewId(JsonObject entry)
    {
        entry["idempotency_key"] = Guid.CreateVersion7();
        return TextOf(entry);
    }

    private static void ThrowIfRefused(DataKey key, string? refusal)
    {
        if (refusal is not null) throw new CommandException($"{NameOf(key)} was refused: {refusal}");
    }

    /// <summary>A part decides, so that the next replacement sees it. Only a plain write can take a count beyond 64 bits.</summary>
    private Task<string?> AppendAsync(DataKey key, JsonNode step, CancellationToken cancel) =>
        (step is JsonValue ? _writes : _decisions).SendAsync(WithNewId(EntryOf(key, step)), cancel);
}
