using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>One read.</summary>
/// <param name="Key">The key.</param>
/// <param name="Quorum">The quorum. Its n is the bucket type's n_val.</param>
public sealed record ReadCommand(Key Key, ReadQuorum Quorum)
{
    /// <summary>The longest that the client waits.</summary>
    /// <value>Default: 5 s.</value>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The value must include everything that this clock of a context token covers; null to accept whatever the quorum has.
    /// </summary>
    public DotSet? AtLeast { get; init; }

    /// <summary>If primaries lack part of the value, answer only once they are repaired, and fail if that takes too long.</summary>
    public bool AwaitRepair { get; init; }

    /// <summary>The client; null for a request of the node itself. It does not travel to other nodes.</summary>
    public IRequestSource? Source { get; init; }
}

/// <summary>The result of a read.</summary>
public abstract record ReadReply
{
    private ReadReply()
    {
    }

    /// <summary>The key exists.</summary>
    /// <param name="Value">The joined value of the quorum's replicas.</param>
    /// <param name="Clock">What the read has seen. It becomes the context token of the answer.</param>
    public sealed record Found(DataValue Value, DotSet Clock) : ReadReply
    {
        /// <summary>When the key expires; null if it does not.</summary>
        public DateTimeOffset? ExpiresAt { get; init; }
    }

    /// <summary>No reachable primary has the key.</summary>
    /// <param name="Clock">What the read has seen.</param>
    public sealed record NotFound(DotSet Clock) : ReadReply;

    /// <summary>The answer to a <see cref="DecidedRead"/>.</summary>
    /// <param name="Result">What its question has returned.</param>
    public sealed record Answered(OperationResult? Result) : ReadReply;

    /// <summary>503: the quorum was not met, or the request timed out.</summary>
    /// <param name="Sentence">The reason for the client, without a newline.</param>
    public sealed record Unsatisfied(string Sentence) : ReadReply;

    /// <summary>503: a queue is full. The client can try again later.</summary>
    /// <param name="Sentence">The reason for the client, without a newline.</param>
    /// <param name="RetryAfter">When to try again.</param>
    public sealed record Unavailable(string Sentence, TimeSpan RetryAfter) : ReadReply;
}
