using GossipCluster.Actors.Scripts;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Lua scripts. This node finds the text and checks permissions. The text then goes to the replica that runs it.</summary>
internal static class ScriptCommands
{
    private const int DigestLength = 40;
    private const string OneKey =
        "In the databases 0 to 15, a script can use only one key, which you must pass in `KEYS`. See [scripts](../develop/scripts.md).";

    // A script without a key runs as a read of this key, which it cannot see. So it has the same limits as other scripts.
    private static readonly ReadOnlyMemory<byte> NoKey = "(script without a key)"u8.ToArray();

    public static RedisCommand[] All =>
    [
        new("EVAL", -3, OneKey) { ClientPlan = (client, args) => Plan(client, Keep(client, args), args, onlyReads: false) },
        new("EVAL_RO", -3, OneKey) { ClientPlan = (client, args) => Plan(client, Keep(client, args), args, onlyReads: true) },
        new("EVALSHA", -3, OneKey) { ClientPlan = (client, args) => Plan(client, Find(client, args), args, onlyReads: false) },
        new("EVALSHA_RO", -3, OneKey) { ClientPlan = (client, args) => Plan(client, Find(client, args), args, onlyReads: true) },
        new(
            "SCRIPT", -2,
            "Supports only `LOAD`, `EXISTS` and `FLUSH`. `KILL` stops nothing: the node itself stops a script that exceeds its limits.")
        { Run = ManageAsync },
    ];

    private static ReadOnlyMemory<byte> NextScript(RedisConnection client, Arguments args)
    {
        client.Require(Access.Read, client.Bucket);
        var script = args.Next();
        RedisLimits.Check(script.Length, ScriptCache.ScriptBytesMax, "bytes in a script");
        return script;
    }

    private static ReadOnlyMemory<byte> Keep(RedisConnection client, Arguments args)
    {
        var script = NextScript(client, args);
        client.Server.Scripts.Add(script.Span);
        return script;
    }

    /// <summary>Redis reports a bad number of keys before a missing script, unless the name cannot be a digest.</summary>
    private static byte[] Find(RedisConnection client, Arguments args)
    {
        var digest = args.NextWord();
        if (client.Server.Scripts.Find(digest) is { } script) return script;

        if (digest.Length == DigestLength) ReadKeyCount(args);
        throw new RedisCommandException("NOSCRIPT No matching script. Please use EVAL.");
    }

    private static long ReadKeyCount(Arguments args)
    {
        var count = args.NextInteger();
        if (count < 0) throw new RedisCommandException("ERR Number of keys can't be negative");
        if (count > args.Left) throw new RedisCommandException("ERR Number of keys can't be greater than number of args");
        return count;
    }

    private static CommandPlan Plan(RedisConnection client, ReadOnlyMemory<byte> script, Arguments args, bool onlyReads)
    {
        var keyCount = ReadKeyCount(args);
        var words = args.Rest();
        if (keyCount > 1 && !client.IsAtomic)
            throw new RedisCommandException($"CROSSSLOT In this database, a script can have only one key. {ScriptRefusals.Remedy}");
        onlyReads |= DeclaresNoWrites(script.Span);
        var mayPublish = !onlyReads && client.Caller!.May(Access.Write, Actors.Store.BucketType.Redis.Name, ChannelCommands.Bucket);
        var rights = ScriptRights.Sharded;
        if (client.Server.Memory.TakesData) rights |= ScriptRights.Grow;
        if (mayPublish) rights |= ScriptRights.Publish;
        if (client.FirstDatabase > 0) rights |= ScriptRights.AtomicPort;
        var command = onlyReads ? "EVAL.READ" : "EVAL.WRITE";
        ReadOnlyMemory<byte>[] arguments = [RedisText.WordOf((int)rights), script, RedisText.WordOf(keyCount), .. words];
        var call = client.IsAtomic ? KeyCall.Atomic(command, arguments)
            : keyCount == 0 ? new KeyCall("EVAL.KEYLESS", NoKey, arguments)
            : new KeyCall(command, words[0], arguments);
        return new CommandPlan([call], _ => ResultOf(client, call.Reply)) { IsComposite = true };
    }

    private static bool DeclaresNoWrites(ReadOnlySpan<byte> script) =>
        script.StartsWith("#!lua"u8) && script[..(script.IndexOf((byte)'\n') + 1)].IndexOf("no-writes"u8) >= 0;

    private static RedisReply ResultOf(RedisConnection client, RedisReply reply)
    {
        var items = (reply as Aggregate)?.Items ?? [reply];
        var result = items[0] is Failure unknown && !client.IsAtomic ? WithRemedy(unknown) : items[0];
        if (result is Failure failure) client.Server.Statistics.CountIfUnsupportedScript(failure.Text);
        for (var i = 1; i < items.Count; i += 2) client.PublishBeforeReply(Publication.OfScript(items[i], items[i + 1]));
        return ScriptResults.Unwrap(result);
    }

    /// <summary>Names the remedy if the script has called a command that the scripts of an atomic database have.</summary>
    private static Failure WithRemedy(Failure error)
    {
        var start = $"{ScriptRefusals.UnknownCommand}: ";
        var name = error.Text.StartsWith(start, StringComparison.Ordinal) ? error.Text[start.Length..].Split(' ')[0] : string.Empty;
        return BucketCommand.All.GetValueOrDefault(name) is { IsForScripts: true }
            ? new Failure($"{error.Text.TrimEnd('.')}. {ScriptRefusals.Remedy}")
            : error;
    }

    private static async ValueTask<RedisReply?> ManageAsync(RedisConnection client, Arguments args)
    {
        // Compiling takes too long for an event loop.
        await Task.Yield();
        var cache = client.Server.Scripts;
        switch (args.NextWord())
        {
            case "LOAD":
                args.CheckArity(3);
                var script = NextScript(client, args);
                if (LuaEngine.Shared.ErrorOf(script.Span) is { } error) return new Failure(error);
                await cache.LoadAsync(script.Span);
                return Of(LuaEngine.Sha1Of(script.Span));
            case "EXISTS":
                args.CheckArity(-3);
                return Many(Enumerable.Range(0, args.Left).Select(_ => Of(cache.Find(args.NextWord()) is not null)));
            case "FLUSH":
                client.Require(Access.Write, string.Empty);
                _ = args.Take("SYNC") || args.Take("ASYNC");
                if (args.Left > 0) throw new RedisCommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
                await cache.FlushAsync();
                return Ok;
            case "KILL": return new Failure("NOTBUSY No scripts in execution right now.");
            case var other: throw ConnectionCommands.Unknown(args, other);
        }
    }
}
