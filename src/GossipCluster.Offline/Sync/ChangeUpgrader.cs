using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using GossipCluster.Json.Devices;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Rules.Migrations;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Offline.Sync;

/// <summary>Gives failed changes to the callbacks of the migrations that their documents have passed.</summary>
internal sealed class ChangeUpgrader(string bucket, GuardedCopy copy)
{
    private readonly ConcurrentDictionary<(Migration Migration, Type Class), DocumentUpgrade> _upgrades = new();

    // These get no callback again until another one is set.
    private readonly ConcurrentDictionary<long, bool> _declined = new();

    public void Set(DocumentUpgrade upgrade)
    {
        _upgrades[(upgrade.Migration, upgrade.Class)] = upgrade;
        _declined.Clear();
    }

    /// <summary>Each upgrade is a write of its own. Callbacks run without the lock of the file.</summary>
    public void Run(CancellationToken cancel)
    {
        if (_upgrades.IsEmpty) return;

        var ids = copy.Use(rules => rules.Failed.Select(change => change.Id).Where(id => !_declined.ContainsKey(id)).ToList());
        foreach (var id in ids.TakeWhile(_ => !cancel.IsCancellationRequested))
        {
            var (failed, documents) = copy.Use(rules => MigratedDocumentsOf(rules.Stored, id));
            if (failed is null || documents is []) continue;

            if (TryUpgrade(failed, documents) is { } upgraded) copy.Use(rules => Store(rules, failed, upgraded));
            else _declined[id] = true;
        }
    }

    private static (Change? Failed, List<Migrated> Documents) MigratedDocumentsOf(StoredBucket stored, long id)
    {
        if (stored.Outbox.Failed.GetValueOrDefault(id) is not { Starts: not null } failed) return (null, []);

        var documents =
            from key in stored.Versions.MigratedKeysOf(failed)
            let start = ChangeVersions.BaseOf(failed, key, stored.Starts.Of(failed, key))
            select new Migrated(key, start?.DeepClone().AsObject(), stored.ViewOf(key)!.DeepClone().AsObject());
        return (failed, [.. documents]);
    }

    private static void Store(BucketCopy rules, Change failed, Dictionary<string, UpgradedSteps> upgraded)
    {
        if (!ReferenceEquals(rules.Stored.Outbox.Failed.GetValueOrDefault(failed.Id), failed)) return;

        var starts = failed.Starts!.ToDictionary(StringComparer.Ordinal);
        foreach (var (key, steps) in upgraded) starts[key] = new StartDocument(steps.Start.ToJsonString());
        var change = failed with
        {
            Steps = [.. upgraded.Values.SelectMany(one => one.Steps), .. failed.Steps.Where(step => !upgraded.ContainsKey(step.Key))],
            Starts = starts,
            Versions = failed.Versions?.Where(version => !upgraded.ContainsKey(version.Key)).ToList(),
        };
        rules.Upgrade(rules.Stored.Versions.Note(change, key => upgraded.GetValueOrDefault(key)?.Start));
    }

    private Dictionary<string, UpgradedSteps>? TryUpgrade(Change failed, List<Migrated> documents)
    {
        Dictionary<string, UpgradedSteps> upgraded = new(StringComparer.Ordinal);
        try
        {
            foreach (var (key, start, present) in documents)
            {
                if (start is null || UpgradedSteps.Of([.. failed.StepsOn(key)], start, Between(key, start, present)) is not { } steps)
                    return null;

                upgraded[key] = steps;
            }

            return upgraded;
        }
        catch (Exception thrown)
        {
            Trace.TraceError($"A migration of the offline bucket '{bucket}' has thrown: {thrown}");
            return null;
        }
    }

    private List<DocumentUpgrade> Between(string key, JsonObject start, JsonObject present) =>
    [
        .. _upgrades.Values.Where(upgrade => upgrade.Migration.LiesBetween(key, start, present))
            .OrderBy(upgrade => upgrade.Migration.To)
            .ThenBy(upgrade => upgrade.Class.FullName, StringComparer.Ordinal),
    ];

    private sealed record Migrated(string Key, JsonObject? Start, JsonObject Present);
}
