using System.Globalization;
using System.Runtime.CompilerServices;
using GossipCluster.Cli.Writing;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>The Redis, Valkey or Garnet to copy from: one server, or a cluster. Its connection can send only commands that read.</summary>
internal sealed class RedisSource : IAsyncDisposable
{
    private const int Slots = 16_384;

    // Some servers accept any number.
    private const int DatabasesMax = 10_000;

    private static readonly string[] Commands = ["SCAN", "DBSIZE", "EXISTS", .. KeyReader.Commands];

    private readonly RedisLink _link;
    private readonly SourceAddress _address;
    private readonly List<KeyTracker> _trackers = [];
    private readonly SortedSet<int> _usedDatabases = [];
    private IServer[] _servers;
    private bool _isCluster;
    private string _slotsAtStart = string.Empty;
    private SourceState[] _statesAtStart = [];

    private RedisSource(RedisLink link, SourceAddress address) =>
        (_link, _address, _servers, Keys) = (link, address, [link.Servers[0]], new KeyReader(link));

    public KeyReader Keys { get; }

    public bool IsReplica => Array.Exists(_statesAtStart, state => state.IsReplica);

    /// <summary>True if the source counts the writes to all its keys together, and the user may read that count.</summary>
    public bool CountsWrites => Array.TrueForAll(_statesAtStart, state => state.CountsWrites);

    /// <exception cref="CommandException">There is no connection, or the server cannot be copied.</exception>
    public static async Task<RedisSource> ConnectAsync(SourceAddress address, RetryTimes times, CancellationToken cancel)
    {
        var source = new RedisSource(await LinkAsync(address, times), address);
        try
        {
            await source.FindServersAsync(cancel);
            await source.NoteStartAsync(cancel);
            return source;
        }
        catch (Exception failed)
        {
            await source.DisposeAsync();
            if (failed is not RedisServerException refused) throw;
            throw source.Refusal(refused);
        }
    }

    /// <summary>The number of keys in each database to copy that has some.</summary>
    public async Task<SortedDictionary<int, long>> SizesAsync(CancellationToken cancel)
    {
        var sizes = new SortedDictionary<int, long>();
        try
        {
            foreach (var server in _servers) await AddSizesAsync(server, sizes, cancel);
        }
        catch (RedisServerException refused)
        {
            throw Refusal(refused);
        }

        _usedDatabases.UnionWith(sizes.Keys);
        return sizes;
    }

    /// <summary>The databases to copy that have keys now, or had some when their sizes were read.</summary>
    public async Task<int[]> UsedDatabasesAsync(CancellationToken cancel)
    {
        await SizesAsync(cancel);
        return [.. _usedDatabases];
    }

    /// <summary>Lets all servers name their keys that change from now on. False if one of them cannot.</summary>
    public async Task<bool> TryTrackAsync(Predicate<byte[]> isWanted, CancellationToken cancel)
    {
        foreach (var server in _servers)
        {
            if (await KeyTracker.StartAsync(_address.Options, server.EndPoint, isWanted, cancel) is not { } tracker) return false;
            _trackers.Add(tracker);
        }

        return true;
    }

    /// <summary>The names of the keys that have changed or expired in any database since the last call.</summary>
    /// <exception cref="CommandException">Some may be missing.</exception>
    public async Task<byte[][]> TakeChangedAsync(CancellationToken cancel)
    {
        List<byte[]> names = [];
        foreach (var tracker in _trackers)
        {
            names.AddRange(await tracker.TakeAsync(cancel));
            if (tracker.Trouble is { } trouble) throw Stopped(trouble);
        }

        return [.. names];
    }

    /// <summary>Ends the import unless the source has been the same, complete and up to date since the connection was made.</summary>
    /// <returns>True if its count of writes has changed in that time.</returns>
    /// <exception cref="CommandException">What was read of it cannot be trusted.</exception>
    public async Task<bool> RequireIntactAsync(CancellationToken cancel)
    {
        var states = await StatesAsync(cancel);
        var trouble = states.Zip(_statesAtStart, (now, start) => now.TroubleSince(start)).FirstOrDefault(one => one is not null)
            ?? (await SlotsAsync(cancel) == _slotsAtStart ? null : "has moved slots between its nodes");
        if (trouble is null) return states.Zip(_statesAtStart).Any(both => both.First.MayBeWrittenSince(both.Second));
        throw Stopped(trouble);
    }

    /// <summary>The names of the keys, page by page. A name can appear on several pages.</summary>
    public async IAsyncEnumerable<byte[][]> ScanAsync(int database, string? match, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var server in _servers)
        {
            await foreach (var names in _link.ScanAsync(server, database, match, cancel)) yield return names;
        }
    }

    /// <summary>False if the key certainly does not exist.</summary>
    public async Task<bool> MayHaveAsync(int database, byte[] name, CancellationToken cancel)
    {
        try
        {
            return (long)await _link.AskAsync(database, "EXISTS", [(RedisKey)name], cancel) > 0;
        }
        catch (RedisServerException refused) when (RedisLink.CodeOf(refused) == "NOPERM")
        {
            return true;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var tracker in _trackers) await tracker.DisposeAsync();
        await _link.DisposeAsync();
    }

    private static Task<RedisLink> LinkAsync(SourceAddress address, RetryTimes times) =>
        RedisLink.ConnectAsync(address.Options, $"the source {address}", Commands, times, AdviceOf);

    private static string AdviceOf(ConnectFailure failure) => failure switch
    {
        ConnectFailure.Address => "Check the host and the port.",
        ConnectFailure.Tls => "The host must be a name in the certificate. For an authority of your own, set --cacert. "
            + "Without TLS, use redis://.",
        ConnectFailure.Password => $"Set {SourceAddress.PasswordVariable} to the password. An ACL user is written as redis://USER@HOST, "
            + "and needs +@read +@connection; in a cluster also +cluster|nodes +cluster|slots.",
        ConnectFailure.Loading => "Try again when it has loaded its data.",
        _ => "With TLS, use rediss://, and otherwise redis://. If the server wants a certificate from its clients, set --cert.",
    };

    private CommandException Refusal(RedisServerException refused) =>
        new($"The source {_address} refuses: {refused.Message.TrimEnd('.')}. {AdviceOf(ConnectFailure.Password)}");

    private CommandException Stopped(string trouble) =>
        new($"The import has stopped, because the source {_address} {trouble}. Do not switch to the cluster yet. "
            + "Check that the source has all its data before you run the import again.");

    private async Task FindServersAsync(CancellationToken cancel)
    {
        var info = await _link.InfoAsync(_servers[0], cancel);
        if (info?.Contains(RedisTarget.ServerName) == true)
        {
            throw new CommandException($"The source {_address} is a node of GossipCluster. Name the Redis server to copy from; "
                + "--node selects the cluster to copy into. Between two clusters, use gossip backup.");
        }

        var mode = info is null
            ? await HelloAsync(_servers[0], "mode", cancel)
            : info.Select(line => line.Split(':')).FirstOrDefault(line => line[0] is "redis_mode" or "server_mode")?[1];
        if (mode == "sentinel") throw new CommandException($"The source {_address} is a Sentinel. Name the server that has the data.");
        _isCluster = mode == "cluster";
        if (_isCluster) _servers = await PrimariesAsync();
    }

    private async Task NoteStartAsync(CancellationToken cancel)
    {
        _slotsAtStart = await SlotsAsync(cancel);
        _statesAtStart = await StatesAsync(cancel);
        if (_statesAtStart.Select(state => state.Trouble).FirstOrDefault(one => one is not null) is { } trouble)
            throw new CommandException($"Nothing was imported, because the source {_address} {trouble}.");
    }

    private async Task<SourceState[]> StatesAsync(CancellationToken cancel)
    {
        var states = new List<SourceState>();
        foreach (var server in _servers)
        {
            var sizes = new SortedDictionary<int, long>();
            await AddSizesAsync(server, sizes, cancel);
            var info = await FieldsAsync(server, cancel);
            var role = info.GetValueOrDefault("role") ?? await HelloAsync(server, "role", cancel);

            // Last, because a lost connection may show only in one of the commands above.
            states.Add(new SourceState(info, IsReplica: role is "slave" or "replica", sizes.Values.Sum(), _link.Disconnects));
        }

        return [.. states];
    }

    private async Task<Dictionary<string, string>> FieldsAsync(IServer server, CancellationToken cancel)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        string[] lines = [.. await _link.InfoAsync(server, cancel) ?? [], .. await _link.InfoAsync(server, cancel, "commandstats") ?? []];
        foreach (var line in lines)
        {
            if (line.Split(':', 2) is [var name, var value]) fields[name] = value;
        }

        return fields;
    }

    /// <summary>INFO is not among the commands that read, but every user may send HELLO.</summary>
    private async Task<string?> HelloAsync(IServer server, string field, CancellationToken cancel)
    {
        var hello = await _link.RepeatAsync(() => server.ExecuteAsync("HELLO", 2), cancel);
        return (string?)hello.ToDictionary(StringComparer.Ordinal).GetValueOrDefault(field);
    }

    /// <summary>Which node of a Redis Cluster has which slots. A scan misses the keys of a slot that moves.</summary>
    private async Task<string> SlotsAsync(CancellationToken cancel)
    {
        if (!_isCluster) return string.Empty;
        var nodes = (await _link.RepeatAsync(() => _servers[0].ClusterNodesAsync(), cancel))?.Nodes ?? [];
        var owners = nodes.Where(node => node.Slots.Count > 0).Select(node => $"{node.NodeId} {string.Join(' ', node.Slots)}");
        return string.Join('\n', owners.Order(StringComparer.Ordinal));
    }

    private async Task AddSizesAsync(IServer server, SortedDictionary<int, long> sizes, CancellationToken cancel)
    {
        foreach (var database in await DatabasesAsync(server, cancel))
        {
            if (database != (_address.Database ?? database)) continue;
            var keys = (long)await _link.RepeatAsync(() => server.ExecuteAsync(database, "DBSIZE", []), cancel);
            if (keys > 0) sizes[database] = sizes.GetValueOrDefault(database) + keys;
        }
    }

    /// <summary>A missing node would silently leave out its keys.</summary>
    private async Task<IServer[]> PrimariesAsync()
    {
        var nodes = (await _servers[0].ClusterNodesAsync())?.Nodes.Where(node => !node.IsReplica && node.Slots.Count > 0).ToList() ?? [];
        if (nodes.SelectMany(node => node.Slots).Sum(range => range.To - range.From + 1) < Slots)
            throw new CommandException("Some slots of the source have no node, so the copy would be incomplete.");
        return [.. nodes.Select(node => Array.Find(_link.Servers, server => server.IsConnected && server.EndPoint.Equals(node.EndPoint))
            ?? throw new CommandException($"Cannot connect to {EndPointCollection.ToString(node.EndPoint)}, a node of the source."))];
    }

    /// <summary>The databases that may have keys.</summary>
    private async Task<IEnumerable<int>> DatabasesAsync(IServer server, CancellationToken cancel)
    {
        // Not every user may read this section, and not every server fills it.
        var lines = await _link.InfoAsync(server, cancel, "keyspace") ?? [];
        if (Array.FindAll(lines, line => line.StartsWith("db", StringComparison.Ordinal)) is { Length: > 0 } listed)
            return listed.Select(line => int.Parse(line.Split(':')[0].AsSpan(2), CultureInfo.InvariantCulture));

        // StackExchange.Redis does not notice a SELECT, and would then read the wrong database. So this has its own connection.
        await using var probe = await LinkAsync(_address, RetryTimes.Default);
        var count = 1;
        try
        {
            for (; count < DatabasesMax; count++)
                await probe.RepeatAsync(() => probe.Servers[0].ExecuteAsync("SELECT", count), cancel);
        }
        catch (RedisServerException refused) when (RedisLink.CodeOf(refused) != "NOPERM")
        {
            // This is the first database that does not exist.
        }

        return Enumerable.Range(0, count);
    }
}
