using System.Diagnostics;
using System.Threading.Channels;
using Akka.Actor;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Shards;

/// <summary>An input for a shard that has no reply.</summary>
internal sealed record ShardCommand(Action<Shard> Run) : INoSerializationVerificationNeeded;

/// <summary>An input for a shard that promises its sender a reply. If the shard stops first, the node abandons the request.</summary>
internal interface IPendingRequest : INoSerializationVerificationNeeded
{
    bool IsAnswered { get; }

    void Start(Shard shard, Outbox outbox);

    /// <summary>Ends the request without a reply from the shard.</summary>
    void Abandon();
}

/// <summary>A request with one reply, which is <paramref name="abandoned"/> if the shard stops first.</summary>
internal abstract class PendingRequest<T>(T abandoned)
    : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously), IPendingRequest, IReply<T>
{
    public bool IsAnswered => Task.IsCompleted;

    public abstract void Start(Shard shard, Outbox outbox);

    public void Send(T reply)
    {
        if (TrySetResult(reply)) Answered(reply);
    }

    public void Abandon() => Send(abandoned);

    /// <summary>Called once, after the reply.</summary>
    protected virtual void Answered(T reply)
    {
    }
}

/// <summary>A request of an operator to a part of the shard. The reply is the default value if the shard stops first.</summary>
internal sealed class ShardRequest<T>(Action<ShardParts, IReply<T?>> start) : PendingRequest<T?>(default)
{
    public override void Start(Shard shard, Outbox outbox) => start(shard.Parts, this);
}

/// <summary>A client's read.</summary>
internal sealed class PendingRead(ReadCommand command, ReplicaAddress address) : PendingRequest<ReadReply>(Interrupted)
{
    private static readonly ReadReply Interrupted =
        new ReadReply.Unavailable("A part of the node is restarting. Try again.", TimeSpan.FromSeconds(1));

    private readonly long _since = Stopwatch.GetTimestamp();
    private readonly ActivityContext _trace = Spans.Here;

    public override void Start(Shard shard, Outbox outbox)
    {
        var request = new ProfiledRequest(command.Key, Operation: null, command.Source);
        var reply = TimedReply<ReadReply>.Begin(this, outbox.Recorder, request, _since);
        shard.Read(reply, command, address, _trace == default ? null : ReadTrace.Begin(_trace));
    }

    protected override void Answered(ReadReply reply) => StoreMetrics.Ended(reply, Stopwatch.GetElapsedTime(_since));
}

/// <summary>A client's listing of keys or buckets. A null among the parts means that no primary of a partition answered.</summary>
internal sealed class PendingListing(int n, string type, string? bucket, int? partition, ChannelWriter<IReadOnlyList<string>?> parts)
    : IPendingRequest, IListReply
{
    public bool IsAnswered { get; private set; }

    public ListingScope? Scope { get; init; }

    public void Start(Shard shard, Outbox outbox) => shard.Parts.Listing.Begin(this, n, type, bucket, partition, Scope);

    public void Add(IReadOnlyList<string>? names) => parts.TryWrite(names);

    public void End()
    {
        IsAnswered = true;
        parts.TryComplete();
    }

    public void Abandon()
    {
        Add(null);
        End();
    }
}
