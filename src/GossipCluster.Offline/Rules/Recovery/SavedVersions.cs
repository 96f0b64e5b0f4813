using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Json;

namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>A document as the device had it before a loss. <paramref name="Loss"/> is the <see cref="BucketState.LossCount"/>.</summary>
internal sealed record SavedVersion(long Id, string Key, DateTimeOffset SavedAt, int Loss, ulong Hash)
{
    /// <summary>Only a write has the text.</summary>
    [JsonIgnore]
    public string? Json { get; init; }
}

/// <summary>The documents that downloads have overwritten after a loss. They stay until they are back or dismissed.</summary>
internal sealed class SavedVersions(IBucketFile file)
{
    private readonly SortedDictionary<long, SavedVersion> _byId = [];
    private readonly Dictionary<string, List<SavedVersion>> _byKey = new(StringComparer.Ordinal);
    private long _lastId;

    public IReadOnlyCollection<SavedVersion> All => _byId.Values;

    public bool Has(long id) => _byId.ContainsKey(id);

    public string? TextOf(long id) => Has(id) ? file.SavedTextOf(id) : null;

    public void Store(long id, SavedVersion? saved)
    {
        if (_byId.Remove(id, out var old))
        {
            _byKey[old.Key].Remove(old);
            if (_byKey[old.Key] is []) _byKey.Remove(old.Key);
        }

        if (saved is null) return;

        _lastId = Math.Max(_lastId, id);
        _byId[id] = saved with { Json = null };
        _byKey[saved.Key] = [.. VersionsOf(saved.Key), _byId[id]];
    }

    /// <summary>Saves a document unless its replacement is equal. Only the first download after a loss overwrites anything old.</summary>
    public void Save(string key, JsonObject own, string? replacement, DateTimeOffset now, BucketWrite write)
    {
        var loss = write.State.LossCount;
        if (VersionsOf(key).Exists(saved => saved.Loss == loss)) return;
        if (replacement is not null && JsonNode.DeepEquals(own, JsonNode.Parse(replacement))) return;

        var text = NodeSpelling.TextOf(own);
        var id = _lastId + write.Saved.Count + 1;
        write.Saved[id] = new SavedVersion(id, key, now, loss, HashOf(key, text)) { Json = text };
    }

    /// <summary>Drops the versions that the cluster has again, because other devices have sent their changes.</summary>
    public void DropReturned(BucketWrite write)
    {
        foreach (var key in write.Documents.Keys)
        {
            if (!_byKey.TryGetValue(key, out var versions) || write.TextOf(key, file) is not { } text) continue;

            var hash = HashOf(key, text);
            foreach (var saved in versions.Where(saved => saved.Hash == hash)) write.Saved[saved.Id] = null;
        }
    }

    private static ulong HashOf(string key, string text) => NodeSpelling.TagOf(key, text, identity: 0);

    private List<SavedVersion> VersionsOf(string key) => _byKey.GetValueOrDefault(key) ?? [];
}
