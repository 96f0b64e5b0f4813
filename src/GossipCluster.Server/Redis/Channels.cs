using System.Text;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Wire;

namespace GossipCluster.Node.Redis;

/// <summary>A channel or a pattern. The name has one character for each byte.</summary>
internal readonly record struct Topic(string Name, bool IsPattern)
{
    public ReadOnlyMemory<byte> Bytes => Encoding.Latin1.GetBytes(Name);

    /// <summary>The approximate memory of one subscription, with its entries in the tables.</summary>
    public long HeapBytes => (sizeof(char) * Name.Length) + 256;
}

/// <summary>The subscriptions of one connection.</summary>
internal sealed class Subscriber(ReplyBuffer output)
{
    public ReplyBuffer Output => output;

    public HashSet<Topic> Topics { get; } = [];

    public int Count => Topics.Count;

    public void Confirm(string verb, bool isPattern, RedisReply name) => output.Add(RedisReply.Many([RedisReply.Of(isPattern ? "p" + verb : verb), name, RedisReply.Of(Count)], ReplyShape.Push));
}

/// <summary>Delivers published messages to the subscribers of this node, and to all other nodes. Thread-safe.</summary>
/// <remarks>Every message goes to every node, so a new subscription works at once.</remarks>
internal sealed class Channels(RedisMemory memory)
{
    // Beyond this, publishers wait for the other nodes, because mailboxes have no limit. Each message counts with 1 KiB more.
    private const int UnconfirmedBytesMax = 1 << 20;
    private const int MessageOverhead = 1024;

    // Short, so that a slow node does not stop the channels of the others.
    private static readonly TimeSpan PeerPatience = TimeSpan.FromMilliseconds(250);

    private static readonly Form<(ReadOnlyMemory<byte> Channel, ReadOnlyMemory<byte> Message)> Form =
        Forms.Fields(Forms.Bytes(RedisLimits.NameBytesMax), Forms.Bytes(RedisLimits.MessageBytesMax), (channel, message) => (channel, message), both => both);

    // Confirmations and messages are added to a connection's output under this lock, so no message follows the end of its subscription.
    private readonly Lock _gate = new();
    private readonly Dictionary<Topic, HashSet<Subscriber>> _subscribers = [];
    private readonly Dictionary<Topic, Glob> _patterns = [];
    private volatile Broadcasts? _broadcasts;
    private long _unconfirmed;
    private long _subscriptionBytes;

    /// <summary>Call it for each new ActorSystem of the node.</summary>
    public void Attach(Broadcasts broadcasts)
    {
        broadcasts.Listen(BroadcastTopic.Channels, Receive);
        _broadcasts = broadcasts;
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
                if (_subscribers.TryAdd(topic, []) && topic.IsPattern) _patterns.Add(topic, new Glob(topic.Bytes));
                _subscribers[topic].Add(subscriber);
                if (subscriber.Topics.Add(topic)) _subscriptionBytes += topic.HeapBytes;
                subscriber.Confirm("subscribe", topic.IsPattern, RedisReply.Of(topic.Bytes));
            }
        }
    }

    public void Unsubscribe(Subscriber subscriber, Topic topic)
    {
        Remove(subscriber, topic);
        subscriber.Confirm("unsubscribe", topic.IsPattern, RedisReply.Of(topic.Bytes));
    }

    public void Forget(Subscriber subscriber)
    {
        foreach (var topic in subscriber.Topics.ToArray()) Remove(subscriber, topic);
    }

    public Dictionary<Topic, int> Counts()
    {
        lock (_gate) return _subscribers.ToDictionary(entry => entry.Key, entry => entry.Value.Count);
    }

    /// <summary>To how many patterns a client has subscribed. Any thread may ask.</summary>
    public int PatternCountOf(Subscriber subscriber)
    {
        lock (_gate) return _patterns.Keys.Count(pattern => _subscribers[pattern].Contains(subscriber));
    }

    /// <summary>The numbers of channels and of patterns with subscribers on this node.</summary>
    public (int Channels, int Patterns) Totals()
    {
        lock (_gate) return (_subscribers.Count - _patterns.Count, _patterns.Count);
    }

    /// <summary>Returns the number of subscribers on this node.</summary>
    public async ValueTask<int> PublishAsync(ReadOnlyMemory<byte> channel, ReadOnlyMemory<byte> message)
    {
        if (_broadcasts is not { } broadcasts) return Deliver(channel, message);
        var writer = new WireWriter();
        Form.Write(writer, (channel, message));
        broadcasts.Send(BroadcastTopic.Channels, writer.Written);
        if (Interlocked.Add(ref _unconfirmed, writer.Length + MessageOverhead) > UnconfirmedBytesMax)
        {
            await broadcasts.WaitForPeersAsync(PeerPatience);
            Volatile.Write(ref _unconfirmed, 0);
        }

        return Deliver(channel, message);
    }

    /// <summary>Subscriptions may take as much memory as large replies.</summary>
    private void RequireRoomFor(long bytes)
    {
        if (_subscriptionBytes + bytes <= memory.Replies.BytesMax) return;

        RedisLimits.Count("memory");
        throw new RedisCommandException("OOM The subscriptions of this node take an eighth of its memory. Unsubscribe, or add memory.");
    }

    private void Receive(ReadOnlyMemory<byte> bytes)
    {
        if (Form.TryRead(bytes.Span, out var published, out _)) Deliver(published.Channel, published.Message);
    }

    private void Remove(Subscriber subscriber, Topic topic)
    {
        lock (_gate)
        {
            if (!subscriber.Topics.Remove(topic)) return;
            _subscriptionBytes -= topic.HeapBytes;
            _subscribers[topic].Remove(subscriber);
            if (_subscribers[topic].Count > 0) return;
            _subscribers.Remove(topic);
            _patterns.Remove(topic);
        }
    }

    private int Deliver(ReadOnlyMemory<byte> channel, ReadOnlyMemory<byte> message)
    {
        List<ReplyBuffer> reached = [], slow = [];
        using var shared = message.Length >= ReplyBytes.PieceBytes ? memory.Clients.Share(message.Length) : null;
        lock (_gate)
        {
            Add(new Topic(Encoding.Latin1.GetString(channel.Span), IsPattern: false), RedisReply.Of("message"));
            foreach (var (topic, pattern) in _patterns)
            {
                if (pattern.Matches(channel.Span)) Add(topic, RedisReply.Of("pmessage"), RedisReply.Of(topic.Bytes));
            }
        }

        foreach (var output in reached) output.Flush();
        foreach (var output in slow)
        {
            RedisLimits.Count(RedisLimits.SlowSubscriber);
            output.Abort();
        }

        memory.LimitMessages();
        return reached.Count;

        void Add(Topic topic, params ReadOnlySpan<RedisReply> head)
        {
            if (!_subscribers.TryGetValue(topic, out var subscribers)) return;
            var push = RedisReply.Many([.. head, RedisReply.Of(channel), RedisReply.Of(message)], ReplyShape.Push);
            foreach (var output in subscribers.Select(subscriber => subscriber.Output).Where(output => !output.IsClosed))
            {
                var isFull = output.Bytes > RedisLimits.OutputBytesMax;
                if (!isFull) output.AddMessage(push, shared);
                (isFull ? slow : reached).Add(output);
            }
        }
    }
}
