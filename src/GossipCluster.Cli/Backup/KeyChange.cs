using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>How a key in the cluster differs from the backup.</summary>
/// <param name="Key">The name of the key.</param>
/// <param name="Now">A short text for what the cluster has; null if it has no such key.</param>
/// <param name="Backup">The same for the backup.</param>
internal sealed record KeyChange(string Key, string? Now, string? Backup)
{
    public const string Create = "create";
    public const string Replace = "replace";
    public const string Delete = "delete";

    private const int ShownBytesMax = 48;

    public string Action => Now is null ? Create : Backup is null ? Delete : Replace;

    /// <summary>Returns null if the key is as in the backup.</summary>
    /// <param name="old">The key in the backup.</param>
    /// <param name="now">The key in the cluster; null if it does not exist.</param>
    public static KeyChange? Between(KeyContent old, KeyContent? now)
    {
        if (now is null) return new KeyChange(old.Key, null, Shorten(RedisView.ValueOf(old)));
        if (old.IsSameAs(now)) return null;

        if (!old.HasValueOf(now))
        {
            var (present, past) = (RedisView.ValueOf(now), RedisView.ValueOf(old));
            var skipped = old.IsComparableTo(now) ? BytesToSkip(present, past) : 0;
            return new KeyChange(old.Key, Shorten(present, skipped), Shorten(past, skipped));
        }

        if (old.Initial != now.Initial) return new KeyChange(old.Key, $"initial stock {now.Initial}", $"initial stock {old.Initial}");
        return new KeyChange(old.Key, now.DescribeExpiry(), old.DescribeExpiry());
    }

    public static KeyChange DeleteOf(KeyContent now) => new(now.Key, Shorten(RedisView.ValueOf(now)), null);

    /// <summary>If two values begin alike, the text starts shortly before their first difference.</summary>
    private static int BytesToSkip(JsonElement one, JsonElement other)
    {
        var equal = JsonMarshal.GetRawUtf8Value(one).CommonPrefixLength(JsonMarshal.GetRawUtf8Value(other));
        return equal < ShownBytesMax ? 0 : equal - (ShownBytesMax / 2);
    }

    private static string Shorten(JsonElement value, int skipped = 0)
    {
        if (value.ValueKind == JsonValueKind.Undefined) return "a very large value";
        var json = JsonMarshal.GetRawUtf8Value(value)[skipped..];
        var text = Encoding.UTF8.GetString(json[..Math.Min(json.Length, ShownBytesMax)]).Trim('\uFFFD');
        if (skipped > 0) text = $"...{text}";
        return json.Length > ShownBytesMax ? $"{text}..." : text;
    }
}

/// <summary>What a restore of some keys will do.</summary>
/// <param name="Changes">In the order of their keys.</param>
/// <param name="Unchanged">How many keys are as in the backup.</param>
/// <param name="Expired">How many keys of the backup have expired. They are left as they are.</param>
internal sealed record RestorePlan(IReadOnlyList<KeyChange> Changes, long Unchanged, long Expired)
{
    public IEnumerable<string> KeysTo(string action) => Changes.Where(change => change.Action == action).Select(change => change.Key);

    public int CountOf(string action) => KeysTo(action).Count();
}
