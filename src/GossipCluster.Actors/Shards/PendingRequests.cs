using System.Collections.Immutable;
using System.Diagnostics;
using System.Threading.Channels;
using Akka.Actor;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;

namespace GossipCluster.Actors.Shards;

/// <summary>A message to a shard that promises its sender a reply. If the shard stops before it reads the message, the node abandons the request.</summary>
internal interface IPendingRequest : INoSerializationVerificationNeeded
{
    /// <summary>Passes the shard's reply on.</summary>
    void Complete(object? reply);

    /// <summary>Ends the request without a reply from the shard.</summary>
    void Abandon();
}

/// <summary>A request with one reply.</summary>
/// <param name="abandoned">The reply if the shard stops first.</param>
internal abstract class PendingRequest<T>(T abandoned) : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously), IPendingRequest
{
    public void Complete(object? reply)
    {
        if (TrySetResult((T)reply!)) Completed((T)reply!);
    }

    public void Abandon()
    {
        if (TrySetResult(abandoned)) Completed(abandoned);
    }

    /// <summary>Called once, after the reply.</summary>
    protected virtual void Completed(T reply)
    {
    }
}

/// <summary>A client's write.</summary>
internal sealed class PendingWrite(WriteCommand command, ReplicaAddress address) : PendingRequest<WriteReply>(Interrupted)
{
    // Not "unavailable", which promises that nothing was written.
    private static readonly WriteReply Interrupted = new WriteReply.Unsatisfied("A part of the node is restarting. The write may have been applied. Try again.");

    private readonly long _since = Stopwatch.GetTimestamp();

    public WriteCommand Command { get; } = command;

    public ReplicaAddress Address { get; } = address;

    /// <summary>The client's trace; default if there is none.</summary>
    public ActivityContext Trace { get; } = Spans.Here;

    protected override void Completed(WriteReply reply) => StoreMetrics.Ended(reply, Stopwatch.GetElapsedTime(_since), Command.Operation is Operation.RunCommands { OnlyReads: true });
}

/// <summary>A client's read.</summary>
internal sealed class PendingRead(ReadCommand command, ReplicaAddress address) : PendingRequest<ReadReply>(Interrupted)
{
    private static readonly ReadReply Interrupted = new ReadReply.Unavailable("A part of the node is restarting. Try again.", TimeSpan.FromSeconds(1));

    private readonly long _since = Stopwatch.GetTimestamp();

    public ReadCommand Command { get; } = command;

    public ReplicaAddress Address { get; } = address;

    /// <inheritdoc cref="PendingWrite.Trace"/>
    public ActivityContext Trace { get; } = Spans.Here;

    protected override void Completed(ReadReply reply) => StoreMetrics.Ended(reply, Stopwatch.GetElapsedTime(_since));
}

/// <summary>A client's listing of keys or buckets. A null among the parts means that no primary of a partition answered.</summary>
internal sealed record PendingListing(int N, string Type, string? Bucket, ChannelWriter<IReadOnlyList<string>?> Parts, int? Partition = null) : IPendingRequest
{
    public void Complete(object? reply) => Parts.TryComplete();

    public void Abandon()
    {
        Parts.TryWrite(null);
        Parts.TryComplete();
    }
}

/// <summary>A client waits until all primaries have what its token covers. The reply is null if too many clients are waiting.</summary>
internal sealed class PendingConvergence(ReplicaAddress address, DotSet clock, TimeSpan wait) : PendingRequest<ConvergenceReply?>(null)
{
    public ReplicaAddress Address { get; } = address;

    public DotSet Clock { get; } = clock;

    public TimeSpan Wait { get; } = wait;
}

/// <summary>An operator waits until hints have been delivered. The reply is the number of replicas that still hold hints.</summary>
internal sealed class PendingHints(TimeSpan wait) : PendingRequest<int?>(null)
{
    public TimeSpan Wait { get; } = wait;
}

/// <summary>The first part of a replica for a backup. The reply is null if another node must be asked.</summary>
/// <param name="address">The replica.</param>
/// <param name="known">The hash tree's leaves of an earlier backup; empty for none.</param>
internal sealed class PendingExport(ReplicaAddress address, ImmutableArray<UInt128> known) : PendingRequest<ExportPart?>(null)
{
    public ReplicaAddress Address { get; } = address;

    public ImmutableArray<UInt128> Known { get; } = known;
}

/// <summary>The next part of an export. The reply is null if it has ended.</summary>
internal sealed class PendingExportPart(ExportPart before) : PendingRequest<ExportPart?>(null)
{
    public ExportPart Before { get; } = before;
}

/// <summary>The divergence of the shard's replicas.</summary>
internal sealed class PendingEntropy() : PendingRequest<ShardEntropy?>(null);

/// <summary>A key as this node has it.</summary>
internal sealed class PendingCopy(ReplicaAddress address, Key key) : PendingRequest<(DataValue? Value, DotSet Clock)?>(null)
{
    public ReplicaAddress Address { get; } = address;

    public Key Key { get; } = key;
}

/// <summary>An invariant check of the shard's replicas. The reply is null if too many checks are waiting.</summary>
internal sealed class PendingInvariantCheck(TimeSpan wait) : PendingRequest<IReadOnlyList<ReplicaInvariants>?>(null)
{
    public TimeSpan Wait { get; } = wait;
}

/// <summary>The status of the shard's audits.</summary>
/// <param name="starts">Whether to start audits first.</param>
/// <param name="waits">Whether to wait until all requested audits have ended.</param>
internal sealed class PendingAudit(bool starts, bool waits) : PendingRequest<ImmutableArray<AuditStatus>>([])
{
    public bool Starts { get; } = starts;

    public bool Waits { get; } = waits;
}

/// <summary>
/// For tests: damages a key of a replica. If no kind is given, it saves the key's state, to resurrect it later. The reply is false if
/// there was nothing to damage.
/// </summary>
internal sealed class PendingDamage(ReplicaAddress address, Key key, DamageKind? kind, bool isOnDisk) : PendingRequest<bool>(false)
{
    public ReplicaAddress Address { get; } = address;

    public Key Key { get; } = key;

    public DamageKind? Kind { get; } = kind;

    public bool IsOnDisk { get; } = isOnDisk;
}
