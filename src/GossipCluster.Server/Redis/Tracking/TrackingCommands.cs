using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>The subcommands of CLIENT for a cache in the client.</summary>
internal static class TrackingCommands
{
    private const string NoCaching =
        "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled";

    public static async Task<RedisReply> SwitchAsync(RedisConnection client, Arguments args)
    {
        var mode = args.NextWord();
        var options = TrackingOptions.Read(client, args);
        switch (mode)
        {
            case "ON": await TurnOnAsync(client, options); break;
            case "OFF": TurnOff(client); break;
            default: throw RedisCommandException.Syntax;
        }

        return Ok;
    }

    public static void TurnOff(RedisConnection client)
    {
        if (client.Tracking is not { } session) return;

        client.Tracking = null;
        session.End();
        client.Server.Tracking.Leave();
    }

    public static RedisReply Caching(RedisConnection client, string answer)
    {
        var session = client.Tracking ?? throw new RedisCommandException(NoCaching);
        var (isValid, mode) = answer switch
        {
            "YES" => (session.Options.OptsIn, "OPTIN"),
            "NO" => (session.Options.OptsOut, "OPTOUT"),
            _ => throw RedisCommandException.Syntax,
        };
        if (!isValid)
            throw new RedisCommandException($"ERR CLIENT CACHING {answer} is only valid when tracking is enabled in {mode} mode.");

        session.HasOpted = true;
        return Ok;
    }

    public static long RedirectOf(RedisConnection client) => client.Tracking?.Options.Redirect ?? -1;

    /// <summary>The letters for CLIENT LIST. Any thread may ask.</summary>
    public static string FlagsOf(RedisConnection client) => client.Tracking is { } session
        ? $"t{(session.Sender.IsBroken ? "R" : null)}{(session.Options.Broadcasts ? "B" : null)}"
        : string.Empty;

    public static RedisReply Describe(RedisConnection client)
    {
        var flags = client.Tracking is { } session ? WordsOf(session) : ["off"];
        var prefixes = (client.Tracking?.Prefixes ?? []).Select(prefix => new Bulk(Encoding.Latin1.GetBytes(prefix)));
        RedisReply[] fields =
        [
            Of("flags"), Many(flags.Select(flag => Of(flag)), ReplyShape.Set),
            Of("redirect"), Of(RedirectOf(client)),
            Of("prefixes"), Many(prefixes),
        ];
        return Many(fields, ReplyShape.Map);
    }

    private static IEnumerable<string> WordsOf(TrackingSession session)
    {
        var options = session.Options;
        (string Word, bool IsSet)[] flags =
        [
            ("on", true), ("bcast", options.Broadcasts),
            ("optin", options.OptsIn), ("caching-yes", options.OptsIn && session.HasOpted),
            ("optout", options.OptsOut), ("caching-no", options.OptsOut && session.HasOpted),
            ("noloop", options.IgnoresOwnWrites), ("broken_redirect", session.Sender.IsBroken),
        ];
        return flags.Where(flag => flag.IsSet).Select(flag => flag.Word);
    }

    private static async Task TurnOnAsync(RedisConnection client, TrackingOptions options)
    {
        options.Check(client.Tracking?.Options, client.Tracking?.Prefixes ?? []);
        if (!client.Caller!.MayReadPartOf(BucketType.Redis.Name)) client.Require(Access.Read, client.Bucket);
        if (client.Tracking is { } running)
        {
            running.Use(options);
            return;
        }

        var hub = client.Server.Tracking.Enter();
        await hub.Started;
        client.Tracking = new TrackingSession(client, hub);
        try
        {
            client.Tracking.Use(options);
        }
        catch (RedisCommandException)
        {
            TurnOff(client);
            throw;
        }

        // In a transaction, the commands on keys have run already, and were not tracked.
        if (client.LastCommand?.Name == "EXEC") client.Tracking.InvalidateAfterReply();
    }
}
