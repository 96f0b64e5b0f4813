using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Backup;

/// <summary>Replaces keys in a cluster with older nodes, which cannot do that in one write: it deletes a key, then writes it.</summary>
/// <param name="cluster">One or more nodes.</param>
/// <param name="writes">Sends the new values.</param>
/// <param name="times">How long a request is repeated.</param>
/// <param name="isEmpty">True if the cluster has none of the keys, so that nothing needs to be deleted.</param>
internal sealed class OlderWrites(GossipClusterClient cluster, BatchSender writes, RetryTimes times, bool isEmpty) : IDisposable
{
    /// <summary>The title with which a node refuses what older members cannot do.</summary>
    public const string Refusal = "older-nodes";

    private readonly ConcurrentDictionary<string, Lazy<Task<TypeRules>>> _types = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<int, BatchSender> _byPrimaries = [];
    private readonly ConcurrentDictionary<string, bool> _typesWithExpiry = new(StringComparer.Ordinal);

    /// <summary>Tells the user what is weaker.</summary>
    public string Warning => "Until the older nodes of this cluster are upgraded, "
        + (isEmpty ? "an interrupted restore cannot be continued, " : "keys are missing for a moment while they are replaced, ")
        + "an expiry may be cut to ten years, and nodes of the cluster that the data came from are not kept out.";

    /// <inheritdoc cref="KeyWriter.TryReplaceAsync"/>
    public async Task<string?> TryReplaceAsync(
        DataKey key, DateTimeOffset? expires, IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        var type = await _types.GetOrAdd(key.BucketType, _ => new(() => times.RepeatAsync(() => RulesAsync(key, cancel), cancel))).Value;
        if (expires is not null && !type.HasTtl) await RequireExpiryAsync(key, cancel);
        if (!isEmpty && await DeleteAsync(key, type, setsExpiry: expires is not null, cancel) is { } notDeleted) return notDeleted;

        await using var parts = await ValueParts.OfAsync(steps, cancel);
        while (parts.HasMore)
        {
            var entry = BatchEntry.Of(key, "op", (await parts.NextAsync(OperationLimits.Default)).Json!);
            if (!BatchEntry.TrySetTimeToLive(entry, expires)) return await DeleteAsync(key, type, setsExpiry: true, cancel);
            if (await writes.SendAsync(type.Adds ? BatchEntry.WithNewId(entry) : entry, cancel) is not { } refusal) continue;

            // A part would look like the whole value.
            await DeleteAsync(key, type, setsExpiry: true, cancel);
            return refusal;
        }

        return null;
    }

    public void Dispose()
    {
        foreach (var sender in _byPrimaries.Values) sender.Dispose();
    }

    private async Task<string?> DeleteAsync(DataKey key, TypeRules type, bool setsExpiry, CancellationToken cancel)
    {
        var sender = _byPrimaries.GetOrAdd(type.Primaries, CreateSender);
        var found = await sender.ResultAsync(BatchEntry.Of(key, "read", true), cancel);
        if (FailureOf(found) is { } unread) return unread;

        // An assignment replaces a value without a gap, but it may keep the old expiry.
        if (type.Datatype == "register" && (setsExpiry || found.TextOf("expires").Length == 0)) return null;
        if (found.TryGetProperty("value", out _) && await SendAsync(found.TextOf("context")) is { } refusal) return refusal;

        // A write of an interrupted run may still wait for the disk, so that no read shows it. A delete without a context follows it.
        return type.Adds ? await SendAsync(context: null) : null;

        async Task<string?> SendAsync(string? context)
        {
            var delete = BatchEntry.Of(key, "delete", true);
            if (context is not null) delete["context"] = context;

            // If the node refuses ids because this machine's clock is wrong, that must show before the key is gone.
            return FailureOf(await sender.ResultAsync(type.Adds ? BatchEntry.WithNewId(delete) : delete, cancel));
        }
    }

    private static string? FailureOf(JsonElement result) => result.TextOf("title") == "not-found" ? null : BatchSender.RefusalOf(result);

    /// <summary>A delete is repeated only when the node has given up the first attempt, which could else follow the new value.</summary>
    private BatchSender CreateSender(int primaries) =>
        new(cluster, times with { Pause = times.PauseWhenUncertain }, $"view=full&r=all&pr={primaries}&w=all&pw={primaries}");

    /// <summary>Some versions refuse an expiry in a type without <c>ttl</c>. That must show before the key is deleted.</summary>
    private async Task RequireExpiryAsync(DataKey key, CancellationToken cancel)
    {
        if (_typesWithExpiry.ContainsKey(key.BucketType)) return;
        try
        {
            var missing = new DataKey(key.BucketType, key.Bucket, $"missing-{Guid.NewGuid():N}");
            await times.RepeatAsync(() => cluster.TouchAsync(missing, TimeSpan.FromMinutes(1), cancel), cancel);
            _typesWithExpiry[key.BucketType] = true;
        }
        catch (GossipClusterException refused)
        {
            throw new CommandException($"{KeyWriter.NameOf(key)} cannot get its expiry, and keeps its old value: {refused.Sentence}");
        }
    }

    private async Task<TypeRules> RulesAsync(DataKey key, CancellationToken cancel)
    {
        // A token may allow only some buckets of the type.
        var path = $"/types/{Uri.EscapeDataString(key.BucketType)}/buckets/{Uri.EscapeDataString(key.Bucket)}/props";
        try
        {
            var props = (await cluster.GetAsync(path, cancel)).GetProperty("props");
            var type = new TypeRules(props.TextOf("datatype"), props.TryGetProperty("ttl", out _), Primaries: 0);

            // A node that is away may hold a write of an earlier run, which would count too. Redis keys are compared afterwards.
            if (!type.Adds || key.BucketType == "redis") return type;
            return type with { Primaries = Math.Min(props.GetProperty("n_val").GetInt32(), await CountMembersAsync(cancel)) };
        }
        catch (GossipClusterException unknown) when (unknown.Title == "unknown-bucket-type")
        {
            // The first write creates a type for lists or sorted sets.
            return new TypeRules("list", HasTtl: false, Primaries: 0);
        }
    }

    /// <summary>Without the permission <c>observe</c>, the ring is assumed to have a node for each copy.</summary>
    private async Task<int> CountMembersAsync(CancellationToken cancel)
    {
        try
        {
            return (await cluster.MembersAsync(cancel)).Count;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden)
        {
            return int.MaxValue;
        }
    }

    /// <param name="Datatype">The data type of a bucket type.</param>
    /// <param name="HasTtl">True if it has the property <c>ttl</c>.</param>
    /// <param name="Primaries">How many primaries a delete needs.</param>
    private sealed record TypeRules(string Datatype, bool HasTtl, int Primaries)
    {
        /// <summary>True if a repeated write would count twice.</summary>
        public bool Adds => Datatype is "counter" or "limit" or "list" or "map";
    }
}
