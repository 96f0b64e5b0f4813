using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Data;

namespace GossipCluster.Cli.Backup;

/// <summary>Makes some keys of a running cluster equal to a backup. It changes only the keys of a plan that the user has seen.</summary>
internal sealed class RestoreKeysRun(
    GossipClusterClient node, BackupFolder folder, IReadOnlyList<BackupManifest> chain, KeyScope scope, Action<string> progress)
{
    private KeyProgress? _changed;
    private bool _tellsDevices;
    private bool _hasUniqueIndex;
    private ClusterTime _time = new(DateTimeOffset.UtcNow);
    private List<KeyContent> _largeInProgress = [];

    public RetryTimes Times { get; init; } = RetryTimes.Default;

    /// <summary>True to keep the keys that the backup does not have.</summary>
    public bool KeepsNew { get; init; }

    /// <summary>True to change no key that exists.</summary>
    public bool CreatesOnly { get; init; }

    /// <inheritdoc cref="ChosenBackup.IsForeign"/>
    public bool? IsForeign { get; init; }

    /// <summary>What is done and what to do, if the run ends now; null before the first write.</summary>
    public string? State => _changed?.Total is not { } total ? null
        : $"At least {KeyProgress.KeysAre(_changed.Count, total)} restored. For the others, run it again with --backup {chain[0].Id}."
            + string.Concat(_largeInProgress.Select(key =>
                $" '{key.Key}' may be incomplete: restore it by its name, without --only-missing."));

    /// <summary>A limit is the only type that takes no decisions.</summary>
    private bool Decides => DatatypeInBackup() != "limit";

    /// <summary>In doubt, a replaced document keeps its identity, or all waiting changes of devices would fail.</summary>
    private ChosenKeys Chosen => field ??= new ChosenKeys(folder, chain, scope) { RenewsIdentities = IsForeign ?? CreatesOnly };

    private PresentKeys Present => field ??= new PresentKeys(node, scope, Decides, Times);

    private RestoreNotices Notices => field ??= new RestoreNotices(node, Times, progress);

    /// <summary>Compares the cluster with the backup, and changes nothing.</summary>
    /// <exception cref="CommandException">The backup is damaged or has none of the keys, or the bucket type differs.</exception>
    public async Task<RestorePlan> PlanAsync(CancellationToken cancel)
    {
        await RequireSameTypeAsync(cancel);
        _time = await ClusterTime.ReadAsync(node, progress, cancel);
        await Chosen.VerifyAsync(cancel);
        await NewerRedisValues.RequireReadableAsync(node, Chosen.ReadAsync(cancel), progress, cancel);
        if (await BackupReader.CountTornAsync(folder, chain, cancel) is > 0 and var torn) progress(BackupHead.WarningFor(torn));

        var compared = new KeyProgress("compared", progress);
        var inBackup = new HashSet<string>(StringComparer.Ordinal);
        var changes = new List<KeyChange>();
        await foreach (var group in Chosen.ReadAsync(cancel).InGroupsAsync())
        {
            inBackup.UnionWith(group.Select(key => key.Key));
            var live = group.FindAll(key => !HasExpired(key));
            changes.AddRange(await CompareAsync(live, cancel));
            compared.Add(live.Count);
        }

        // With the wrong backup, or one from after the accident, the restore would only delete.
        if (inBackup.Count == 0) throw NoSuchKey();
        if (compared.Count == 0)
            throw new CommandException($"These keys of {chain[0].Id} have all expired, so nothing was changed.", ExitCode.WithFailures);

        var unchanged = compared.Count - changes.Count;
        var kept = changes.RemoveAll(change => !IsWanted(change));
        if (kept > 0) progress($"Different from the backup, and kept because of --only-missing: {KeyProgress.KeysOf(kept)}.");
        if (!KeepsNew && !CreatesOnly) changes.AddRange(await DeletesAsync(inBackup, cancel));
        changes.Sort((one, other) => string.CompareOrdinal(one.Key, other.Key));
        if (_tellsDevices) await Notices.PreviewAsync(scope.Type, scope.Bucket, hasChanges: changes.Count > 0, cancel);
        return new RestorePlan(changes, unchanged, Expired: inBackup.Count - compared.Count);
    }

    /// <summary>Carries a plan out. Deletes come last, so that a restore that fails has destroyed as little as possible.</summary>
    /// <returns>How many keys were changed.</returns>
    public async Task<long> ApplyAsync(RestorePlan plan, CancellationToken cancel)
    {
        await LoadNotice.SendAsync(node, cancel);
        if (_tellsDevices) await Notices.SendAsync(scope.Type, scope.Bucket, cancel);

        await Notices.RepeatAfterAsync(() => WriteAsync(plan, cancel), cancel);

        var indexes = new IndexWait(node, Times, progress);
        indexes.Note(scope.Type, scope.Bucket);
        await indexes.RunAsync(cancel);
        if (_hasUniqueIndex) await new RestoredDuplicates(node, progress).ReportAsync(scope.Type, scope.Bucket, cancel);
        return _changed!.Count;
    }

    private async Task WriteAsync(RestorePlan plan, CancellationToken cancel)
    {
        _changed = new KeyProgress("changed", progress) { Total = plan.Changes.Count };

        using var writer = new KeyWriter(node, Times, progress) { Clock = _time, AllowsDuplicatesIn = _hasUniqueIndex ? [scope.Type] : [] };
        var toWrite = plan.KeysTo(KeyChange.Create).Concat(plan.KeysTo(KeyChange.Replace)).ToHashSet(StringComparer.Ordinal);
        await foreach (var group in Chosen.ReadAsync(cancel).Where(key => toWrite.Contains(key.Key)).InGroupsAsync())
        {
            var keys = CreatesOnly ? await StillMissingAsync(group, cancel) : group;
            _largeInProgress = keys.FindAll(MayNeedParts);
            var written = await Task.WhenAll(keys.Select(key => TryWriteAsync(writer, key, cancel)));
            _largeInProgress = [];
            _changed.Add(written.Count(isWritten => isWritten));
        }

        // A delete that decides removes everything that was acknowledged, like a replacement.
        var quorum = Decides ? "decide" : "quorum";
        using var deletes = new BatchSender(node, Times, $"include_context=false&timeout=25000&w={quorum}");
        foreach (var keys in plan.KeysTo(KeyChange.Delete).Chunk(BatchSender.WritesMax))
        {
            await Task.WhenAll(keys.Select(key => DeleteAsync(deletes, scope.NameOf(key), cancel)));
            _changed.Add(keys.Length);
        }
    }

    private async Task<bool> TryWriteAsync(KeyWriter writer, KeyContent key, CancellationToken cancel)
    {
        var plan = CreatesOnly ? KeyPlan.Create(key) : KeyPlan.Replace(key);
        var kept = await plan.ApplyAsync(writer, cancel);
        if (kept.Count > 0) SayExists(key.Key);
        return kept.Count == 0;
    }

    private Task<List<KeyChange>> CompareAsync(List<KeyContent> old, CancellationToken cancel) =>
        Present.CollectAsync([.. old.Select(key => key.Key)], (now, index) => KeyChange.Between(old[index], now), cancel);

    private void SayExists(string key) => progress($"'{key}' exists by now, and keeps its value.");

    private bool HasExpired(KeyContent key) => key.Expires <= _time.Earliest;

    /// <summary>A node that is short of memory takes such a key only in parts, and every node takes the largest keys that way.</summary>
    private static bool MayNeedParts(KeyContent key) => !KeyWriter.FitsOneWrite(key);

    private async Task<List<KeyChange>> DeletesAsync(HashSet<string> inBackup, CancellationToken cancel)
    {
        var deletes = new List<KeyChange>();
        var added = Present.NamesAsync(cancel).Where(name => !inBackup.Contains(name));
        await foreach (var names in added.Chunk(BatchSender.WritesMax))
            deletes.AddRange(await Present.CollectAsync(names, (now, _) => now is null ? null : KeyChange.DeleteOf(now), cancel));
        return deletes;
    }

    private static async Task DeleteAsync(BatchSender deletes, DataKey key, CancellationToken cancel)
    {
        var result = await deletes.ResultAsync(BatchEntry.Of(key, "delete", true), cancel);
        if (result.TextOf("title") != "not-found" && BatchSender.RefusalOf(result) is { } refusal)
            throw new CommandException($"{KeyWriter.NameOf(key)} cannot be deleted: {refusal}");
    }

    /// <summary>A client may have created a key while the user read the plan. For a limit, this is the only check.</summary>
    private async Task<List<KeyContent>> StillMissingAsync(List<KeyContent> keys, CancellationToken cancel)
    {
        var changes = await CompareAsync(keys, cancel);
        foreach (var change in changes.Where(change => !IsWanted(change))) SayExists(change.Key);
        return [.. WantedOf(keys, changes)];
    }

    private bool IsWanted(KeyChange change) => !CreatesOnly || change.Action == KeyChange.Create;

    private IEnumerable<KeyContent> WantedOf(List<KeyContent> keys, List<KeyChange> changes) =>
        keys.IntersectBy(changes.Where(IsWanted).Select(change => change.Key), key => key.Key, StringComparer.Ordinal);

    private string DatatypeInBackup() => PropertiesInBackup().TextOf("datatype");

    private JsonElement PropertiesInBackup()
    {
        var type = chain[0].Types.EnumerateArray().FirstOrDefault(type => type.TextOf("name") == scope.Type);
        return type.ValueKind == JsonValueKind.Undefined ? throw NoSuchKey() : type.GetProperty("props");
    }

    private async Task RequireSameTypeAsync(CancellationToken cancel)
    {
        var datatype = DatatypeInBackup();
        var path = $"/types/{Uri.EscapeDataString(scope.Type)}/buckets/{Uri.EscapeDataString(scope.Bucket)}/props";
        var props = (await node.GetAsync(path, cancel)).GetProperty("props");
        _tellsDevices = !CreatesOnly && RestoreNotices.AreNeededFor(props);
        _hasUniqueIndex = RestoredDuplicates.ArePossibleIn(props);
        var now = props.TextOf("datatype");
        if (now != datatype)
            throw new CommandException($"'{scope.Type}' has the data type {now} in this cluster, but {datatype} in the backup.");

        var lacking = IndexWait.IndexesIn(PropertiesInBackup()).Except(IndexWait.IndexesIn(props), StringComparer.Ordinal).ToList();
        if (lacking.Count > 0)
            progress($"'{scope.Type}' lacks indexes that it has in the backup: {string.Join(", ", lacking)}. Declare those that you need.");
    }

    private CommandException NoSuchKey()
    {
        var advice = RedisDatabases.WhyWrong(scope.Type, scope.Bucket) ?? "To use an earlier backup, add --backup.";
        return new CommandException($"The backup {chain[0].Id} has no such key, so nothing was changed. {advice}", ExitCode.NotFound);
    }
}
