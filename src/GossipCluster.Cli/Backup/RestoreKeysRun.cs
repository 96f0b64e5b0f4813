using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Data;

namespace GossipCluster.Cli.Backup;

/// <summary>Makes some keys of a running cluster equal to a backup. It changes only the keys of a plan that the user has seen.</summary>
internal sealed class RestoreKeysRun(
    GossipClusterClient node, BackupFolder folder, IReadOnlyList<BackupManifest> chain, KeyScope scope, Action<string> progress)
{
    private KeyProgress? _changed;

    /// <summary>True to keep the keys that the backup does not have.</summary>
    public bool KeepsNew { get; init; }

    /// <summary>True to change no key that exists.</summary>
    public bool CreatesOnly { get; init; }

    /// <summary>What is done and what to do, if the run ends now; null before the first write.</summary>
    public string? State => _changed?.Total is not { } total ? null
        : $"At least {KeyProgress.KeysAre(_changed.Count, total)} restored. For the others, run it again with --backup {chain[0].Id}.";

    /// <summary>Compares the cluster with the backup, and changes nothing.</summary>
    /// <exception cref="CommandException">The backup is damaged or has none of the keys, or the bucket type differs.</exception>
    public async Task<RestorePlan> PlanAsync(CancellationToken cancel)
    {
        await RequireSameTypeAsync(cancel);
        if (await folder.VerifyAsync(chain, cancel) is [var wrong, ..]) throw new CommandException(wrong);
        if (await BackupReader.CountTornAsync(folder, chain, cancel) is > 0 and var torn) progress(BackupHead.WarningFor(torn));

        using var present = new PresentKeys(node, scope);
        var compared = new KeyProgress("compared", progress);
        var inBackup = new HashSet<string>(StringComparer.Ordinal);
        var changes = new List<KeyChange>();
        await foreach (var group in KeysAsync(cancel).InGroupsAsync())
        {
            inBackup.UnionWith(group.Select(key => key.Key));
            var live = group.FindAll(key => !HasExpired(key));
            var found = await Task.WhenAll(live.Select(key => present.ReadAsync(key.Key, cancel)));
            changes.AddRange(live.Zip(found, KeyChange.Between).OfType<KeyChange>());
            compared.Add(live.Count);
        }

        // With the wrong backup, or one from after the accident, the restore would only delete.
        if (inBackup.Count == 0) throw NoSuchKey();
        if (compared.Count == 0)
            throw new CommandException($"These keys of {chain[0].Id} have all expired, so nothing was changed.", ExitCode.WithFailures);

        if (CreatesOnly) changes.RemoveAll(change => change.Action != KeyChange.Create);
        var unchanged = compared.Count - changes.Count;
        if (!KeepsNew && !CreatesOnly) changes.AddRange(await DeletesAsync(present, inBackup, cancel));
        changes.Sort((one, other) => string.CompareOrdinal(one.Key, other.Key));
        return new RestorePlan(changes, unchanged, Expired: inBackup.Count - compared.Count);
    }

    /// <summary>Carries a plan out. Deletes come last, so that a restore that fails has destroyed as little as possible.</summary>
    /// <returns>How many keys were changed.</returns>
    public async Task<long> ApplyAsync(RestorePlan plan, CancellationToken cancel)
    {
        await LoadNotice.SendAsync(node, cancel);
        _changed = new KeyProgress("changed", progress) { Total = plan.Changes.Count };

        using var present = new PresentKeys(node, scope);
        using var writer = new KeyWriter(node, RetryTimes.Default, progress);
        var toWrite = plan.KeysTo(KeyChange.Create).Concat(plan.KeysTo(KeyChange.Replace)).ToHashSet(StringComparer.Ordinal);
        await foreach (var group in KeysAsync(cancel).Where(key => toWrite.Contains(key.Key)).InGroupsAsync())
        {
            var keys = CreatesOnly ? await StillMissingAsync(present, group, cancel) : group;
            await Task.WhenAll(keys.Select(key => writer.ReplaceAsync(key, cancel)));
            _changed.Add(keys.Count);
        }

        // A delete that decides removes everything that was acknowledged, like a replacement. Limits do not decide.
        var quorum = DatatypeInBackup() == "limit" ? "quorum" : "decide";
        using var deletes = new BatchSender(node, RetryTimes.Default, $"include_context=false&timeout=25000&w={quorum}");
        foreach (var keys in plan.KeysTo(KeyChange.Delete).Chunk(BatchSender.WritesMax))
        {
            await Task.WhenAll(keys.Select(key => DeleteAsync(deletes, scope.NameOf(key), cancel)));
            _changed.Add(keys.Length);
        }

        return _changed.Count;
    }

    private static bool HasExpired(BackupKey key) => key.Expires <= DateTimeOffset.UtcNow;

    private static async Task<List<KeyChange>> DeletesAsync(PresentKeys present, HashSet<string> inBackup, CancellationToken cancel)
    {
        var deletes = new List<KeyChange>();
        await foreach (var names in present.NamesAsync(cancel).Where(name => !inBackup.Contains(name)).Chunk(BatchSender.WritesMax))
        {
            var found = await Task.WhenAll(names.Select(name => present.ReadAsync(name, cancel)));
            deletes.AddRange(found.OfType<BackupKey>().Select(KeyChange.DeleteOf));
        }

        return deletes;
    }

    private static async Task DeleteAsync(BatchSender deletes, DataKey key, CancellationToken cancel)
    {
        var result = await deletes.ResultAsync(BatchEntry.Of(key, "delete", true), cancel);
        if (result.TextOf("title") != "not-found" && BatchSender.RefusalOf(result) is { } refusal)
            throw new CommandException($"{KeyWriter.NameOf(key)} cannot be deleted: {refusal}");
    }

    /// <summary>A client may have created a key while the user read the plan.</summary>
    private async Task<List<BackupKey>> StillMissingAsync(PresentKeys present, List<BackupKey> keys, CancellationToken cancel)
    {
        var found = await Task.WhenAll(keys.Select(key => present.ReadAsync(key.Key, cancel)));
        foreach (var key in found.OfType<BackupKey>()) progress($"'{key.Key}' exists by now, and keeps its value.");
        return [.. keys.Where((_, index) => found[index] is null)];
    }

    private string DatatypeInBackup()
    {
        var type = chain[0].Types.EnumerateArray().FirstOrDefault(type => type.TextOf("name") == scope.Type);
        return type.ValueKind == JsonValueKind.Undefined ? throw NoSuchKey() : type.GetProperty("props").TextOf("datatype");
    }

    private async Task RequireSameTypeAsync(CancellationToken cancel)
    {
        var datatype = DatatypeInBackup();
        var path = $"/types/{Uri.EscapeDataString(scope.Type)}/buckets/{Uri.EscapeDataString(scope.Bucket)}/props";
        var now = (await node.GetAsync(path, cancel)).GetProperty("props").TextOf("datatype");
        if (now != datatype)
            throw new CommandException($"'{scope.Type}' has the data type {now} in this cluster, but {datatype} in the backup.");
    }

    private IAsyncEnumerable<BackupKey> KeysAsync(CancellationToken cancel) => BackupReader.PartitionsOf(chain).ToAsyncEnumerable()
        .SelectMany(partition => BackupReader.KeysOfAsync(folder, chain, partition.N, partition.Partition, cancel))
        .Where(scope.Contains);

    private CommandException NoSuchKey()
    {
        var advice = RedisDatabases.WhyWrong(scope.Type, scope.Bucket) ?? "To use an earlier backup, add --backup.";
        return new CommandException($"The backup {chain[0].Id} has no such key, so nothing was changed. {advice}", ExitCode.NotFound);
    }
}
