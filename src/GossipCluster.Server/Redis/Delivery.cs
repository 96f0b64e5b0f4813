using GossipCluster.Node.Http.Data;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Messages on their way to the subscribers of this node. Each connection sends all of its messages together.</summary>
internal sealed class Delivery(RedisMemory memory)
{
    private readonly HashSet<ReplyBuffer> _reached = [];
    private readonly HashSet<ReplyBuffer> _slow = [];

    /// <summary>How many subscriptions have got a message.</summary>
    public int Count { get; private set; }

    /// <summary>Counts the text of a large message, which is not copied.</summary>
    public ClientBuffers.SharedMessage? Shared { get; init; }

    public void Add(ReplyBuffer output, RedisReply push)
    {
        if (output.IsClosed) return;
        if (output.Bytes > RedisLimits.OutputBytesMax)
        {
            _slow.Add(output);
            return;
        }

        output.AddMessage(push, Shared);
        _reached.Add(output);
        Count++;
    }

    /// <summary>Sends the messages, and disconnects the subscribers that are too slow.</summary>
    public void End()
    {
        foreach (var output in _reached) output.Flush();
        foreach (var output in _slow)
        {
            RedisLimits.Count(RedisLimits.SlowSubscriber);
            output.Abort();
        }

        memory.LimitMessages();
    }
}
