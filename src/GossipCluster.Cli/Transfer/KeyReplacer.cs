using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Gives keys the values of a file, each in one write. It leaves out those that have them already.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="writer">Writes to that node.</param>
/// <param name="times">How long a read is repeated.</param>
/// <param name="done">Counts the keys that have their values.</param>
internal sealed class KeyReplacer(GossipClusterClient node, KeyWriter writer, RetryTimes times, KeyProgress done)
{
    /// <summary>Replaces keys of one bucket type.</summary>
    /// <exception cref="CommandException">The cluster refuses a value, or does not answer.</exception>
    public async Task ReplaceAsync(StoredType type, IReadOnlyList<FileKey> keys, CancellationToken cancel)
    {
        var differing = await times.RepeatAsync(() => DifferingAsync(type, keys, cancel), cancel);
        done.Add(keys.Count - differing.Count);
        await Task.WhenAll(differing.Select(async key =>
        {
            var backup = new KeyContent(0, key.Type, key.Bucket, key.Key, key.Datatype!, key.Value, key.Registers, key.Expires);
            await writer.ReplaceAsync(backup with { Initial = key.Initial }, cancel);
            done.Add(1);
        }));
    }

    private static bool IsSame(FileKey key, FileKey found) =>
        (key.Datatype, key.Initial, key.Registers) == (found.Datatype, found.Initial, found.Registers)
        && (key.Expires ?? FileKey.Never).ToUnixTimeMilliseconds() == (found.Expires ?? FileKey.Never).ToUnixTimeMilliseconds()
        && (key.Registers is not null || ValueEquality.Holds(key.Datatype, key.Value, found.Value));

    private async Task<List<FileKey>> DifferingAsync(StoredType type, IReadOnlyList<FileKey> keys, CancellationToken cancel)
    {
        var differing = new List<FileKey>();
        var index = 0;
        (string, string)[] names = [.. keys.Select(key => (key.Bucket, key.Key))];
        await foreach (var read in Batches.ReadAsync(node, type, names, "r=all&include_context=false", cancel))
        {
            var key = keys[index++];
            var found = read.Key;

            // Clients send the initial stock with each request. If the limit forgot it, they would add that stock again.
            if (type.Datatype == "limit") key = key with { Initial = key.Initial ?? found?.Initial ?? 0 };
            if (found is null || !IsSame(key, found)) differing.Add(key);
        }

        return differing;
    }
}
