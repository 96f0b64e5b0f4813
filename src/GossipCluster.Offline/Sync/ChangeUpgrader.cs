using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using GossipCluster.Json.Devices;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Rules.Migrations;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Offline.Sync;

/// <summary>Gives failed changes to the callbacks of the migrations that their documents have passed.</summary>
internal sealed class ChangeUpgrader(GuardedCopy copy)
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

            var (upgraded, cause) = TryUpgrade(failed, documents);
            if (cause is not null) _declined[id] = true;
            copy.Use(rules => Store(rules, failed, upgraded, cause));
        }
    }

    private static (Change? Failed, List<Migrated> Documents) MigratedDocumentsOf(StoredBucket stored, long id)
    {
        if (stored.Outbox.Failed.GetValueOrDefault(id) is not { Starts: not null } failed) return (null, []);

        var documents =
            from key in stored.Versions.MigratedKeysOf(failed)
            let start = ChangeVersions.BaseOf(failed, key, stored.Starts.Of(failed, key))
            select new Migrated(key, start?.DeepClone().AsObject() ?? [], stored.ViewOf(key)!.DeepClone().AsObject());
        return (failed, [.. documents]);
    }

    private static void Store(BucketCopy rules, Change failed, Dictionary<string, UpgradedSteps> upgraded, string? cause)
    {
        if (!ReferenceEquals(rules.Stored.Outbox.Failed.GetValueOrDefault(failed.Id), failed)) return;
        if (cause is not null)
        {
            var explained = new Refusal(Refusal.Migrated, $"The change was made before a migration, and cannot be upgraded. {cause}");
            if (failed.Refusal?.Error == Refusal.Migrated) rules.Upgrade(failed with { Refusal = explained });
            return;
        }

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

    private (Dictionary<string, UpgradedSteps> Upgraded, string? Cause) TryUpgrade(Change failed, List<Migrated> documents)
    {
        try
        {
            return (documents.ToDictionary(document => document.Key, Upgrade, StringComparer.Ordinal), null);
        }
        catch (Exception thrown)
        {
            // The callbacks of the application can throw anything.
            return ([], thrown.Message);
        }

        UpgradedSteps Upgrade(Migrated document) =>
            UpgradedSteps.Of([.. failed.StepsOn(document.Key)], document.Start, Between(document.Key, document.Start, document.Present));
    }

    private List<DocumentUpgrade> Between(string key, JsonObject start, JsonObject present) =>
    [
        .. _upgrades.Values.Where(upgrade => upgrade.Migration.LiesBetween(key, start, present))
            .OrderBy(upgrade => upgrade.Migration.To)
            .ThenBy(upgrade => upgrade.Class.FullName, StringComparer.Ordinal),
    ];

    private sealed record Migrated(string Key, JsonObject Start, JsonObject Present);
}
