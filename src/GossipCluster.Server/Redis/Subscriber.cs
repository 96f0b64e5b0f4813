using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The subscriptions of one connection. Only <see cref="Channels"/> changes them. Any thread may read the counts.</summary>
internal sealed class Subscriber(RedisConnection client)
{
    private readonly HashSet<Topic> _topics = [];
    private readonly int[] _counts = new int[(int)TopicKind.Sharded + 1];

    public RedisConnection Client => client;

    public ReplyBuffer Output => client.Output;

    public IReadOnlySet<Topic> Topics => _topics;

    public int Count => _topics.Count;

    public int CountOf(TopicKind kind) => _counts[(int)kind];

    public bool Add(Topic topic)
    {
        var isNew = _topics.Add(topic);
        if (isNew) _counts[(int)topic.Kind]++;
        return isNew;
    }

    public bool Remove(Topic topic)
    {
        var wasThere = _topics.Remove(topic);
        if (wasThere) _counts[(int)topic.Kind]--;
        return wasThere;
    }

    /// <summary>Redis counts channels and patterns together, and sharded channels apart from them.</summary>
    public void Confirm(string verb, TopicKind kind, RedisReply name)
    {
        var sharded = CountOf(TopicKind.Sharded);
        var count = kind == TopicKind.Sharded ? sharded : Count - sharded;
        Output.Add(RedisReply.Many([RedisReply.Of(Topic.PrefixOf(kind) + verb), name, RedisReply.Of(count)], ReplyShape.Push));
    }
}
