using System.Text;
using GossipCluster.Core.Data.Redis;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>CLIENT: the settings of a connection. <see cref="OtherClients"/> has the subcommands about other connections.</summary>
internal static class ClientCommand
{
    private const string Difference =
        "`PAUSE`, `TRACKING ON` and `NO-EVICT ON` are not supported. "
        + "`LIST`, `KILL` and `UNBLOCK` cover only the clients of the node that answers. "
        + "`KILL` and `UNBLOCK` need the permission `admin`.";

    private const string NoCaching =
        "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled";

    private static readonly string[] Help =
    [
        "CLIENT <subcommand> [<argument> ...]. The subcommands are:",
        "ID, INFO, GETNAME: describe this connection.",
        "SETNAME <name>, SETINFO LIB-NAME|LIB-VER <text>: label this connection.",
        "REPLY ON|OFF|SKIP: choose which commands get a reply.",
        "LIST [TYPE <type> | ID <id> ...]: describe the connections of this node.",
        "KILL [ID <id>] [TYPE <type>] [ADDR <ip:port>] [LADDR <ip:port>] [SKIPME yes|no]: close connections of this node.",
        "UNBLOCK <id> [TIMEOUT|ERROR]: end the wait of a blocking command.",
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

        // Nothing is ever paused or tracked.
        "UNPAUSE" => Ok,
        "GETREDIR" => Of(-1),
        "CACHING" => throw new RedisCommandException(NoCaching),
        "TRACKING" => KeepOff(args, "TRACKING", "Turn the cache of the client library off, or use the change feed."),
        "TRACKINGINFO" =>
            Many([Of("flags"), Many([Of("off")], ReplyShape.Set), Of("redirect"), Of(-1), Of("prefixes"), Many([])], ReplyShape.Map),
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
