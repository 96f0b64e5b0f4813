using GossipCluster.Actors.Links;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Delivers published messages to the subscribers of this node, and to all other nodes. Thread-safe.</summary>
/// <remarks>Every message goes to every node, so a new subscription works at once.</remarks>
internal sealed class Channels(RedisMemory memory)
{
    private static readonly Form<(ReadOnlyMemory<byte> Channel, ReadOnlyMemory<byte> Message)> Form =
        Forms.Fields(Forms.Bytes(RedisLimits.NameBytesMax), Forms.Bytes(RedisLimits.MessageBytesMax), (channel, message) => (channel, message), both => both);

    // Confirmations and messages are added to a connection's output under this lock, so no message follows the end of its subscription.
    private readonly Lock _gate = new();
    private readonly Dictionary<Topic, HashSet<Subscriber>> _subscribers = [];
    private readonly Dictionary<Topic, Glob> _patterns = [];
    private volatile PacedBroadcasts? _broadcasts;
    private int _shardedCount;
    private long _subscriptionBytes;

    /// <summary>Call it for each new ActorSystem of the node.</summary>
    public void Attach(Broadcasts broadcasts)
    {
        broadcasts.Listen(BroadcastTopic.Channels, bytes => Receive(TopicKind.Channel, bytes));
        broadcasts.Listen(BroadcastTopic.ShardedChannels, bytes => Receive(TopicKind.Sharded, bytes));
        _broadcasts = new PacedBroadcasts(broadcasts);
    }

    public void Subscribe(Subscriber subscriber, Topic[] topics)
    {
        lock (_gate)
        {
            RedisLimits.Check(subscriber.Count + topics.Length, RedisLimits.ChannelsMax, "subscriptions");
            RedisLimits.Check(_patterns.Count + topics.Count(topic => topic.IsPattern && !_patterns.ContainsKey(topic)), RedisLimits.PatternsMax, "patterns on this node");
            RequireRoomFor(topics.Where(topic => !subscriber.Topics.Contains(topic)).Sum(topic => topic.HeapBytes));
            foreach (var topic in topics)
            {
                var isFirst = _subscribers.TryAdd(topic, []);
                if (isFirst && topic.IsPattern) _patterns.Add(topic, new Glob(topic.Bytes));
                if (isFirst && topic.Kind == TopicKind.Sharded) _shardedCount++;
                _subscribers[topic].Add(subscriber);
                if (subscriber.Add(topic)) _subscriptionBytes += topic.HeapBytes;
                subscriber.Confirm("subscribe", topic.Kind, RedisReply.Of(topic.Bytes));
            }
        }
    }

    public void Unsubscribe(Subscriber subscriber, Topic topic)
    {
        Remove(subscriber, topic);
        subscriber.Confirm("unsubscribe", topic.Kind, RedisReply.Of(topic.Bytes));
    }

    public void Forget(Subscriber subscriber)
    {
        foreach (var topic in subscriber.Topics.ToArray()) Remove(subscriber, topic);
    }

    /// <summary>The topics of a kind that have a subscriber which passes a test.</summary>
    public Topic[] TopicsOf(TopicKind kind, Func<Topic, Subscriber, bool> counts)
    {
        lock (_gate) return [.. _subscribers.Keys.Where(topic => topic.Kind == kind && _subscribers[topic].Any(one => counts(topic, one)))];
    }

    public int SubscribersOf(Topic topic)
    {
        lock (_gate) return _subscribers.GetValueOrDefault(topic)?.Count ?? 0;
    }

    /// <summary>The number of topics of a kind that have subscribers on this node.</summary>
    public int CountOf(TopicKind kind)
    {
        lock (_gate)
        {
            return kind switch
            {
                TopicKind.Pattern => _patterns.Count,
                TopicKind.Sharded => _shardedCount,
                _ => _subscribers.Count - _patterns.Count - _shardedCount,
            };
        }
    }

    /// <summary>Returns the number of subscribers on this node.</summary>
    public async ValueTask<int> PublishAsync(Publication message)
    {
        if (_broadcasts is not { } broadcasts) return Deliver(message);

        var writer = new WireWriter();
        Form.Write(writer, (message.Channel, message.Text));
        await broadcasts.SendAsync(Topic.BroadcastOf(message.Kind), writer.Written);
        return Deliver(message);
    }

    /// <summary>Adds a message for its subscribers on this node, or only for the clients that pass a test.</summary>
    public void AddTo(Delivery delivery, Publication message, Func<RedisConnection, bool>? isFor = null)
    {
        lock (_gate)
        {
            Add(Topic.Of(message.Channel, message.Kind));
            if (message.Kind == TopicKind.Sharded) return;

            foreach (var (topic, pattern) in _patterns)
            {
                if (pattern.Matches(message.Channel.Span)) Add(topic);
            }
        }

        void Add(Topic topic)
        {
            if (!_subscribers.TryGetValue(topic, out var subscribers)) return;

            var push = message.PushFor(topic);
            foreach (var subscriber in subscribers)
            {
                if (isFor?.Invoke(subscriber.Client) != false) delivery.Add(subscriber.Output, push);
            }
        }
    }

    /// <summary>Subscriptions may take as much memory as large replies.</summary>
    private void RequireRoomFor(long bytes)
    {
        if (_subscriptionBytes + bytes <= memory.Replies.BytesMax) return;

        RedisLimits.Count("memory");
        throw new RedisCommandException("OOM The subscriptions of this node take an eighth of its memory. Unsubscribe, or add memory.");
    }

    private void Receive(TopicKind kind, ReadOnlyMemory<byte> bytes)
    {
        if (Form.TryRead(bytes.Span, out var published, out _)) Deliver(new Publication(kind, published.Channel, published.Message));
    }

    private void Remove(Subscriber subscriber, Topic topic)
    {
        lock (_gate)
        {
            if (!subscriber.Remove(topic)) return;
            _subscriptionBytes -= topic.HeapBytes;
            _subscribers[topic].Remove(subscriber);
            if (_subscribers[topic].Count > 0) return;
            _subscribers.Remove(topic);
            _patterns.Remove(topic);
            if (topic.Kind == TopicKind.Sharded) _shardedCount--;
        }
    }

    private int Deliver(Publication message)
    {
        using var shared = message.Text.Length >= ReplyBytes.PieceBytes ? memory.Clients.Share(message.Text.Length) : null;
        var delivery = new Delivery(memory) { Shared = shared };
        AddTo(delivery, message);
        delivery.End();
        return delivery.Count;
    }
}
