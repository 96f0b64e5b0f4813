using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Writes keys of a backup into a cluster, many in one request, each exactly once.</summary>
/// <param name="cluster">All nodes.</param>
/// <param name="withCounters">False to leave out counters, where adding would change a count that exists.</param>
internal sealed class KeyWriter(GossipClusterClient cluster, bool withCounters)
{
    // Far below the limits of a node for the body of a batch.
    private const int OperationsMax = 500;
    private const int LengthMax = 4 << 20;
    private const int RoundsMax = 10;

    // Ten years, the most that ttl can be. Redis clients can set more. Older nodes know only ttl.
    private const int TimeToLiveSecondsMax = 315_360_000;

    // A node gives a write up after 5 s. After this time, the write was either applied or never will be.
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(8);
    private static readonly JsonSerializerOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 128 };

    private List<Write> _waiting = [];
    private int _length;

    /// <summary>False to throw at the first failure, for a caller that repeats its writes itself.</summary>
    public bool Repeats { get; init; } = true;

    /// <summary>Adds a key, unless it has expired. It is written now, or with the next ones.</summary>
    /// <exception cref="CommandException">The cluster refuses a value, or does not answer.</exception>
    /// <returns>False if the key has expired.</returns>
    public async Task<bool> AddAsync(BackupKey key, CancellationToken cancel)
    {
        var timeToLive = (key.Expires - DateTimeOffset.UtcNow)?.TotalSeconds;
        if (timeToLive <= 0) return false;
        if (key.Expires?.Year == DateTimeOffset.MaxValue.Year) timeToLive = 0;
        var counts = 0;
        foreach (var operation in Rebuild.OperationsOf(key, withCounters))
        {
            var entry = new JsonObject { ["type"] = key.Type, ["bucket"] = key.Bucket, ["key"] = key.Key, ["op"] = operation };
            if (timeToLive > TimeToLiveSecondsMax) entry["expires"] = key.Expires;
            else if (timeToLive is { } seconds) entry["ttl"] = (int)Math.Ceiling(seconds);
            var json = entry.ToJsonString(Relaxed);

            // A long list, or a count of more than 64 bits, takes several steps. Only if nothing else waits can the value tell which of them is missing.
            if (Rebuild.IsStep(operation) && ++counts > 1) await FlushAsync(cancel);
            if (_length + json.Length > LengthMax) await FlushAsync(cancel);
            _waiting.Add(new Write(new DataKey(key.Type, key.Bucket, key.Key), operation, json, IsStep: counts > 1));
            _length += json.Length;
            if (_waiting.Count >= OperationsMax || _length >= LengthMax) await FlushAsync(cancel);
        }

        return true;
    }

    /// <summary>Sends the pending writes.</summary>
    /// <exception cref="CommandException">The cluster refuses a value, or does not answer.</exception>
    public async Task FlushAsync(CancellationToken cancel)
    {
        for (var round = 0; _waiting.Count > 0; round++)
        {
            if (round > 0) await Task.Delay(Settled, cancel);
            string trouble;
            try
            {
                if (round > 0) _waiting = await MissingAsync(cancel);
                (_waiting, trouble) = await SendAsync(_waiting, cancel);
                if (!Repeats && _waiting.Count > 0) throw new GossipClusterException(Failure.Unavailable, trouble);
            }
            catch (GossipClusterException failed) when (Repeats && failed.Failure != Failure.Refused)
            {
                trouble = failed.Sentence;
            }

            if (_waiting.Count > 0 && round >= RoundsMax) throw new CommandException($"{_waiting.Count} operations could not be written: {trouble}");
        }

        _length = 0;
    }

    /// <summary>After a failure, a write may have been applied. A count must not be added twice, so the key is read from all of its nodes first.</summary>
    private async Task<List<Write>> MissingAsync(CancellationToken cancel)
    {
        var missing = new List<Write>();
        foreach (var write in _waiting)
        {
            if (write.IsStep) throw new CommandException($"The key {NameOf(write.Key)} was interrupted while it was written. Restore again, into empty data directories.");
            var isCounted = Rebuild.CountsTwice(write.Operation) && Rebuild.IsCounted(write.Operation, await ReadAsync(write.Key, cancel));
            if (!isCounted) missing.Add(write);
        }

        return missing;
    }

    /// <summary>The value of a key; undefined if it has none. Unlike a path, a batch can name a key with a zero byte.</summary>
    private async Task<JsonElement> ReadAsync(DataKey key, CancellationToken cancel)
    {
        var read = new { operations = new[] { new { type = key.BucketType, bucket = key.Bucket, key = key.Key, read = true } } };
        var answer = await cluster.JsonAsync(HttpMethod.Post, "/batch?r=all", JsonSerializer.Serialize(read), cancel);
        var result = answer.GetProperty("results")[0];
        return result.GetProperty("status").GetInt32() switch
        {
            200 => result.GetProperty("value"),
            404 => default,
            _ => throw new GossipClusterException(Failure.Unavailable, result.TextOf("error")),
        };
    }

    /// <summary>Sends a batch. Returns the writes that have to be repeated, and the reason.</summary>
    private async Task<(List<Write> Failed, string Trouble)> SendAsync(List<Write> writes, CancellationToken cancel)
    {
        var (failed, trouble) = (new List<Write>(), string.Empty);
        if (writes.Count == 0) return (failed, trouble);
        var answer = await cluster.JsonAsync(HttpMethod.Post, "/batch?include_context=false", $"{{\"operations\":[{string.Join(',', writes.Select(write => write.Json))}]}}", cancel);
        foreach (var (write, result) in writes.Zip(answer.GetProperty("results").EnumerateArray()))
        {
            var status = result.GetProperty("status").GetInt32();
            if (status < 400) continue;
            trouble = result.GetProperty("error").GetString()!;
            if (status is < 500 and not 429) throw new CommandException($"{NameOf(write.Key)} was refused: {trouble}");
            failed.Add(write);
        }

        return (failed, trouble);
    }

    private static string NameOf(DataKey key) => $"{key.BucketType}/{key.Bucket}/{key.Key}";

    /// <param name="Key">The key.</param>
    /// <param name="Operation">What to write.</param>
    /// <param name="Json">The entry of the batch.</param>
    /// <param name="IsStep">Whether the operation continues a count or a list.</param>
    private sealed record Write(DataKey Key, JsonNode Operation, string Json, bool IsStep);
}
