using System.Collections.Frozen;
using System.Globalization;
using System.Text;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>The commands with which clients set up a connection and learn about the server.</summary>
internal static class ConnectionCommands
{
    // Clients choose commands by this version.
    public const string RedisVersion = "7.0.0";

    public static RedisCommand[] All =>
    [
        RedisCommand.Local("AUTH", -2, Auth, ClientState.Anonymous, "The password is an access token. The user name is ignored."),
        RedisCommand.Local("HELLO", -1, Hello, ClientState.Anonymous),
        RedisCommand.Local("QUIT", -1, Quit, ClientState.Anonymous | ClientState.Subscribed | ClientState.InTransaction),
        RedisCommand.Local("RESET", 1, (client, _) => Reset(client),
            ClientState.Anonymous | ClientState.Subscribed | ClientState.InTransaction),

        // Clients choose a node by PING and ECHO, so a starting node refuses both.
        RedisCommand.Local("PING", -1, Ping) with { Plan = args => CommandPlan.Of(Pong(args)), AlsoRuns = ClientState.Subscribed },
        new("ECHO", 2) { Plan = args => CommandPlan.Of(Of(args.Next())) },
        RedisCommand.Local("SELECT", 2, Select),
        RedisCommand.Local("TIME", 1, (client, _) => Time(client.Server.Clock.GetUtcNow())) with { FollowsKeys = true },
        ClientCommand.Command,
        ConfigCommand.Command,
        RedisCommand.Local(
            "COMMAND", -1, Command,
            difference: "Supports only `COUNT`, `INFO` without flags, and `LIST` without `ACLCAT`. `DOCS` returns an empty reply.")
            with { FollowsKeys = true },
        InfoCommand.Command,
        RedisCommand.Local("ROLE", 1, (_, _) => Many([Of("master"), Of(0), Many([])]), difference: "Every node is a master.")
            with { FollowsKeys = true },
        RedisCommand.Local("WAIT", 3, Wait,
            difference:
                "Does not wait. "
                + "Of the connection's writes since its last `WAIT`, it takes the one that was acknowledged with the fewest copies, and "
                + "returns that number minus one.")
            with { FollowsKeys = true },
    ];

    public static RedisCommandException Unknown(Arguments args, string subcommand) =>
        new($"ERR unknown subcommand '{subcommand}'. {args.Name.ToUpperInvariant()}: {RedisCommand.Find(args).Difference}");

    private static RedisReply Auth(RedisConnection client, Arguments args) => args.Left > 2 ? throw RedisCommandException.Syntax : SignIn(client, args.Rest()[^1]);

    private static RedisReply SignIn(RedisConnection client, ReadOnlyMemory<byte> password)
    {
        var tokens = client.Server.Tokens;
        if (!tokens.AreRequired) return Ok;
        var token = Encoding.UTF8.GetString(password.Span);
        if (tokens.Find(token) is not { } caller)
        {
            if (!tokens.AreKnown) throw new RedisCommandException("LOADING This node is starting and does not know the access tokens yet.");
            client.Server.Audit.Refused(client.Address, null, "Redis", "AUTH", "token-refused");
            throw new RedisCommandException("WRONGPASS The access token is wrong, expired or revoked. To create a new one: gossip token create");
        }

        // Otherwise the subscriptions would outlast the token that allowed them.
        if (client.Subscriber.Count > 0) client.Require(Core.Cluster.Metadata.Access.Read, ChannelCommands.Bucket, caller);
        client.Caller = caller;
        client.Token = token;
        return Ok;
    }

    private static RedisReply Hello(RedisConnection client, Arguments args)
    {
        var version = args.Left == 0 ? (client.Output.IsResp3 ? 3 : 2) : RedisText.IntegerOf(args.Next().Span)
            ?? throw new RedisCommandException("ERR Protocol version is not an integer or out of range");
        if (version is not (2 or 3)) throw new RedisCommandException("NOPROTO unsupported protocol version");
        while (args.Left > 0)
        {
            if (args.Left > 2 && args.Take("AUTH")) SignIn(client, args.Next(2)[1]);
            else if (args.Left > 1 && args.Take("SETNAME")) ClientCommand.SetName(client, args.Next());
            else throw new RedisCommandException($"ERR Syntax error in HELLO option '{Arguments.TextOf(args.Next())}'");
        }

        if (client.Caller is null) throw new RedisCommandException("NOAUTH Authentication required. Send HELLO 3 AUTH default TOKEN.");
        client.Output.IsResp3 = version == 3;
        return Many(
            [Of("server"), Of("redis"), Of("version"), Of(RedisVersion), Of("proto"), Of(version), Of("id"), Of(client.Id), Of("mode"), Of("standalone"), Of("role"), Of("master"), Of("modules"), Many([])],
            ReplyShape.Map);
    }

    private static RedisReply Quit(RedisConnection client, Arguments args)
    {
        client.HasQuit = true;
        return Ok;
    }

    private static Status Reset(RedisConnection client)
    {
        (client.Transaction, client.Watched) = (null, null);
        client.Server.Channels.Forget(client.Subscriber);
        TrackingCommands.TurnOff(client);
        client.Select(0);
        client.Name = null;
        client.Output.IsResp3 = false;
        client.Replies.TurnOn();
        if (client.Server.Tokens.AreRequired && client.Caller is not null)
        {
            client.AnonymousSince = client.Server.Clock.GetTimestamp();
            client.Caller = null;
            client.Token = null;
        }

        return new Status("RESET");
    }

    private static RedisReply Ping(RedisConnection client, Arguments args) => client.OnlyListens && args.Left <= 1 ? Many([Of("pong"), Of(args.Rest().FirstOrDefault())]) : Pong(args);

    private static RedisReply Pong(Arguments args) => args.Left > 1 ? throw RedisCommandException.Arity(args.Name) : args.Left == 1 ? Of(args.Next()) : new Status("PONG");

    private static RedisReply Select(RedisConnection client, Arguments args)
    {
        client.Select(GossipCluster.Redis.Atomic.DatabaseNumbers.Read(args, client.DatabaseCount));
        return Ok;
    }

    private static RedisReply Time(DateTimeOffset now) => Many([Of(Text(now.ToUnixTimeSeconds())), Of(Text(now.Ticks % TimeSpan.TicksPerSecond / TimeSpan.TicksPerMicrosecond))]);

    private static RedisReply Wait(RedisConnection client, Arguments args)
    {
        _ = args.NextInteger();
        var timeout = RedisText.IntegerOf(args.Next().Span)
            ?? throw new RedisCommandException("ERR timeout is not an integer or out of range");
        if (timeout < 0) throw new RedisCommandException("ERR timeout is negative");

        var others = Math.Max(0, client.Batch.FewestCopies - 1 ?? 0);
        client.Batch.FewestCopies = null;
        return Of(others);
    }

    private static RedisReply Command(RedisConnection client, Arguments args) => Command(RedisCommand.AllOf(client.IsAtomic), args);

    private static RedisReply Command(FrozenDictionary<string, RedisCommand> all, Arguments args) => SubcommandOf(args) switch
    {
        "COUNT" => Of(all.Count),
        "LIST" => Many(all.Keys.Where(ReadFilter(args)).Select(name => Of(name.ToLowerInvariant()))),
        "DOCS" => Many([], ReplyShape.Map),
        "INFO" when args.Left == 0 => Many(all.Values.Select(Describe)),
        "INFO" => Describe(all, args.Rest()),
        var other => throw Unknown(args, other),
    };

    private static RedisReply Describe(FrozenDictionary<string, RedisCommand> all, ReadOnlyMemory<byte>[] names)
    {
        RedisLimits.Check(names.Length, RedisLimits.DescriptionsMax, "names of commands");
        var commands = names.Select(name => all.GetValueOrDefault(Encoding.ASCII.GetString(name.Span)));
        return Many(commands.Select(command => command is null ? Nil : Describe(command)));
    }

    private static RedisReply Describe(RedisCommand command) =>
        Many([Of(command.Name.ToLowerInvariant()), Of(command.Arity), Many([]), Of(command.Keys.First), Of(command.Keys.Last), Of(command.Keys.Step), Many([]), Many([]), Many([]), Many([])]);

    /// <summary>Reads which names COMMAND LIST returns. No command comes from a module.</summary>
    private static Func<string, bool> ReadFilter(Arguments args)
    {
        if (args.Left == 0) return _ => true;
        if (args.Left != 3 || !args.Take("FILTERBY")) throw RedisCommandException.Syntax;

        var kind = args.NextWord();
        var pattern = new Glob(RedisText.WordOf(args.NextWord()));
        return kind switch
        {
            "PATTERN" => name => pattern.Matches(RedisText.WordOf(name).Span),
            "MODULE" => _ => false,
            "ACLCAT" => throw new RedisCommandException("ERR COMMAND is refused with ACLCAT. Tokens have no categories of commands."),
            _ => throw RedisCommandException.Syntax,
        };
    }

    private static string SubcommandOf(Arguments args) => args.Left == 0 ? "INFO" : args.NextWord();

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
