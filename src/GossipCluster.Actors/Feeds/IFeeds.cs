using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Feeds;

namespace GossipCluster.Actors.Feeds;

/// <summary>The change feed.</summary>
public interface IFeeds
{
    /// <summary>Starts a watch. The bucket or key need not exist.</summary>
    FeedReply Watch(FeedRequest request);
}

/// <summary>What to watch.</summary>
/// <param name="Scope">A bucket type, a bucket or a key.</param>
/// <param name="N">The bucket type's n_val.</param>
public sealed record FeedRequest(FeedScope Scope, int N)
{
    /// <summary>Limits the watch to keys of the bucket whose names start with these UTF-8 bytes.</summary>
    /// <value>Default: empty, all keys.</value>
    public ReadOnlyMemory<byte> Prefix { get; init; }

    /// <summary>True if the bucket type is atomic, so that each of its buckets is in one partition.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>Whether to send the current state of all keys before the changes.</summary>
    public bool Snapshot { get; init; }

    /// <summary>
    /// The position of an earlier feed from which to continue; null to start with new changes. If it is set, <see cref="Snapshot"/> has no
    /// effect.
    /// </summary>
    public FeedPosition? From { get; init; }

    /// <summary>True if the watcher will not resume. The node then stops following the scope as soon as nobody watches it.</summary>
    public bool IsBrief { get; init; }

    /// <summary>True if the client's position is of no use here: the watch begins with <see cref="FeedBatch.IsReset"/> and all keys.</summary>
    internal bool IsForeign { get; init; }
}

/// <summary>The result of a request to watch.</summary>
public abstract record FeedReply
{
    private FeedReply()
    {
    }

    /// <summary>The watch has started.</summary>
    public sealed record Opened(IFeedWatch Watch) : FeedReply;

    /// <summary>400: the position belongs to another feed.</summary>
    public sealed record BadPosition(string Sentence) : FeedReply;

    /// <summary>503: this node does not take watchers now.</summary>
    public sealed record Unavailable(string Sentence, TimeSpan RetryAfter) : FeedReply;
}

/// <summary>One watcher. Only one caller may read at a time.</summary>
public interface IFeedWatch : IAsyncDisposable
{
    /// <summary>Returns everything new since the last call as soon as there is something, or an empty batch after the wait.</summary>
    ValueTask<FeedBatch> ReadAsync(TimeSpan wait, CancellationToken cancel);
}

/// <summary>What a watcher receives at once, in the order of the properties.</summary>
public sealed record FeedBatch
{
    /// <summary>
    /// Nobody knows which keys have changed. The watcher must discard what it knows: the keys up to the next position are the complete
    /// current state.
    /// </summary>
    public bool IsReset { get; init; }

    /// <summary>The number of changed keys that were dropped because the watcher was too slow. Their current state is sent later.</summary>
    public int Missed { get; init; }

    /// <summary>The current state of the changed keys.</summary>
    public IReadOnlyList<FeedEvent> Events { get; init; } = [];

    /// <summary>The position from which a later watch can continue after this batch; null if none is due.</summary>
    public FeedPosition? Position { get; init; }

    /// <summary>Why the feed ends; null if it continues.</summary>
    public string? End { get; init; }

    /// <summary>True if the batch holds nothing.</summary>
    public bool IsEmpty => !IsReset && Missed == 0 && Events.Count == 0 && Position is null && End is null;
}

/// <summary>The current state of a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; null if the key was deleted.</param>
/// <param name="Clock">The causal context of the value.</param>
public sealed record FeedEvent(Key Key, DataValue? Value, DotSet Clock)
{
    private volatile byte[]? _form;

    /// <summary>True if the key has expired, and was not deleted.</summary>
    public bool HasExpired { get; init; }

    /// <summary>The encoded event. It is encoded once for all watchers.</summary>
    /// <param name="write">Encodes the event. Must always return the same bytes.</param>
    public byte[] FormOf(Func<FeedEvent, byte[]> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        return _form ??= write(this);
    }
}
