using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.Redis;
using GossipCluster.Redis.Bitmaps;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>How a key of the cluster compares with an entry.</summary>
internal enum KeyState
{
    Missing,
    Different,
    Equal,
}

/// <summary>Writes and compares Redis keys in the cluster, through a node's port for Redis clients.</summary>
/// <remarks>
/// Calls for different keys may run at the same time, and are then pipelined. Calls for one key must not.
/// Collections and sparse bitmaps are written over HTTP, because no Redis command replaces one in a single write.
/// </remarks>
internal sealed class RedisTarget : IAsyncDisposable
{
    /// <summary>In the INFO of every node.</summary>
    public const string ServerName = "server_name:gossipcluster";

    // A node runs one batch of a connection at a time, and waits for its disk in between.
    private const int Connections = 4;

    // A node shortens later times to this one, in the year 3084.
    private const long ExpiresMax = 1L << 45;

    private static readonly string[] Commands =
    [
        "SET", "DEL", "PERSIST", "PEXPIREAT",
        "SCAN", "EXISTS", "PEXPIRETIME", "GETRANGE", "HMGET", "HLEN", "LRANGE", "LLEN", "SMISMEMBER", "SCARD", "ZMSCORE", "ZCARD",
        "XRANGE", "XINFO", "XPENDING", "XGROUP", "GETBIT",
    ];

    private readonly List<RedisLink> _links = [];
    private readonly bool _isAtomic;
    private readonly KeyWriter _writer;
    private readonly bool _hasDefaultExpiry;
    private volatile bool _hasType;

    private RedisTarget(KeyWriter writer, bool hasDefaultExpiry) => (_writer, _hasDefaultExpiry) = (writer, hasDefaultExpiry);

    /// <summary>The cluster does not say whether atomic keys expire by default.</summary>
    private RedisTarget(RedisTarget plain)
        : this(plain._writer, hasDefaultExpiry: true)
    {
        _links = plain._links;
        _isAtomic = true;
    }

    /// <summary>The atomic databases, numbered from 0. They use the connections of this target.</summary>
    public RedisTarget Atomic => field ??= new RedisTarget(this);

    public static CommandArgument Address { get; } =
        new(RedisPort.Option,
            "HOST:PORT at which the cluster serves Redis clients, if you reach it through a tunnel or a mapped port. "
            + "[default: the address that the node reports]");

    /// <summary>Connects to the port that <paramref name="node"/> names, or to <paramref name="address"/>.</summary>
    /// <exception cref="CommandException">The node has no such port, or another server answers there.</exception>
    public static async Task<RedisTarget> ConnectAsync(
        GossipClusterClient node, KeyWriter writer, string? address, RetryTimes times, CancellationToken cancel)
    {
        var port = await RedisPort.FindAsync(node, address, cancel);
        var (target, place) = (new RedisTarget(writer, port.HasDefaultExpiry), EndPointCollection.ToString(port.Options.EndPoints[0]));
        try
        {
            while (target._links.Count < Connections)
            {
                var link = await RedisLink.ConnectAsync(port.Options, $"the cluster at {place}", Commands, times, AdviceOf);
                target._links.Add(link);

                // With mapped ports, the address can lead to another server, even to the source of an import.
                var lines = await link.InfoAsync(link.Servers[0], cancel) ?? [];
                var id = lines.Select(line => line.Split(':')).FirstOrDefault(line => line[0] == "gossipcluster_id")?[1];
                if (!lines.Contains(ServerName) || (id is not null && id != (port.Cluster ?? id)))
                    throw new CommandException($"{place} is not the cluster of {node.Nodes[0].Authority}. {RedisPort.Advice}");
            }

            return target;
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }
    }

    /// <summary>Replaces a key in one write, so a repetition changes nothing. An expiry time in the past deletes it.</summary>
    /// <returns>Null, or why the key was refused.</returns>
    /// <exception cref="CommandException">The cluster takes no writes.</exception>
    public async Task<string?> WriteAsync(RedisEntry entry, CancellationToken cancel)
    {
        if (entry.Problem is { } problem) return problem;
        try
        {
            if (entry.Value is not RedisData.Text text)
                return await ReplaceAsync(entry, entry.PartsAsync().Select(RedisOperations.Of), cancel);
            if (SparseString.Of(text.Bytes) is { } sparse && await KnowsBitmapsAsync(entry, cancel))
                return await ReplaceAsync(entry, AsyncEnumerable.Repeat(RedisOperations.Of(sparse), 1), cancel);

            var link = LinkOf(entry.Name);
            var database = NumberOf(entry.Database);
            await link.RepeatAsync(
                () => Task.WhenAll(CommandsOf(entry).Select(call => link.SendAsync(database, call.Command, call.Args))), cancel);
            return null;
        }
        catch (RedisServerException refused)
        {
            ThrowIfForbidden(refused);
            return $"The cluster refuses it: {refused.Message}";
        }
        catch (KeyRefusedException refused)
        {
            return refused.Message;
        }
    }

    /// <param name="entry">What the key should be.</param>
    /// <param name="tolerance">By how much the expiry times may differ.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<KeyState> CompareAsync(RedisEntry entry, TimeSpan tolerance, CancellationToken cancel)
    {
        var expiry = AskAsync(entry.Database, "PEXPIRETIME", entry.Name, cancel);
        var hasValue = HasValueAsync(LinkOf(entry.Name), entry, cancel);
        await Task.WhenAll(expiry, hasValue);
        return StateOf(entry, await hasValue, await expiry, tolerance);
    }

    /// <summary>Compares many strings of one database at once, without repeating anything. A state is null if a command failed.</summary>
    public Task<(RedisEntry Entry, KeyState? State)[]> TryCompareStringsAsync(IEnumerable<RedisEntry> entries, TimeSpan tolerance) =>
        TryEachAsync<KeyState?>(
            entries,
            entry => [("GETRANGE", [(RedisKey)entry.Name, 0, entry.Value.ByteCount]), ("PEXPIRETIME", [(RedisKey)entry.Name])],
            (entry, replies) => replies is [{ } value, { } end]
                ? StateOf(entry, AreEqual(value, ((RedisData.Text)entry.Value).Bytes), (long)end, tolerance)
                : null);

    /// <summary>Writes many strings of one database at once, without repeating anything.</summary>
    public Task<(RedisEntry Entry, bool IsWritten)[]> TryWriteStringsAsync(IEnumerable<RedisEntry> entries) =>
        TryEachAsync(entries, CommandsOf, (_, replies) => !replies.Contains(null));

    /// <summary>The names of the keys, page by page. There are none if the token may not read the database.</summary>
    public async IAsyncEnumerable<byte[][]> ScanAsync(int database, string? match, [EnumeratorCancellation] CancellationToken cancel)
    {
        var link = _links[0];
        await using var pages = link.ScanAsync(link.Servers[0], NumberOf(database), match, cancel).GetAsyncEnumerator(cancel);
        while (await NextAsync()) yield return pages.Current;

        async Task<bool> NextAsync()
        {
            try
            {
                return await pages.MoveNextAsync();
            }
            catch (RedisServerException refused) when (RedisLink.CodeOf(refused) == "NOPERM")
            {
                return false;
            }
        }
    }

    public async Task<bool> ExistsAsync(int database, byte[] name, CancellationToken cancel) =>
        await AskAsync(database, "EXISTS", name, cancel) > 0;

    /// <summary>True if the key exists, and does not expire within a time.</summary>
    public async Task<bool> OutlivesAsync(int database, byte[] name, TimeSpan time, CancellationToken cancel)
    {
        var end = await AskAsync(database, "PEXPIRETIME", name, cancel);
        return end == -1 || end > (DateTimeOffset.UtcNow + time).ToUnixTimeMilliseconds();
    }

    public Task DeleteAsync(int database, byte[] name, CancellationToken cancel) => AskAsync(database, "DEL", name, cancel);

    public async ValueTask DisposeAsync()
    {
        foreach (var link in _links) await link.DisposeAsync();
    }

    private static string AdviceOf(ConnectFailure failure) => failure switch
    {
        ConnectFailure.Password => $"Check {AdminToken.Variable}. {RedisPort.Advice}",
        ConnectFailure.Loading => "Try again when the node is ready.",
        _ => RedisPort.Advice,
    };

    private static void ThrowIfForbidden(RedisServerException refused)
    {
        if (RedisLink.CodeOf(refused) is "NOPERM" or "NOAUTH")
            throw new CommandException($"The cluster refuses the import: {refused.Message}");
    }

    private static long? ExpiryOf(RedisEntry entry) =>
        entry.Expires is { } time ? Math.Clamp(time.ToUnixTimeMilliseconds(), 1, ExpiresMax) : null;

    /// <summary><paramref name="end"/> is the reply to PEXPIRETIME.</summary>
    private static KeyState StateOf(RedisEntry entry, bool hasValue, long end, TimeSpan tolerance)
    {
        // A key that has expired since it was read is rightly missing.
        if (end == -2) return entry.Expires <= DateTimeOffset.UtcNow + tolerance ? KeyState.Equal : KeyState.Missing;
        var endsAlike = ExpiryOf(entry) is { } time ? end >= 0 && Math.Abs(end - time) <= tolerance.TotalMilliseconds : end == -1;
        return endsAlike && hasValue ? KeyState.Equal : KeyState.Different;
    }

    /// <summary>Looks up the items of the entry, part by part, and then counts. A node cannot scan a large key in pages.</summary>
    private async Task<bool> HasValueAsync(RedisLink link, RedisEntry entry, CancellationToken cancel)
    {
        RedisKey key = entry.Name;
        try
        {
            // One byte more than expected shows a longer value.
            if (entry.Value is RedisData.Text text) return AreEqual(await AskAsync("GETRANGE", [key, 0, text.Bytes.Length]), text.Bytes);
            if (entry.Value is RedisData.HyperLogLog hll)
            {
                return await AskAsync("PFEXPORT", [key]) is { IsNull: false } found
                    && (string?)found[0] == hll.HashFunction && AreEqual(found[1], hll.Registers);
            }

            var offset = 0L;
            await foreach (var part in entry.PartsAsync())
            {
                if (!await HasPartAsync(part, offset)) return false;
                offset += part.Count;
            }

            if (entry.Value is RedisData.Entries stream) return await HasStateAsync(link, entry, stream, cancel);

            var count = entry.Value switch { RedisData.Hash => "HLEN", RedisData.List => "LLEN", RedisData.Set => "SCARD", _ => "ZCARD" };
            return (long)await AskAsync(count, [key]) == entry.Count;
        }
        catch (RedisServerException)
        {
            // The key has another type, or far larger items.
            return false;
        }

        Task<RedisResult> AskAsync(string command, object[] args) => link.AskAsync(NumberOf(entry.Database), command, args, cancel);

        async Task<bool> HasPartAsync(RedisData part, long offset) => part switch
        {
            RedisData.Hash hash =>
                AreEqual(await AskAsync("HMGET", [key, .. hash.Fields.Select(pair => pair.Name)]), hash.Fields.Select(pair => pair.Value)),
            RedisData.List list => AreEqual(await AskAsync("LRANGE", [key, offset, offset + list.Count - 1]), list.Elements),
            RedisData.Set set => !((long[])(await AskAsync("SMISMEMBER", [key, .. set.Members]))!).Contains(0),
            RedisData.SortedSet sorted =>
                ((RedisResult[])(await AskAsync("ZMSCORE", [key, .. sorted.Members.Select(member => member.Name)]))!)
                .Select(score => (double?)score).SequenceEqual(sorted.Members.Select(member => (double?)member.Score)),
            RedisData.Entries { Items: [] } or RedisData.GroupRows => true,
            RedisData.Entries { Items: [var first, ..] entries } => StreamReplies.AreEqual(
                await AskAsync("XRANGE", [key, $"{first.Id}", "+", "COUNT", entries.Count]), entries),
            _ => throw new UnreachableException(part.GetType().Name),
        };
    }

    /// <summary>Compares all of a stream but its entries.</summary>
    private async Task<bool> HasStateAsync(RedisLink link, RedisEntry entry, RedisData.Entries stream, CancellationToken cancel)
    {
        var database = NumberOf(entry.Database);
        var facts = StreamReplies.FactsOf(await link.AskAsync(database, "XINFO", ["STREAM", (RedisKey)entry.Name], cancel));
        var expected = new StreamFacts(entry.Count, stream.LastId, stream.Groups.Count, facts.Removals is null ? null : stream.Removals);
        if (facts != expected || facts.Groups == 0) return facts == expected;

        var groups = await StreamGroups.ReadAsync(entry.Name, async (name, args) => await link.AskAsync(database, name, args, cancel));
        return groups is not null && StreamGroups.AreEqual(groups, stream.Groups);
    }

    /// <summary>A write over HTTP does not check that all nodes keep groups. XGROUP does, before it rejects this id.</summary>
    private async Task RequireGroupsAsync(RedisEntry entry, CancellationToken cancel)
    {
        try
        {
            await LinkOf(entry.Name).AskAsync(NumberOf(entry.Database), "XGROUP", ["CREATE", (RedisKey)entry.Name, "-", "-"], cancel);
        }
        catch (RedisServerException error)
        {
            var isOld = error.Message.EndsWith(KeyCommand.Upgrade, StringComparison.Ordinal)
                || error.Message.StartsWith("ERR XGROUP is refused", StringComparison.Ordinal);
            if (isOld) throw new KeyRefusedException($"The stream has consumer groups, for which a node is too old. {KeyCommand.Upgrade}");
        }
    }

    /// <summary>Version 0.5 would not read the chunks of a bitmap.</summary>
    private async Task<bool> KnowsBitmapsAsync(RedisEntry entry, CancellationToken cancel)
    {
        try
        {
            await LinkOf(entry.Name).AskAsync(NumberOf(entry.Database), "GETBIT", [(RedisKey)entry.Name, 0], cancel);
            return true;
        }
        catch (RedisServerException error)
        {
            return RedisLink.CodeOf(error) == "WRONGTYPE";
        }
    }

    private static bool AreEqual(RedisResult reply, byte[] expected) =>
        (byte[]?)reply is { } found && found.AsSpan().SequenceEqual(expected);

    private static bool AreEqual(RedisResult reply, IEnumerable<byte[]> expected) =>
        reply.Length == expected.Count() && expected.Index().All(item => AreEqual(reply[item.Index], item.Item));

    /// <summary>A key always uses the same connection, so a repeated write cannot overtake the first one.</summary>
    private RedisLink LinkOf(byte[] name) => _links[(int)((uint)RedisName.ByContent.GetHashCode(name) % Connections)];

    private async Task<long> AskAsync(int database, string command, byte[] name, CancellationToken cancel) =>
        (long)await LinkOf(name).AskAsync(NumberOf(database), command, [(RedisKey)name], cancel);

    private int NumberOf(int database) => _isAtomic ? RedisEntry.Databases + database : database;

    private async Task<string?> ReplaceAsync(RedisEntry entry, IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        // Only a Redis command creates the bucket type.
        if (!_hasType) await ExistsAsync(entry.Database, entry.Name, cancel);
        _hasType = true;
        if (entry.Value is RedisData.Entries { Groups.Count: > 0 }) await RequireGroupsAsync(entry, cancel);
        var type = _isAtomic ? RedisTypes.Atomic : RedisTypes.Plain;
        var key = new DataKey(type, $"{NumberOf(entry.Database)}", RedisName.TextOf(entry.Name));
        var expires = ExpiryOf(entry) is { } end ? DateTimeOffset.FromUnixTimeMilliseconds(end) : DateTimeOffset.MaxValue;
        var value = new Replacement(key, "map", expires, steps);
        var refusal = await _writer.TryReplaceAsync(value, cancel);
        return refusal is null ? null : $"The cluster refuses it: {refusal}";
    }

    private List<(string Command, object[] Args)> CommandsOf(RedisEntry text)
    {
        RedisKey key = text.Name;
        var bytes = ((RedisData.Text)text.Value).Bytes;
        if (ExpiryOf(text) is { } end) return [("SET", [key, bytes, "PXAT", end])];
        return _hasDefaultExpiry ? [("SET", [key, bytes]), ("PERSIST", [key])] : [("SET", [key, bytes])];
    }

    /// <summary>Sends the commands of all entries, in one piece on each connection, and gives each entry its replies.</summary>
    private async Task<(RedisEntry, T)[]> TryEachAsync<T>(
        IEnumerable<RedisEntry> entries,
        Func<RedisEntry, List<(string, object[])>> commandsOf,
        Func<RedisEntry, ArraySegment<RedisResult?>, T> resultOf)
    {
        var results = await Task.WhenAll(entries.GroupBy(entry => LinkOf(entry.Name)).Select(async group =>
        {
            var calls = group.Select(entry => (Entry: entry, Commands: commandsOf(entry))).ToList();
            var database = NumberOf(group.First().Database);
            var (replies, next) = (await group.Key.TryAllAsync(database, calls.SelectMany(call => call.Commands)), 0);
            return calls.ConvertAll(call =>
            {
                var own = new ArraySegment<RedisResult?>(replies, next, call.Commands.Count);
                next += own.Count;
                return (call.Entry, resultOf(call.Entry, own));
            });
        }));
        return [.. results.SelectMany(group => group)];
    }
}
