using System.Text.Json.Nodes;

namespace GossipCluster.Json.Devices;

/// <summary>The versions of a document that no migration separates from the one on which a change was made.</summary>
/// <param name="Key">The document.</param>
/// <param name="Member">The name of its version.</param>
/// <param name="From">The least version; null if there is no earlier migration.</param>
/// <param name="Below">The version after the next migration; null if there is none.</param>
internal sealed record VersionRange(string Key, string Member, long? From = null, long? Below = null)
{
    /// <summary>One range for each member by which a key has been migrated.</summary>
    public static IEnumerable<VersionRange> Around(string key, Func<string, long> versionOf, IEnumerable<Migration> migrations) =>
        from steps in migrations.Where(migration => migration.Covers(key)).GroupBy(one => one.Member, StringComparer.Ordinal)
        let version = versionOf(steps.Key)
        let bounds = steps.Select(step => (long?)step.To)
        select new VersionRange(key, steps.Key, bounds.Where(to => to <= version).Max(), bounds.Where(to => to > version).Min());

    /// <summary>A missing document passes.</summary>
    public bool Admits(JsonObject? document)
    {
        if (document is null) return true;

        var version = Migration.VersionOf(document, Member);
        return version >= (From ?? long.MinValue) && (Below is null || version < Below);
    }
}
