using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Feeds;

/// <summary>The names of the keys that change in a scope, for one reader (see <c>Tracker</c>).</summary>
/// <remarks>
/// A part is acknowledged when the reader asks for the next one. So the windows of the streams limit the inbox. The feed has the dots of
/// each key in place of its value, because values would make each push to a long queue encode that queue. It is never resumed. A new
/// stream, an overflow or a full transfer is a <i>gap</i>, after which the reader must invalidate everything.
/// </remarks>
public sealed class NameFeed : IFeedInbox, IDisposable
{
    private readonly Channel<FeedNotice> _inbox = Channel.CreateUnbounded<FeedNotice>(new() { SingleReader = true });
    private readonly ImmutableArray<IActorRef> _shards;

    internal NameFeed(FeedScope scope, int n, ImmutableArray<int> partitions, ImmutableArray<IActorRef> shards)
    {
        Scope = scope;
        N = n;
        Partitions = partitions;
        _shards = shards;
    }

    /// <inheritdoc/>
    public FeedScope Scope { get; }

    /// <inheritdoc/>
    public int N { get; }

    /// <inheritdoc/>
    public ImmutableArray<int> Partitions { get; }

    /// <inheritdoc/>
    public required TimeSpan Interval { get; init; }

    /// <summary>Returns true once the node has replaced the shards. The reader then needs a new feed.</summary>
    public required Func<bool> HasLostShards { get; init; }

    bool IFeedReader.WantsOnlyNames => true;

    /// <summary>Ends after <see cref="End"/>, or when a shard stops.</summary>
    public async IAsyncEnumerable<FeedNotice> ReadAllAsync()
    {
        await foreach (var notice in _inbox.Reader.ReadAllAsync())
        {
            yield return notice;
            if (notice.Part is not { } part) continue;

            var consumed = new FeedCommand(feeds => feeds.Consumed(part.Call, part.Number));
            _shards[notice.Partition % _shards.Length].Tell(consumed, ActorRefs.NoSender);
        }
    }

    /// <summary>Takes no further notices. Any thread may call it.</summary>
    public void End() => _inbox.Writer.TryComplete();

    /// <summary>Stops the streams.</summary>
    public void Dispose()
    {
        End();
        TellAll(new FeedCommand(feeds => feeds.Close(this)));
        FeedMetrics.Scopes.Add(-1);
    }

    void IFeedInbox.Post(in FeedNotice update) => _inbox.Writer.TryWrite(update);

    void IFeedInbox.End(string sentence) => End();

    internal void Open()
    {
        TellAll(new FeedCommand(feeds => feeds.Open(this)));
        FeedMetrics.Scopes.Add(1);
    }

    private void TellAll(FeedCommand command)
    {
        foreach (var shard in _shards) shard.Tell(command, ActorRefs.NoSender);
    }
}
