using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Redis;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Publish and subscribe.</summary>
internal static class ChannelCommands
{
    /// <summary>Channels belong to no database. Their permissions are those for this bucket.</summary>
    public const string Bucket = "channels";

    public static RedisCommand[] All =>
    [
        RedisCommand.Local("SUBSCRIBE", -2, (client, args) => Subscribe(client, args, isPattern: false), ClientState.Subscribed),
        RedisCommand.Local("PSUBSCRIBE", -2, (client, args) => Subscribe(client, args, isPattern: true), ClientState.Subscribed),
        RedisCommand.Local("UNSUBSCRIBE", -1, (client, args) => Unsubscribe(client, args, isPattern: false), ClientState.Subscribed),
        RedisCommand.Local("PUNSUBSCRIBE", -1, (client, args) => Unsubscribe(client, args, isPattern: true), ClientState.Subscribed),
        RedisCommand.Local(
            "PUBSUB", -2, Inspect,
            difference: "Supports only `CHANNELS`, `NUMSUB` and `NUMPAT`. They cover only the clients of the node that answers.")
            with { FollowsKeys = true },
        new("PUBLISH", 3, "Subscribers on all reachable nodes get the message, but the reply counts only those on the node that answers.")
            { Run = PublishAsync, FollowsKeys = true, Admit = client => client.Require(Access.Write, Bucket) },
    ];

    private static Topic TopicOf(ReadOnlyMemory<byte> name, bool isPattern)
    {
        RedisLimits.Check(name.Length, RedisLimits.NameBytesMax, "bytes in a name");
        if (isPattern) _ = new Glob(name);
        return new Topic(Encoding.Latin1.GetString(name.Span), isPattern);
    }

    private static RedisReply? Subscribe(RedisConnection client, Arguments args, bool isPattern)
    {
        client.Require(Access.Read, Bucket);
        if (client.Server.Memory.IsShort) throw client.Server.Memory.Refusal();
        client.Server.Channels.Subscribe(client.Subscriber, [.. args.Rest().Select(name => TopicOf(name, isPattern))]);
        return null;
    }

    private static RedisReply? Unsubscribe(RedisConnection client, Arguments args, bool isPattern)
    {
        Topic[] topics = [.. args.Left > 0 ? args.Rest().Select(name => TopicOf(name, isPattern)) : client.Subscriber.Topics.Where(topic => topic.IsPattern == isPattern)];
        foreach (var topic in topics) client.Server.Channels.Unsubscribe(client.Subscriber, topic);
        if (topics.Length == 0) client.Subscriber.Confirm("unsubscribe", isPattern, Nil);
        return null;
    }

    private static async ValueTask<RedisReply?> PublishAsync(RedisConnection client, Arguments args)
    {
        var (channel, message) = (args.Next(), args.Next());
        RedisLimits.Check(channel.Length, RedisLimits.NameBytesMax, "bytes in a name");
        RedisLimits.Check(message.Length, RedisLimits.MessageBytesMax, "bytes in a message");

        // A channel can have thousands of subscribers, which is too much for an event loop.
        await Task.Yield();
        return Of(await client.Server.Channels.PublishAsync(channel, message));
    }

    private static RedisReply Inspect(RedisConnection client, Arguments args)
    {
        client.Require(Access.Read, Bucket);
        var counts = client.Server.Channels.Counts();
        var (subcommand, names) = (args.NextWord(), args.Rest());
        return subcommand switch
        {
            "CHANNELS" => Many(counts.Keys.Where(topic => !topic.IsPattern && (names is not [var pattern] || new Glob(pattern).Matches(topic.Bytes.Span))).Select(topic => Of(topic.Bytes))),
            "NUMSUB" => Many(names.SelectMany(name => new[] { Of(name), Of(counts.GetValueOrDefault(TopicOf(name, isPattern: false))) })),
            "NUMPAT" => Of(counts.Keys.Count(topic => topic.IsPattern)),
            _ => throw ConnectionCommands.Unknown(args, subcommand),
        };
    }
}
