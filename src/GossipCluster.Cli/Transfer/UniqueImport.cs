using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Cli.Transfer;

/// <summary>Makes an import obey unique indexes. Documents that take a value from another one are written last, in transactions.</summary>
internal sealed class UniqueImport(GossipClusterClient node, RetryTimes times, TimeProvider clock)
{
    // The default limits of an atomic batch, with room for the escapes and names around the documents.
    private const int TransactionKeysMax = 10_000;
    private const int TransactionBytesMax = 4 << 20;

    private readonly Dictionary<Guid, FileKey> _waiting = [];
    private ILookup<Guid, Guid> _holders = Array.Empty<Guid>().ToLookup(key => key);

    /// <param name="file">A file that was checked.</param>
    /// <param name="keys">Reads the keys that the import will write.</param>
    /// <param name="indexes">The indexes that each of their bucket types will have.</param>
    /// <param name="cancel">Ends the check.</param>
    /// <exception cref="CommandException">The import would leave duplicates.</exception>
    public async Task CheckAsync(
        ImportFile file, IAsyncEnumerable<ImportKey> keys, IEnumerable<(string Type, string Index)> indexes, CancellationToken cancel)
    {
        var unique = indexes.Where(one => IndexDefinition.IsUnique(one.Index))
            .ToLookup(one => one.Type, one => new UniqueValues(one.Index), StringComparer.Ordinal);
        if (unique.Count == 0) return;

        var plan = new UniquePlan(unique, file.Unit) { Guesses = file.GuessesKinds ? new GuessedKinds() : null };
        await foreach (var key in keys.WithCancellation(cancel)) plan.AddImported(key.Key, key.Line);

        foreach (var (type, bucket) in plan.Buckets.Where(place => file.NewTypes.All(created => created.Name != place.Type)))
            await AddStoredAsync(plan, new StoredType(type, "document", Ttl: null), bucket, cancel);

        if (plan.Problems.Count > 0) throw new CommandException(file.Describe(plan.Problems));
        _holders = plan.Holders;
    }

    /// <summary>True if the key is kept for <see cref="WriteWaitingAsync"/>.</summary>
    public bool TryPostpone(FileKey key)
    {
        if (_holders.Count == 0) return false;

        var name = UniquePlan.NameOf(key);
        return _holders.Contains(name) && _waiting.TryAdd(name, key);
    }

    /// <summary>Call it when all other keys are written.</summary>
    /// <param name="writeUnchecked">Writes documents although their values are taken for a moment.</param>
    /// <param name="done">Counts the written keys.</param>
    /// <param name="cancel">Ends the writes.</param>
    public async Task WriteWaitingAsync(Func<List<FileKey>, Task> writeUnchecked, KeyProgress done, CancellationToken cancel)
    {
        // A key is missing here if it has expired since the check.
        var groups = WriteOrder.Of(_holders).Select(names => names.Where(_waiting.ContainsKey).Select(name => _waiting[name]).ToList());
        foreach (var ofBucket in groups.Where(group => group.Count > 0).GroupBy(group => (group[0].Type, group[0].Bucket)))
        {
            foreach (var keys in Pack(ofBucket))
            {
                if (keys.Count <= TransactionKeysMax && BytesOf(keys) <= TransactionBytesMax) await WriteTogetherAsync(keys, done, cancel);
                else await writeUnchecked(keys);
            }
        }
    }

    /// <summary>Joins groups while they fit into a request of the usual size.</summary>
    private static IEnumerable<List<FileKey>> Pack(IEnumerable<List<FileKey>> groups)
    {
        List<FileKey> packed = [];
        var bytes = 0L;
        foreach (var group in groups)
        {
            bytes += BytesOf(group);
            if (packed.Count > 0 && (packed.Count + group.Count > Batches.KeysMax || bytes > TransactionBytesMax))
            {
                yield return packed;
                packed = [];
                bytes = BytesOf(group);
            }

            packed.AddRange(group);
        }

        yield return packed;
    }

    private static long BytesOf(List<FileKey> keys) =>
        keys.Sum(key => (long)JsonMarshal.GetRawUtf8Value(key.Value).Length + key.Key.Length);

    /// <summary>Unlike a snapshot, these reads work through any node, and with a token for only this bucket.</summary>
    private async Task AddStoredAsync(UniquePlan plan, StoredType type, string bucket, CancellationToken cancel)
    {
        await foreach (var keys in node.KeysAsync(type.Name, bucket, cancel).Chunk(Batches.KeysMax).WithCancellation(cancel))
        {
            var names = Array.ConvertAll(keys, key => (bucket, key));
            await foreach (var read in Batches.ReadAsync(node, type, names, "include_context=false", cancel))
            {
                if (read.Key is { } stored) plan.AddStored(stored);
            }
        }
    }

    private async Task WriteTogetherAsync(List<FileKey> keys, KeyProgress done, CancellationToken cancel)
    {
        var path = $"/types/{Uri.EscapeDataString(keys[0].Type)}/buckets/{Uri.EscapeDataString(keys[0].Bucket)}/batch?timeout=25000";
        var body = new JsonObject { ["operations"] = new JsonArray([.. keys.Select(EntryOf)]) }.ToJsonString(JoinedOperation.Relaxed);
        await times.RepeatAsync(() => node.JsonAsync(HttpMethod.Post, path, body, cancel), cancel);
        done.Add(keys.Count);
    }

    /// <summary>A document that has just expired must still give up its old values.</summary>
    private JsonObject EntryOf(FileKey key)
    {
        var put = new JsonObject { ["put"] = JsonSerializer.SerializeToNode(key.Value, KeyContent.Json) };
        var entry = new JsonObject { ["key"] = key.Key, ["op"] = put, ["replace"] = true };
        return BatchEntry.TrySetTimeToLive(entry, key.Expires, clock.GetUtcNow()) ? entry : new() { ["key"] = key.Key, ["delete"] = true };
    }
}
