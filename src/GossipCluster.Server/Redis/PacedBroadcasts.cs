using GossipCluster.Actors.Links;

namespace GossipCluster.Node.Redis;

/// <summary>Makes senders wait for the other nodes from time to time, because mailboxes have no limit. Thread-safe.</summary>
internal sealed class PacedBroadcasts(Broadcasts broadcasts)
{
    // Each message counts with 1 KiB more.
    private const int UnconfirmedBytesMax = 1 << 20;
    private const int MessageOverhead = 1024;

    // Short, so that a slow node does not stop the channels of the others.
    private static readonly TimeSpan PeerPatience = TimeSpan.FromMilliseconds(250);

    private long _unconfirmed;

    public Task SendAsync(BroadcastTopic topic, ReadOnlySpan<byte> body)
    {
        broadcasts.Send(topic, body);
        return Interlocked.Add(ref _unconfirmed, body.Length + MessageOverhead) > UnconfirmedBytesMax ? WaitAsync() : Task.CompletedTask;
    }

    private async Task WaitAsync()
    {
        await broadcasts.WaitForPeersAsync(PeerPatience);
        Volatile.Write(ref _unconfirmed, 0);
    }
}
