using System.Security.Cryptography;
using System.Text;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>The keys and tags of the confirmed documents. A range has the keys whose hashes start with its prefix.</summary>
internal sealed class ConfirmedTags
{
    public const int HashDigits = 16;

    private static readonly Comparer<Entry> ByHash = Comparer<Entry>.Create(Compare);

    private Dictionary<string, Entry> _byKey = new(StringComparer.Ordinal);
    private SortedSet<Entry> _byHash = new(ByHash);

    public IEnumerable<string> Keys => _byKey.Keys;

    public ulong RootSum { get; private set; }

    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)), 0, HashDigits / 2);

    public static bool IsInAny(string key, IReadOnlySet<string> prefixes)
    {
        var hash = HashOf(key);
        return Enumerable.Range(0, hash.Length + 1).Any(digits => prefixes.Contains(hash[..digits]));
    }

    public ConfirmedTags Copy() =>
        new() { _byKey = new(_byKey, StringComparer.Ordinal), _byHash = new(_byHash, ByHash), RootSum = RootSum };

    public Entry? Find(string key) => _byKey.GetValueOrDefault(key);

    /// <summary>Adds, replaces or (with null) removes a document.</summary>
    public void Store(string key, TaggedDocument? document)
    {
        if (_byKey.Remove(key, out var old))
        {
            _byHash.Remove(old);
            RootSum -= old.Tag;
        }

        if (document is null) return;

        var entry = new Entry(HashOf(key), key, document.Tag, IsTooLarge: document.Json is null, document.Identity);
        _byKey.Add(key, entry);
        _byHash.Add(entry);
        RootSum += entry.Tag;
    }

    // The letter g follows all hexadecimal digits.
    public IEnumerable<Entry> In(string prefix) => _byHash.GetViewBetween(Bound(prefix), Bound($"{prefix}g"));

    public ulong SumOf(string prefix) => In(prefix).Aggregate(0UL, (sum, entry) => sum + entry.Tag);

    /// <summary>The root goes as a sum, so that an idle sync is small. A small range goes as tags, which saves a request.</summary>
    public RangeQuestion QuestionFor(string prefix, int tagsMax)
    {
        if (prefix.Length == 0) return new RangeQuestion(prefix, RootSum, Tags: null);

        var tags = In(prefix).Take(tagsMax + 1).Select(entry => entry.Tag).ToList();
        return new RangeQuestion(prefix, SumOf(prefix), tags.Count <= tagsMax ? tags : null);
    }

    private static Entry Bound(string hash) => new(hash, string.Empty, Tag: 0, IsTooLarge: false);

    private static int Compare(Entry one, Entry other)
    {
        var order = string.CompareOrdinal(one.Hash, other.Hash);
        return order != 0 ? order : string.CompareOrdinal(one.Key, other.Key);
    }

    public sealed record Entry(string Hash, string Key, ulong Tag, bool IsTooLarge, uint? Identity = null);
}
