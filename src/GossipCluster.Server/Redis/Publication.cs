using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>A message on a plain or sharded channel.</summary>
internal readonly record struct Publication(TopicKind Kind, ReadOnlyMemory<byte> Channel, ReadOnlyMemory<byte> Text)
{
    /// <summary>Reads a message from the reply of a script, where a sharded channel is an array with its name.</summary>
    public static Publication OfScript(RedisReply channel, RedisReply text) => channel is Aggregate sharded
        ? new Publication(TopicKind.Sharded, WordOf(sharded.Items[0]), WordOf(text))
        : new Publication(TopicKind.Channel, WordOf(channel), WordOf(text));

    /// <summary>The message as the subscribers of a topic get it.</summary>
    public RedisReply PushFor(Topic topic)
    {
        var kind = Of(Topic.PrefixOf(topic.Kind) + "message");
        return Many(topic.IsPattern ? [kind, Of(topic.Bytes), Of(Channel), Of(Text)] : [kind, Of(Channel), Of(Text)], ReplyShape.Push);
    }
}
