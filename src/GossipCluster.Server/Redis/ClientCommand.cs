using System.Text;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>CLIENT: the settings of a connection. <see cref="OtherClients"/> has the subcommands about other connections.</summary>
internal static class ClientCommand
{
    private const string Difference =
        "`PAUSE` and `NO-EVICT ON` are not supported. For `TRACKING`, see [caches in clients](../develop/redis-client-cache.md). "
        + "`LIST`, `KILL` and `UNBLOCK` cover only the clients of the node that answers. "
        + "`KILL` and `UNBLOCK` need the permission `admin`.";

    private static readonly string[] Help =
    [
        "CLIENT <subcommand> [<argument> ...]. The subcommands are:",
        "ID, INFO, GETNAME: describe this connection.",
        "SETNAME <name>, SETINFO LIB-NAME|LIB-VER <text>: label this connection.",
        "REPLY ON|OFF|SKIP: choose which commands get a reply.",
        "LIST [TYPE <type> | ID <id> ...]: describe the connections of this node.",
        "KILL [ID <id>] [TYPE <type>] [ADDR <ip:port>] [LADDR <ip:port>] [SKIPME yes|no]: close connections of this node.",
        "UNBLOCK <id> [TIMEOUT|ERROR]: end the wait of a blocking command.",
        "TRACKING ON|OFF [REDIRECT <id>] [BCAST] [PREFIX <prefix> ...] [OPTIN|OPTOUT] [NOLOOP]: get invalidations for a cache.",
        "CACHING YES|NO: choose whether the next command is tracked. GETREDIR, TRACKINGINFO: describe the tracking.",
    ];

    public static RedisCommand Command =>
        new("CLIENT", -2, Difference) { Run = RunAsync, AlsoRuns = ClientState.Loading, FollowsKeys = true };

    /// <summary>An empty name removes the name.</summary>
    public static RedisReply SetName(RedisConnection client, ReadOnlyMemory<byte> name)
    {
        RequireWord(name, "Client names");
        client.Name = name.IsEmpty ? default(ReadOnlyMemory<byte>?) : name;
        return Ok;
    }

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Arguments args) => args.NextWord() switch
    {
        "ID" => Of(client.Id),
        "INFO" => ClientLine.ReplyOf([client]),
        "GETNAME" => Of(client.Name),
        "SETNAME" => SetName(client, args.Next()),
        "SETINFO" => SetInfo(client, args),
        "REPLY" => SwitchReplies(client, args.NextWord()),
        "LIST" => await OtherClients.ListAsync(client, args),
        "KILL" => await OtherClients.KillAsync(client, args),
        "UNBLOCK" => await OtherClients.UnblockAsync(client, args),
        "HELP" => Many(Help.Select(line => new Status(line))),
        "TRACKING" => await TrackingCommands.SwitchAsync(client, args),
        "CACHING" => TrackingCommands.Caching(client, args.NextWord()),
        "GETREDIR" => Of(TrackingCommands.RedirectOf(client)),
        "TRACKINGINFO" => TrackingCommands.Describe(client),

        // Nothing is ever paused.
        "UNPAUSE" => Ok,
        "NO-EVICT" => KeepOff(args, "NO-EVICT", "Any client that does not read its replies can be disconnected."),
        var other => throw ConnectionCommands.Unknown(args, other),
    };

    /// <summary>A space or a line break would let one client forge the line of another.</summary>
    private static void RequireWord(ReadOnlyMemory<byte> text, string what)
    {
        RedisLimits.Check(text.Length, RedisLimits.NameBytesMax, "bytes in a name");
        if (!IsWord(text)) throw new RedisCommandException($"ERR {what} cannot contain spaces, newlines or special characters.");
    }

    private static bool IsWord(ReadOnlyMemory<byte> text) => !text.Span.ContainsAnyExceptInRange((byte)'!', (byte)'~');

    /// <summary>Clients send this while they connect, so what cannot be shown is ignored.</summary>
    private static RedisReply SetInfo(RedisConnection client, Arguments args)
    {
        if (args.Rest() is not [var attribute, { Length: <= RedisLimits.NameBytesMax } value] || !IsWord(value)) return Ok;

        var text = Encoding.ASCII.GetString(value.Span);
        if (Ascii.EqualsIgnoreCase(attribute.Span, "LIB-NAME")) client.Library = client.Library with { Name = text };
        if (Ascii.EqualsIgnoreCase(attribute.Span, "LIB-VER")) client.Library = client.Library with { Version = text };
        return Ok;
    }

    private static RedisReply SwitchReplies(RedisConnection client, string mode)
    {
        switch (mode)
        {
            case "ON": client.Replies.TurnOn(); break;
            case "OFF": client.Replies.TurnOff(); break;
            case "SKIP": client.Replies.Skip(); break;
            default: throw RedisCommandException.Syntax;
        }

        return Ok;
    }

    /// <summary>For a feature that a node does not have, and that therefore is off.</summary>
    private static RedisReply KeepOff(Arguments args, string feature, string remedy) => args.NextWord() switch
    {
        "OFF" => Ok,
        "ON" => throw new RedisCommandException($"ERR CLIENT is refused with {feature} ON. {remedy}"),
        _ => throw RedisCommandException.Syntax,
    };
}
