using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The keys that a connection watches in an atomic database. Its transaction can use any key there.</summary>
internal sealed class WatchedKeys(string bucket) : Watch(bucket)
{
    // By the names of the keys in Latin-1, which has a character for each byte.
    private readonly Dictionary<string, string> _versions = new(StringComparer.Ordinal);

    protected override bool HasVersions => _versions.Count > 0;

    public override IEnumerable<KeyCall> ToChecks() =>
        _versions.Select(
            key => InTransaction(KeyCall.Atomic(KeyVersion.Check, Encoding.Latin1.GetBytes(key.Key), RedisText.WordOf(key.Value))));

    public override void RequireOnly(string database, IEnumerable<string> keys)
    {
        if (database != Bucket) throw new RedisCommandException("CROSSSLOT WATCH and its transaction must use one database.");
    }

    protected override async Task AddAsync(RedisConnection client, ReadOnlyMemory<byte>[] names)
    {
        RequireOnly(client.Bucket, []);
        RedisLimits.Check(names.Length, RedisLimits.WatchedKeysMax, "watched keys");
        string[] added = [.. names.Select(NameOf).Except(_versions.Keys, StringComparer.Ordinal)];
        RedisLimits.Check(_versions.Count + added.Length, RedisLimits.WatchedKeysMax, "watched keys");

        var read = await client.RunAsync(CommandPlan.Of<RedisReply.Status>(added.Select(ReadOf), all => RedisReply.Many(all)));
        foreach (var (name, version) in added.Zip(((RedisReply.Aggregate)read).Items)) _versions[name] = ((RedisReply.Status)version).Text;
    }

    private static string NameOf(ReadOnlyMemory<byte> key) => Encoding.Latin1.GetString(key.Span);

    private static KeyCall ReadOf(string name) => KeyCall.Atomic(KeyVersion.Read, Encoding.Latin1.GetBytes(name));

    private static KeyCall InTransaction(KeyCall call)
    {
        call.IsInTransaction = true;
        return call;
    }
}
