using System.Collections.Concurrent;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>A command that clients have sent in vain, with the time and the reason of its last refusal.</summary>
internal sealed record RefusedCommand(string Command, long Count, long SecondsAgo, string Reason)
{
    /// <summary>True if an atomic database would run it.</summary>
    public bool NeedsAtomic => Reason.EndsWith(ScriptRefusals.Remedy, StringComparison.Ordinal);
}

/// <summary>What the Redis clients of this node have done since it started. Thread-safe.</summary>
internal sealed class RedisStatistics(TimeProvider clock)
{
    public const int RefusedNamesMax = 256;

    private const int NameLengthMax = 24;

    // Ids have 14 digits, which JavaScript and Lua keep exactly.
    private const long FirstIdMin = 10_000_000_000_000;

    // Clients and exporters send these to learn about the server, and expect errors.
    private static readonly string[] Probes = ["CLUSTER", "SENTINEL", "READWRITE", "LATENCY", "MODULE"];

    private static readonly string[] ErrorCodes =
    [
        "CROSSSLOT", "ERR", "EXECABORT", "LOADING", "NOAUTH", "NOPERM", "NOSCRIPT", "OOM", "TRYAGAIN", "UNAVAILABLE", "UNCERTAIN",
        "WRONGPASS", "WRONGTYPE",
    ];

    private readonly long _startedAt = clock.GetTimestamp();
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (long Count, long At, string Reason)> _refused = new(StringComparer.Ordinal);
    private readonly long[] _errors = new long[ErrorCodes.Length];
    private readonly ConcurrentDictionary<string, CommandTotals> _byCommand = new(StringComparer.Ordinal);

    // Behind a load balancer, a client can send an id to another node, where it must not name a connection.
    private readonly long _firstId = Random.Shared.NextInt64(FirstIdMin, 9 * FirstIdMin);
    private long _errorCount;
    private long _opened;
    private long _closed;

    public TimeSpan Uptime => clock.GetElapsedTime(_startedAt);

    public CommandCounts Counts { get; } = new();

    public long ErrorCount => Volatile.Read(ref _errorCount);

    public long Connections => _opened;

    public long OpenConnections => _opened - _closed;

    /// <summary>True if some node may have given this id to a connection.</summary>
    public static bool MayBeId(long id) => id is >= FirstIdMin and < 10 * FirstIdMin;

    /// <summary>Returns the id of a new connection.</summary>
    public long Open() => _firstId + Interlocked.Increment(ref _opened);

    public void Close() => Interlocked.Increment(ref _closed);

    /// <summary>The name must be that of a known command or subcommand, so that their number is bounded.</summary>
    public CommandTotals TotalsOf(string name) => _byCommand.GetOrAdd(name, static known => new CommandTotals(known.ToLowerInvariant()));

    /// <summary>The commands that clients have sent, by name.</summary>
    public IEnumerable<CommandTotals> Commands() =>
        _byCommand.Where(entry => !entry.Value.IsEmpty).OrderBy(entry => entry.Key, StringComparer.OrdinalIgnoreCase)
            .Select(entry => entry.Value);

    /// <summary>Counts an error reply by its first word. Only known words have a count, because those of scripts may be data.</summary>
    public void CountError(string error)
    {
        Interlocked.Increment(ref _errorCount);
        var code = error.AsSpan(0, Math.Max(0, error.IndexOf(' ', StringComparison.Ordinal)));
        for (var i = 0; i < ErrorCodes.Length; i++)
        {
            if (code.SequenceEqual(ErrorCodes[i])) Interlocked.Increment(ref _errors[i]);
        }
    }

    /// <summary>The counts of <see cref="CountError"/> that are not 0.</summary>
    public IEnumerable<(string Code, long Count)> Errors() =>
        ErrorCodes.Zip(_errors, (code, count) => (Code: code, Count: count)).Where(error => error.Count > 0);

    /// <summary>Counts an error if it says that the store does not offer this command, or not in this form.</summary>
    public void CountIfUnsupported(string name, string error)
    {
        name = name.ToUpperInvariant();
        var isUnsupported = error.StartsWith($"ERR {name} is refused", StringComparison.Ordinal)
            || error.StartsWith("ERR unknown command", StringComparison.Ordinal) || error.StartsWith("CROSSSLOT", StringComparison.Ordinal);

        // Any other first word may be data or a password, and every token can read these names.
        var isName = name.Length is > 0 and <= NameLengthMax && name.All(letter => letter is (>= 'A' and <= 'Z') or '.' or '_' or '-');
        if (!isUnsupported || !isName || Probes.Contains(name, StringComparer.Ordinal)) return;
        Count(name, RefusedCommands.ReasonFor(name) ?? error.Split(' ', 2)[1].Split(RedisCommand.BeforeArguments)[0]);
    }

    /// <summary>The same for the error of a script. Only its fixed beginning is kept, because the rest may be data.</summary>
    public void CountIfUnsupportedScript(string error)
    {
        foreach (var refusal in (ReadOnlySpan<string>)[ScriptRefusals.UnknownCommand, ScriptRefusals.OtherKey])
        {
            var remedy = error.Contains(ScriptRefusals.Remedy, StringComparison.Ordinal) ? $" {ScriptRefusals.Remedy}" : string.Empty;
            if (error.StartsWith(refusal, StringComparison.Ordinal)) Count("EVAL", $"{refusal["ERR ".Length..]}.{remedy}");
        }
    }

    /// <summary>The most frequent come first.</summary>
    public RefusedCommand[] Refused()
    {
        lock (_gate)
        {
            return [.. _refused.OrderByDescending(entry => entry.Value.Count).Select(entry => new RefusedCommand(
                entry.Key, entry.Value.Count, (long)clock.GetElapsedTime(entry.Value.At).TotalSeconds, entry.Value.Reason))];
        }
    }

    private void Count(string name, string reason)
    {
        lock (_gate)
        {
            _refused[name] = (_refused.GetValueOrDefault(name).Count + 1, clock.GetTimestamp(), reason);
            if (_refused.Count > RefusedNamesMax) _refused.Remove(_refused.MinBy(entry => entry.Value.At).Key);
        }
    }
}
