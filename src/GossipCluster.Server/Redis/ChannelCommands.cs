using System.Globalization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Redis.Notifications;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Publish and subscribe.</summary>
internal static class ChannelCommands
{
    /// <summary>Channels belong to no database. Their permissions are those for this bucket.</summary>
    public const string Bucket = "channels";

    public static RedisCommand[] All =>
    [
        .. Subscribing("SUBSCRIBE", "UNSUBSCRIBE", TopicKind.Channel),
        .. Subscribing("PSUBSCRIBE", "PUNSUBSCRIBE", TopicKind.Pattern),
        .. Subscribing("SSUBSCRIBE", "SUNSUBSCRIBE", TopicKind.Sharded),
        Publishing("PUBLISH", TopicKind.Channel),
        Publishing("SPUBLISH", TopicKind.Sharded),
        new("PUBSUB", -2, "`NUMSUB` and `SHARDNUMSUB` count on all reachable nodes, the others only on the node that answers. No `HELP`.")
        {
            Run = InspectAsync,
            AlsoRuns = ClientState.Loading,
            FollowsKeys = true,
        },
    ];

    private static RedisCommand[] Subscribing(string begin, string end, TopicKind kind) =>
    [
        RedisCommand.Local(begin, -2, (client, args) => Subscribe(client, args, kind), ClientState.Subscribed),
        RedisCommand.Local(end, -1, (client, args) => Unsubscribe(client, args, kind), ClientState.Subscribed),
    ];

    private static RedisCommand Publishing(string name, TopicKind kind) =>
        new(name, 3, "Subscribers on all reachable nodes get the message, but the reply counts only those on the node that answers.")
        {
            Run = (client, args) => PublishAsync(client, new Publication(kind, args.Next(), args.Next())),
            FollowsKeys = true,
            Admit = client => client.Require(Access.Write, Bucket),
        };

    private static Topic TopicOf(ReadOnlyMemory<byte> name, TopicKind kind)
    {
        RedisLimits.Check(name.Length, RedisLimits.NameBytesMax, "bytes in a name");
        if (kind == TopicKind.Pattern) _ = new Glob(name);
        return Topic.Of(name, kind);
    }

    private static RedisReply? Subscribe(RedisConnection client, Arguments args, TopicKind kind)
    {
        client.Require(Access.Read, Bucket);
        if (client.Server.Memory.IsShort) throw client.Server.Memory.Refusal();
        client.Server.Channels.Subscribe(client.Subscriber, [.. args.Rest().Select(name => TopicOf(name, kind))]);
        return null;
    }

    private static RedisReply? Unsubscribe(RedisConnection client, Arguments args, TopicKind kind)
    {
        Topic[] topics = args.Left > 0
            ? [.. args.Rest().Select(name => TopicOf(name, kind))]
            : [.. client.Subscriber.Topics.Where(topic => topic.Kind == kind)];
        foreach (var topic in topics) client.Server.Channels.Unsubscribe(client.Subscriber, topic);
        if (topics.Length == 0) client.Subscriber.Confirm("unsubscribe", kind, Nil);
        return null;
    }

    private static async ValueTask<RedisReply?> PublishAsync(RedisConnection client, Publication message)
    {
        RedisLimits.Check(message.Channel.Length, RedisLimits.NameBytesMax, "bytes in a name");
        RedisLimits.Check(message.Text.Length, RedisLimits.MessageBytesMax, "bytes in a message");

        // A channel can have thousands of subscribers, which is too much for an event loop.
        await Task.Yield();
        return Of(await client.Server.Channels.PublishAsync(message));
    }

    private static async ValueTask<RedisReply?> InspectAsync(RedisConnection client, Arguments args)
    {
        client.Require(Access.Read, Bucket);
        return args.NextWord() switch
        {
            "CHANNELS" => List(client, args, TopicKind.Channel),
            "SHARDCHANNELS" => List(client, args, TopicKind.Sharded),
            "NUMSUB" => await CountAsync(client, args, TopicKind.Channel),
            "SHARDNUMSUB" => await CountAsync(client, args, TopicKind.Sharded),
            "NUMPAT" => Of(client.Server.Channels.CountOf(TopicKind.Pattern)),
            var other => throw ConnectionCommands.Unknown(args, other),
        };
    }

    private static RedisReply List(RedisConnection client, Arguments args, TopicKind kind)
    {
        if (args.Left > 1) throw RedisCommandException.Subcommand("PUBSUB", args.Words[1]);

        var pattern = args.Left > 0 ? new Glob(args.Next()) : null;
        var topics = client.Server.Channels.TopicsOf(kind, (topic, subscriber) => MaySee(client, topic, subscriber));
        var names = topics.Select(topic => topic.Bytes);
        return Many(names.Where(name => pattern?.Matches(name.Span) != false).Select(name => Of(name)));
    }

    /// <summary>The channel of a key contains its name, so it is shown only to those who may read the key.</summary>
    private static bool MaySee(RedisConnection client, Topic topic, Subscriber subscriber)
    {
        if (Notification.NumberIn(topic.Bytes.Span) is not { } number) return true;

        var database = subscriber.Client.FirstDatabase + number;
        return client.Caller?.May(Access.Read, BucketType.Redis.Name, database.ToString(CultureInfo.InvariantCulture)) == true;
    }

    private static async Task<RedisReply> CountAsync(RedisConnection client, Arguments args, TopicKind kind)
    {
        var names = args.Rest();
        foreach (var name in names) RedisLimits.Check(name.Length, RedisLimits.NameBytesMax, "bytes in a name");
        var counts = await client.Server.SubscriberCounts.CountAsync(names, kind);
        return Many(names.SelectMany((name, i) => new[] { Of(name), Of(counts[i]) }));
    }
}
