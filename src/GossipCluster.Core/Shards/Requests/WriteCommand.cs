using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>One write.</summary>
/// <param name="Key">The key.</param>
/// <param name="Type">The bucket type's data type.</param>
/// <param name="Operation">The operation, already validated.</param>
/// <param name="Quorum">The quorum. Its n is the bucket type's n_val.</param>
public sealed record WriteCommand(Key Key, DataType Type, Operation Operation, WriteQuorum Quorum)
{
    /// <summary>The longest that the client waits.</summary>
    /// <value>Default: 5 s.</value>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The clock of the client's context token; null if the client sent none.</summary>
    public DotSet? Observed { get; init; }

    /// <summary>The id with which the client may repeat the write on any node; null if it has none.</summary>
    public WriteId? Id { get; init; }

    /// <summary>How long the key exists; null if neither the write nor its bucket type says.</summary>
    /// <remarks>All writes to a bucket type must agree whether there is a <see cref="TimeToLive.Default"/>.</remarks>
    public required TimeToLive? TimeToLive { get; init; }

    /// <summary>Whether to return the coordinator's value immediately after the write.</summary>
    public bool ReturnValue { get; init; }

    /// <summary>Whether a majority of the key's primaries must agree first.</summary>
    public Deciding Deciding { get; init; }

    /// <summary>True if a decision is repeated also while no majority can be reached, because its client would not do that.</summary>
    public bool WaitsForMajority { get; init; }

    /// <summary>The client; null for a request of the node itself. It does not travel to other nodes.</summary>
    public IRequestSource? Source { get; init; }

    /// <inheritdoc cref="Operation.BarrierOf"/>
    internal int? Barrier => Operation.BarrierOf(Type, Quorum.N);
}

/// <summary>Whether a request decides. The requests that decide on one key are linearizable and atomic.</summary>
public enum Deciding : byte
{
    /// <summary>A plain request: any node runs it, and concurrent writes merge.</summary>
    Never,

    /// <summary>It decides while a majority is reachable, and is a plain request otherwise.</summary>
    IfPossible,

    /// <summary>Without a majority, it is refused.</summary>
    Always,
}

/// <summary>The result of a write.</summary>
public abstract record WriteReply
{
    private WriteReply()
    {
    }

    /// <summary>The write was acknowledged.</summary>
    /// <param name="Copies">How many nodes are known to hold the write: the header <c>GossipCluster-Copies</c>.</param>
    /// <param name="Clock">What the coordinator had seen after the write, joined with <see cref="WriteCommand.Observed"/>. It becomes the
    /// context token of the answer.</param>
    /// <param name="Value">The value if <see cref="WriteCommand.ReturnValue"/> was set; null if the key does not exist after the
    /// write.</param>
    public sealed record Written(int Copies, DotSet Clock, DataValue? Value) : WriteReply
    {
        /// <summary>There are fewer copies than the quorum asked for, because no more nodes were reachable.</summary>
        public bool IsShort { get; init; }

        /// <summary>A counter or limit had no room for the id of the write. If the write is repeated, it counts again.</summary>
        public bool IsIdDropped { get; init; }

        /// <summary>For a decision with a value: when the key expires; null if it does not.</summary>
        public DateTimeOffset? ExpiresAt { get; init; }

        /// <summary>Null for an operation that returns nothing.</summary>
        public OperationResult? Result { get; init; }
    }

    /// <summary>The operation was refused and changed nothing: 4xx, see <see cref="OperationError.Problem"/>.</summary>
    public sealed record Refused(OperationError Error) : WriteReply;

    /// <summary>503: the quorum was not met. The nodes that answered may have applied the write.</summary>
    /// <param name="Sentence">The reason for the client, without a newline.</param>
    public sealed record Unsatisfied(string Sentence) : WriteReply
    {
        /// <summary>True if this was known before the write began, so that no node has applied it.</summary>
        public bool IsUnapplied { get; init; }

        /// <inheritdoc cref="WriteOutcome.TimedOut.IsCoordinatorLost"/>
        public bool IsCoordinatorLost { get; init; }
    }

    /// <summary>
    /// 503: a queue is full, a disk accepts no writes, or a context cannot be reached. Nothing was applied, and the client can try again
    /// later.
    /// </summary>
    /// <param name="Sentence">The reason for the client, without a newline.</param>
    /// <param name="RetryAfter">When to try again.</param>
    public sealed record Unavailable(string Sentence, TimeSpan RetryAfter) : WriteReply
    {
        /// <summary>True if the memory of the key's nodes is full. Trying again at once does not help.</summary>
        public bool IsMemoryFull { get; init; }

        /// <summary>True if the request was a decision, and has had all its attempts.</summary>
        public bool IsUndecided { get; init; }
    }
}
