using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Limits;

/// <summary>The decrements of one limit that wait for rights.</summary>
internal sealed class RightsDemand(HostedReplica hosted, Key key)
{
    public HostedReplica Hosted { get; } = hosted;

    public Key Key { get; } = key;

    public List<KeyRequest> Waiting { get; } = [];

    /// <summary>Until then, rights that no client needs yet wait for the census. Null if none are wanted.</summary>
    public TimeSpan? PrefetchUntil { get; set; }

    /// <summary>Null between two rounds.</summary>
    public RightsRound? Round { get; set; }
}

/// <summary>One attempt to get rights to a limit from a majority of its primaries.</summary>
internal sealed class RightsRound
{
    public required ulong Call { get; init; }

    public required Tenure Tenure { get; init; }

    /// <inheritdoc cref="Tenures.ElectorateIdOf"/>
    public required long? ElectorateId { get; init; }

    public required JointQuorum Quorum { get; init; }

    public required TimeSpan StartedAt { get; init; }

    /// <summary>True if the other primaries shall give up their rights, because the rest of the stock is not enough.</summary>
    public required bool Recalls { get; init; }

    /// <summary>The decrements that were waiting at the start. Only these may be refused, because the round may miss newer stock.</summary>
    public required KeyRequest[] Askers { get; init; }

    /// <summary>The write by which this node asks; null if it only looks for new stock.</summary>
    public Delta? Request { get; set; }

    /// <summary>The dots of <see cref="Request"/>.</summary>
    public DotSet RequestDots { get; set; } = DotSet.Empty;

    /// <summary>The other nodes, which must store <see cref="Request"/>. They are asked once it <see cref="IsDurable"/>.</summary>
    public required Round Votes { get; init; }

    public bool IsDurable { get; set; }
}
