using System.Collections.Frozen;
using System.Globalization;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The subcommands that Redis 7.0 has for a command, and their arities.</summary>
/// <remarks>Redis checks both before it queues a command, so such an error discards a transaction.</remarks>
internal sealed class Subcommands
{
    private static readonly FrozenDictionary<string, Subcommands> ByCommand = new Subcommands[]
    {
        new("CLIENT", "caching 3, getname 2, getredir 2, id 2, info 2, kill -3, list -2, no-evict 3, pause -3, reply 3, setinfo -2, "
            + "setname 3, tracking -3, trackinginfo 2, unblock -3, unpause 2"),
        new("COMMAND", "count 2, docs -2, getkeys -4, getkeysandflags -4, info -2, list -2"),
        new("CONFIG", "get -3, resetstat 2, rewrite 2, set -4"),
        new("MEMORY", "doctor 2, malloc-stats 2, purge 2, stats 2, usage -3"),
        new("OBJECT", "encoding 3, freq 3, idletime 3, refcount 3"),
        new("PUBSUB", "channels -2, numpat 2, numsub -2, shardchannels -2, shardnumsub -2"),
        new("SCRIPT", "debug 3, exists -3, flush -2, kill 2, load 3"),
        new("SLOWLOG", "get -2, len 2, reset 2"),
        new("XGROUP", "create -5, createconsumer 5, delconsumer 5, destroy 4, setid -5"),
        new("XINFO", "consumers 4, groups 3, stream -3"),
    }.ToFrozenDictionary(all => all._command, StringComparer.Ordinal);

    private readonly string _command;
    private readonly FrozenDictionary<string, int> _arities;

    private Subcommands(string command, string arities)
    {
        _command = command;
        _arities = $"{arities}, help 2".Split(", ").Select(entry => entry.Split(' '))
            .ToFrozenDictionary(entry => entry[0], entry => int.Parse(entry[1], CultureInfo.InvariantCulture), StringComparer.Ordinal);
    }

    /// <summary>Null for a command without subcommands.</summary>
    public static Subcommands? Of(string command) => ByCommand.GetValueOrDefault(command);

    /// <summary>Returns the full name, such as <c>client|list</c>; null if there is no second word. It reads no argument.</summary>
    public string? Check(Arguments args)
    {
        if (args.Words is not [_, var word, ..]) return null;
        var given = Arguments.TextOf(word);
        var name = given.ToLowerInvariant();
        if (!_arities.TryGetValue(name, out var arity))
            throw new RedisCommandException($"ERR unknown subcommand '{given}'. Try {_command} HELP.");

        var fullName = $"{_command.ToLowerInvariant()}|{name}";
        var fits = arity < 0 ? args.Words.Count >= -arity : args.Words.Count == arity;
        return fits ? fullName : throw RedisCommandException.Arity(fullName);
    }
}
