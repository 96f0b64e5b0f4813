using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Writing;

/// <summary>Writes values into a cluster. Calls for different keys may run at the same time, and then share requests.</summary>
/// <param name="cluster">One or more nodes.</param>
/// <param name="times">How long a write is repeated.</param>
/// <param name="progress">Receives a sentence for each key that is too large for one write.</param>
internal sealed class KeyWriter(GossipClusterClient cluster, RetryTimes times, Action<string> progress) : IDisposable
{
    // A full batch needs more than the default timeout. The client waits for 30 s.
    public const string Query = "include_context=false&timeout=25000";

    private readonly BatchSender _writes = new(cluster, times, Query);
    private readonly SingleCreates _singles = new(cluster, times);
    private readonly LargeWrites _large = new(cluster, times);
    private volatile bool _hasParts;

    /// <summary>The time of the cluster, for expiry and for the ids of writes.</summary>
    public TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>False if no key has a value that must survive a <see cref="PartedWrite"/> that fails.</summary>
    public bool SavesOldValues { get; init; } = true;

    /// <summary>The bucket types whose unique indexes shall refuse no replacement.</summary>
    public IReadOnlyCollection<string> AllowsDuplicatesIn { get; init; } = [];

    /// <summary>What an interruption leaves of the keys that are not done.</summary>
    public string OtherKeys => _hasParts
        ? "A key that was too large for one write may have a part of its new value, unless it is named above with its old one. "
            + "The others have their old or their new one."
        : "The others have their old or their new value.";

    /// <summary>True if an ordinary write can hold the value, so that the key never has a part of it.</summary>
    public static bool FitsOneWrite(KeyContent key) =>
        key.Parts is null && Rebuild.OperationsOf(key).All(new JoinedOperation(OperationLimits.Default).TryAdd);

    public static string NameOf(DataKey key) => $"{key.BucketType}/{key.Bucket}/{key.Key}";

    /// <summary>Gives a key a value and an expiry, whatever it had before. So it can be repeated.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task ReplaceAsync(KeyContent key, CancellationToken cancel) =>
        ThrowIfRefused(key.Name, BatchSender.RefusalOf(await WriteAsync(key, Replacement.Of(key), cancel)));

    /// <summary>Like <see cref="ReplaceAsync"/>. Returns null, or why the cluster refuses the value.</summary>
    public async Task<string?> TryReplaceAsync(Replacement value, CancellationToken cancel) =>
        BatchSender.RefusalOf(await WriteAsync(value, cancel));

    /// <summary>Writes a key that was missing a moment ago. Returns false, and changes nothing, if it exists by now.</summary>
    /// <remarks>A limit takes no condition. Its stock is added, so that the write of a client counts as if it had come later.</remarks>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task<bool> TryCreateAsync(KeyContent key, CancellationToken cancel)
    {
        if (key.Datatype == "limit")
        {
            await MergeAsync(key, cancel);
            return true;
        }

        var value = Replacement.Of(key) with { OnlyCreates = true };
        var result = await WriteAsync(key, value, cancel);
        if (result.TextOf("title") == "condition-failed") return false;
        if (result.TextOf("title") == "bad-batch-operation") return await _singles.TryCreateAsync(value, Clock, cancel);

        ThrowIfRefused(key.Name, BatchSender.RefusalOf(result));
        return true;
    }

    /// <summary>Adds a value to what the key has. Counts and lists are added, too. An expired key is left out.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task MergeAsync(KeyContent key, CancellationToken cancel)
    {
        var needsId = ValueForm.Adds(key.Datatype, key.Value);
        foreach (var operation in Rebuild.OperationsOf(key))
        {
            var entry = BatchEntry.Of(key.Name, "op", operation);
            if (!TrySetExpiry(entry, key.Expires)) return;
            ThrowIfRefused(key.Name, await _writes.SendAsync(needsId ? BatchEntry.WithNewId(entry, Clock.GetUtcNow()) : entry, cancel));
        }
    }

    /// <summary>Writes a missing document. One that a client has just created stays; the result is false if that is known.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task<bool> CreateDocumentAsync(KeyContent key, CancellationToken cancel)
    {
        if (key.Identity is not null) return await TryCreateAsync(key, cancel);

        var whole = new JsonObject { [string.Empty] = JsonSerializer.SerializeToNode(key.Value, KeyContent.Json) };
        var entry = BatchEntry.Of(key.Name, "op", new JsonObject { ["default"] = whole });
        if (!TrySetExpiry(entry, key.Expires)) return true;

        JsonElement? result = IsLong(key) ? null : await _writes.ResultAsync(entry, cancel);
        if (result is not { } done || done.TextOf("title") == "operation-too-large") return await TryCreateAsync(key, cancel);

        ThrowIfRefused(key.Name, BatchSender.RefusalOf(done));
        return true;
    }

    public void Dispose()
    {
        _writes.Dispose();
        _singles.Dispose();
        _large.Dispose();
    }

    private static void ThrowIfRefused(DataKey key, string? refusal)
    {
        if (refusal is not null) throw new CommandException($"{NameOf(key)} was refused: {refusal}");
    }

    private static bool IsLong(KeyContent key) => JsonMarshal.GetRawUtf8Value(key.Value).Length > BatchSender.LengthMax;

    /// <summary>Returns false if the expiry has passed.</summary>
    private bool TrySetExpiry(JsonObject entry, DateTimeOffset? expires)
    {
        // The exact time is better, but a node refuses one that has passed when the request arrives.
        var now = Clock.GetUtcNow();
        var isDistant = expires > now.AddHours(1) && !BatchEntry.IsNever(expires);
        if (!isDistant) return BatchEntry.TrySetTimeToLive(entry, expires, now);

        entry["expires"] = expires;
        return true;
    }

    private Task<JsonElement> WriteAsync(KeyContent key, Replacement value, CancellationToken cancel) => key switch
    {
        { Datatype: "document" } => WriteDocumentAsync(key, value, cancel),
        { Parts: null } => WriteAsync(value, cancel),
        _ => WritePartsAsync(value, $"it has more than {OperationLimits.Default.WholeKeyBytesMax >> 20} MiB", cancel),
    };

    private async Task<JsonElement> WriteAsync(Replacement value, CancellationToken cancel)
    {
        var whole = await WriteWholeAsync(value, cancel);
        return whole.Result ?? await WritePartsAsync(value, whole.Obstacle!, cancel);
    }

    /// <summary>A document is never written in parts, because applications could not read half of an object.</summary>
    private async Task<JsonElement> WriteDocumentAsync(KeyContent key, Replacement value, CancellationToken cancel)
    {
        var entry = value.EntryOf(Rebuild.OperationsOf(key).Single());
        if (AllowsDuplicatesIn.Contains(key.Type, StringComparer.Ordinal)) entry["allow_duplicates"] = true;
        if (key.Identity is not null) entry["identity"] = key.Identity;

        // Nodes of 0.5 know no identities, and then no device uses them.
        var result = await SendDocumentAsync(key, entry, cancel);
        return key.Identity is not null && result.TextOf("title") is LoadNotice.OlderNodes or "bad-batch-operation"
            ? await WriteDocumentAsync(key with { Identity = null }, value, cancel)
            : result;
    }

    private async Task<JsonElement> SendDocumentAsync(KeyContent key, JsonObject entry, CancellationToken cancel)
    {
        if (!IsLong(key)) return await _writes.ResultAsync(entry, cancel);

        var whole = await _large.SendAsync(entry, cancel);
        return whole.Result ?? throw new CommandException($"{NameOf(key.Name)} was refused: The document is too large: {whole.Obstacle}.");
    }

    private async Task<WholeWrite> WriteWholeAsync(Replacement value, CancellationToken cancel)
    {
        await using var parts = await ValueParts.OfAsync(value.Steps, cancel);
        var whole = await parts.NextAsync(LargeWrites.Limits);
        if (parts.HasMore) return WholeWrite.Impossible("it has a count beyond 64 bits, or more than 512 MiB of JSON");

        var entry = value.EntryOf(whole.Json!);
        return whole.IsLarge ? await _large.SendAsync(entry, cancel) : new(await _writes.ResultAsync(entry, cancel));
    }

    private async Task<JsonElement> WritePartsAsync(Replacement value, string obstacle, CancellationToken cancel)
    {
        _hasParts = true;
        using var write = new PartedWrite(cluster, times, Clock, progress);
        return await write.RunAsync(value, obstacle, SavesOldValues && !value.OnlyCreates, cancel);
    }
}
