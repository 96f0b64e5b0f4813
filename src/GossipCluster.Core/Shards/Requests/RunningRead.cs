using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>A read that this shard coordinates.</summary>
internal sealed class RunningRead(
    ulong request, IReply<ReadReply> client, HostedReplica hosted, ReadCoordination machine, ReadCommand command)
{
    public ulong Request { get; } = request;

    public IReply<ReadReply> Client { get; } = client;

    public HostedReplica Hosted { get; } = hosted;

    /// <summary>The coordination in the region that is being asked.</summary>
    public ReadCoordination Machine { get; set; } = machine;

    public required RegionRead Regions { get; init; }

    public ReadCommand Command { get; } = command;

    public Key Key => Command.Key;

    public TimeSpan StartedAt { get; init; }

    /// <summary>The version of the ring from which its nodes were chosen.</summary>
    public long RingVersion { get; init; }

    public TimeSpan EndsAt => StartedAt + Command.Timeout;

    public IReadTrace? Trace { get; init; }

    public RequestTimer? Timer => Client as RequestTimer;

    /// <summary>True if the client was told that there is no memory for the value.</summary>
    public bool IsRefused { get; set; }

    /// <summary>What the answer has seen, if several states were joined.</summary>
    public DotSet? Joined { get; set; }

    /// <summary>Primaries that lack part of the answer.</summary>
    public ImmutableArray<NodeName> Lacking { get; set; } = [];

    /// <summary>Digest and clock of each node that has answered, including this one.</summary>
    public List<(NodeName Node, UInt128 Digest, DotSet Clock)> Answers { get; } = new(command.Quorum.R);

    /// <summary>True if peers must not condense their states.</summary>
    public bool NeedsStates { get; set; }

    /// <summary>True if the context of the command is not the client's, but what a first attempt has seen.</summary>
    public bool IsSecondAttempt { get; set; }

    /// <summary>True if a peer has sent a state that cannot be joined.</summary>
    public bool HasCondensed { get; set; }

    /// <summary>True if a digest has come from a node that is no up-to-date primary.</summary>
    public bool HasAnswerFromBehind { get; set; }

    /// <summary>True if the own state has answered for a peer: see <see cref="AwaitedStates"/>.</summary>
    public bool HasAwaitedState { get; set; }

    /// <summary>The client's context, and what the nodes had when they first answered. A result with all of it misses nothing.</summary>
    public DotSet Needed =>
        Answers.DistinctBy(answer => answer.Node).Aggregate(Command.AtLeast ?? DotSet.Empty, (all, answer) => all.Union(answer.Clock));

    /// <summary>Explain the names in the clocks of all answers, also of those without a state.</summary>
    public List<Record> IdCompactions => field ??= [];

    public void Add(NodeName node, UInt128 digest, DotSet clock, IReadOnlyList<Record> idCompactions)
    {
        if (idCompactions.Count > 0) IdCompactions.AddRange(idCompactions);
        Answers.Add((node, digest, clock));
        Trace?.Answered(node, digest, clock);
    }

    /// <summary>Null if the node has not answered.</summary>
    public DotSet? FirstClockOf(NodeName node) => Answers.Find(answer => answer.Node == node).Clock;

    /// <summary>What a state has seen: the joined clocks of all nodes that answered with an equal state.</summary>
    public DotSet ClockOf(UInt128 digest)
    {
        DotSet? clock = null;
        foreach (var (_, theirs, seen) in Answers)
        {
            if (theirs == digest) clock = clock is null ? seen : clock.Union(seen);
        }

        return clock ?? DotSet.Empty;
    }

    /// <summary>What several states have seen together.</summary>
    public DotSet ClockOf(ImmutableArray<object> states) =>
        states.Aggregate(DotSet.Empty, (clock, state) => clock.Union(ClockOf(state is LocalState local ? local.Digest : ((CoordinationMessage.StateRead)state).Digest)));
}

/// <summary>This node's own state of the key at the time of the read.</summary>
internal sealed record LocalState(KeySnapshot Snapshot, UInt128 Digest);

/// <summary>An input that this node itself has for a read.</summary>
internal sealed record OwnReadInput(RunningRead Read, ReadInput Input) : ShardEffect;
