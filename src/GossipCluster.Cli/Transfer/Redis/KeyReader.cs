using System.Globalization;
using System.Runtime.CompilerServices;
using GossipCluster.Redis.Streams;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>What the source says about a key, before its value is read.</summary>
/// <param name="Database">The number of its database.</param>
/// <param name="Name">Its name.</param>
/// <param name="Type">As TYPE says it.</param>
/// <param name="Expires">When it expires; null if it does not.</param>
/// <param name="Count">The bytes of a string, or the items of a collection.</param>
/// <param name="Bytes">About how large it is.</param>
internal sealed record SourceKey(int Database, byte[] Name, string Type, DateTimeOffset? Expires, long Count, long Bytes)
{
    /// <summary>For a stream: the id up to which it is read.</summary>
    public StreamId LastId { get; init; }
}

/// <summary>Reads keys of the source, large ones in pages. Calls may run at the same time, and are then pipelined.</summary>
internal sealed class KeyReader(RedisLink link)
{
    public static readonly string[] Commands =
    [
        "TYPE", "PEXPIRETIME", "PTTL", "MEMORY", "STRLEN", "HLEN", "LLEN", "SCARD", "ZCARD",
        "GET", "GETRANGE", "HSCAN", "LRANGE", "SSCAN", "ZSCAN", "HPTTL", "XLEN", "XRANGE", "XINFO", "XPENDING",
    ];

    // The size of an item if the server does not say it.
    private const int ItemBytesGuess = 1024;

    private const int ShortBytesMax = 1024;

    // These commands came with Redis 7.0, 7.4 and 4.0. Each is sent until the server does not know it.
    private volatile bool _hasExpireTime = true;
    private volatile bool _hasFieldExpiry = true;
    private volatile bool _hasMemoryUsage = true;

    /// <summary>True if the keys go to atomic databases, which have streams.</summary>
    public bool ReadsStreams { get; set; }

    /// <summary>How exact expiry times are. Older servers say only the time that is left.</summary>
    public TimeSpan ExpiryTolerance => _hasExpireTime ? TimeSpan.Zero : TimeSpan.FromSeconds(2);

    /// <summary>Reads the short strings among many keys at once. It leaves out a key for which a command fails.</summary>
    public async Task<List<RedisEntry>> ReadShortStringsAsync(int database, byte[][] names)
    {
        var types = await link.TryAllAsync(database, names.Select(name => ("TYPE", new object[] { (RedisKey)name })));
        var strings = names.Where((name, i) => (string?)types[i] == "string" && RedisEntry.ProblemOf(database, name) is null).ToArray();
        var isAbsolute = _hasExpireTime;
        var replies = await link.TryAllAsync(database, strings.SelectMany(name => new (string, object[])[]
        {
            ("GETRANGE", [(RedisKey)name, 0, ShortBytesMax]),
            (isAbsolute ? "PEXPIRETIME" : "PTTL", [(RedisKey)name]),
        }));
        var entries = new List<RedisEntry>(strings.Length);
        for (var i = 0; i < strings.Length; i++)
        {
            // For a key that is gone, GETRANGE returns an empty string.
            if ((byte[]?)replies[2 * i] is not { Length: > 0 and <= ShortBytesMax } text) continue;
            if ((long?)replies[(2 * i) + 1] is not (>= -1 and var end) || HyperLogLogStrings.Read(text) is not null) continue;
            entries.Add(new RedisEntry(database, strings[i], new RedisData.Text(text), TimeOf(isAbsolute ? end : EndAfter(end))));
        }

        return entries;
    }

    /// <summary>Returns null if the key does not exist.</summary>
    /// <exception cref="KeyRefusedException">The cluster cannot hold the key, or the user may not read it.</exception>
    public async Task<SourceKey?> FindAsync(int database, byte[] name, CancellationToken cancel)
    {
        if (RedisEntry.ProblemOf(database, name) is { } problem) throw new KeyRefusedException(problem);
        object[] key = [(RedisKey)name];
        var (typeOf, expiry) = (AskAsync(database, "TYPE", key, cancel), ExpiryAsync(database, key, cancel));
        await Task.WhenAll(typeOf, expiry);
        var type = (string?)await typeOf;
        if (type is null or "none" || await expiry == -2) return null;
        var length = type switch
        {
            "string" => "STRLEN",
            "hash" => "HLEN",
            "list" => "LLEN",
            "set" => "SCARD",
            "zset" => "ZCARD",
            "stream" => ReadsStreams ? "XLEN" : throw new KeyRefusedException("A stream needs an atomic database. Import with --atomic."),
            _ => throw new KeyRefusedException($"The cluster does not have the type {type}."),
        };
        var usage = type == "string" ? null : UsageAsync(database, name, cancel);
        var count = (long?)await AskAsync(database, length, key, cancel);
        var bytes = usage is null ? count : await usage ?? (count * ItemBytesGuess);
        if (count is null) return null;
        if (usage is null && RedisData.TooLarge("The value", count.Value, RedisData.ValueBytesMax) is { } large)
            throw new KeyRefusedException(large);
        return new SourceKey(database, name, type, TimeOf(await expiry), count.Value, bytes!.Value);
    }

    /// <summary>Reads the value, or its first page. Returns null if the key is gone.</summary>
    /// <exception cref="KeyRefusedException">The cluster cannot hold the key. Later pages can throw this too.</exception>
    public async Task<RedisEntry?> ReadAsync(SourceKey key, CancellationToken cancel)
    {
        if (key.Type == "string")
        {
            if ((byte[]?)await AskAsync(key.Database, "GET", [(RedisKey)key.Name], cancel) is not { } text) return null;
            var value = HyperLogLogStrings.Read(text) ?? (RedisData)new RedisData.Text(text);
            return Checked(new RedisEntry(key.Database, key.Name, value, key.Expires));
        }

        if (key.Type == "stream") return await ReadStreamAsync(key, cancel);

        var (first, next) = await PageAsync(key, "0", cancel);
        if (first is null || key.Count == 0 || (first.Count == 0 && next is null)) return null;
        var rest = next is null ? null : PagesAsync(key, next, first.ByteCount, cancel);
        return Checked(new RedisEntry(key.Database, key.Name, first, key.Expires) { Count = key.Count, Rest = rest });
    }

    private static long EndAfter(long left) => left < 0 ? left : DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + left;

    private static DateTimeOffset? TimeOf(long end) =>
        end < 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(end, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    private static RedisEntry Checked(RedisEntry entry) => entry.Problem is { } problem ? throw new KeyRefusedException(problem) : entry;

    private static KeyRefusedException Refusal(RedisServerException error) => new($"The source refuses: {error.Message}");

    private static bool IsUnknown(RedisServerException error) =>
        error.Message.StartsWith("ERR unknown", StringComparison.OrdinalIgnoreCase);

    private static long PageSizeOf(SourceKey key) =>
        Math.Clamp(RedisData.PartBytesMax * key.Count / Math.Max(1, key.Bytes), 1, RedisData.PartItemsMax);

    /// <summary>Reads the entries up to the last id of this moment.</summary>
    private async Task<RedisEntry?> ReadStreamAsync(SourceKey key, CancellationToken cancel)
    {
        if (await AskAsync(key.Database, "XINFO", ["STREAM", (RedisKey)key.Name], cancel) is not { } info) return null;

        var facts = StreamReplies.FactsOf(info);
        var groups = facts.Groups == 0 ? []
            : await StreamGroups.ReadAsync(key.Name, (command, args) => AskAsync(key.Database, command, args, cancel));

        key = key with { LastId = facts.LastId };
        var (page, next) = await PageAsync(key, "0", cancel);
        if (page is not RedisData.Entries entries || groups is null) return null;

        var first = entries with { Removals = facts.Removals ?? default, Groups = groups };
        var rest = next is null ? null : PagesAsync(key, next, first.ByteCount, cancel);
        return Checked(new RedisEntry(key.Database, key.Name, first, key.Expires) { Count = facts.Length, Rest = rest });
    }

    private async Task<(RedisData? Page, string? Cursor)> StreamPageAsync(SourceKey key, string from, CancellationToken cancel)
    {
        var size = PageSizeOf(key);
        if (await AskAsync(key.Database, "XRANGE", [(RedisKey)key.Name, from, $"{key.LastId}", "COUNT", size], cancel) is not { } range)
            return default;

        var entries = StreamReplies.EntriesOf(range);
        var isLast = entries.Length < size || entries[^1].Id == key.LastId;
        return (new RedisData.Entries(key.LastId, entries), isLast ? null : $"{new StreamId(entries[^1].Id.Number + 1)}");
    }

    private async IAsyncEnumerable<RedisData> PagesAsync(
        SourceKey key, string from, long before, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (var (cursor, bytes) = ((string?)from, before); cursor is not null;)
        {
            (var page, cursor) = await PageAsync(key, cursor, cancel);
            if (page is null) yield break;
            if (page.Problem is { } problem) throw new KeyRefusedException(problem);
            if ((bytes += page.ByteCount) > RedisEntry.BytesMax)
                throw new KeyRefusedException($"The key has more than {RedisEntry.BytesMax:N0} bytes.");
            yield return page;
        }
    }

    /// <summary>The page is null if the key has another type now. The cursor is null after the last page.</summary>
    private async Task<(RedisData? Page, string? Cursor)> PageAsync(SourceKey key, string cursor, CancellationToken cancel)
    {
        if (key.Type == "stream") return await StreamPageAsync(key, cursor, cancel);

        var size = PageSizeOf(key);
        if (key.Type == "list")
        {
            var from = long.Parse(cursor, CultureInfo.InvariantCulture);
            if (await AskAsync(key.Database, "LRANGE", [(RedisKey)key.Name, from, from + size - 1], cancel) is not { } range)
                return default;
            var isLast = range.Length < size || from + size >= key.Count;
            return (new RedisData.List((byte[][])range!), isLast ? null : (from + size).ToString(CultureInfo.InvariantCulture));
        }

        var scan = key.Type switch { "hash" => "HSCAN", "set" => "SSCAN", _ => "ZSCAN" };
        if (await AskAsync(key.Database, scan, [(RedisKey)key.Name, cursor, "COUNT", size], cancel) is not { } reply) return default;
        var items = (RedisResult[])reply[1]!;
        RedisData page = key.Type switch
        {
            "hash" => new RedisData.Hash([.. items.Chunk(2).Select(pair => ((byte[])pair[0]!, (byte[])pair[1]!))]),
            "set" => new RedisData.Set((byte[][])reply[1]!),
            _ => new RedisData.SortedSet([.. items.Chunk(2).Select(pair => ((byte[])pair[0]!, (double)pair[1]))]),
        };
        if (page is RedisData.Hash { Count: > 0 } hash && await HasExpiringFieldAsync(key, hash, cancel))
            throw new KeyRefusedException("Some of its fields expire. In the cluster, only whole keys can.");
        return (page, (string?)reply[0] is not "0" and var next ? next : null);
    }

    /// <summary>Returns null if the key has changed its type, which is as if it had been deleted.</summary>
    private async Task<RedisResult?> AskAsync(int database, string command, object[] args, CancellationToken cancel)
    {
        try
        {
            return await link.AskAsync(database, command, args, cancel);
        }
        catch (RedisServerException refused)
        {
            return RedisLink.CodeOf(refused) == "WRONGTYPE" ? null : throw Refusal(refused);
        }
    }

    /// <summary>In milliseconds since 1970; -1 if the key does not expire, and -2 if it does not exist.</summary>
    private async Task<long> ExpiryAsync(int database, object[] key, CancellationToken cancel)
    {
        try
        {
            if (_hasExpireTime) return (long)await link.AskAsync(database, "PEXPIRETIME", key, cancel);
        }
        catch (RedisServerException refused)
        {
            if (IsUnknown(refused)) _hasExpireTime = false;
        }

        return EndAfter((long?)await AskAsync(database, "PTTL", key, cancel) ?? -2);
    }

    private async Task<long?> UsageAsync(int database, byte[] name, CancellationToken cancel)
    {
        try
        {
            return _hasMemoryUsage ? (long?)await link.AskAsync(database, "MEMORY", ["USAGE", (RedisKey)name], cancel) : null;
        }
        catch (RedisServerException)
        {
            _hasMemoryUsage = false;
            return null;
        }
    }

    private async Task<bool> HasExpiringFieldAsync(SourceKey key, RedisData.Hash page, CancellationToken cancel)
    {
        if (!_hasFieldExpiry) return false;
        try
        {
            object[] args = [(RedisKey)key.Name, "FIELDS", page.Count, .. page.Fields.Select(pair => pair.Name)];
            return ((long[]?)await link.AskAsync(key.Database, "HPTTL", args, cancel))?.Any(left => left >= 0) == true;
        }
        catch (RedisServerException refused)
        {
            if (IsUnknown(refused)) _hasFieldExpiry = false;
            else if (RedisLink.CodeOf(refused) != "WRONGTYPE") throw Refusal(refused);
            return false;
        }
    }
}
