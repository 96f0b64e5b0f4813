using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests;

/// <summary>A client's read, coordinated by the node that the client used.</summary>
internal sealed class ClientRead(Simulation world, SimNode at, int partition, Key key, DataType type, ReadQuorum quorum, DotSet? token) : IReadTrace
{
    public SimNode At { get; } = at;

    public int Partition { get; } = partition;

    public Key Key { get; } = key;

    public DataType Type { get; } = type;

    public ReadQuorum Quorum { get; } = quorum;

    /// <summary>What the result must cover; null if the client sent no context token.</summary>
    public DotSet? Token { get; } = token;

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether the client waits until primaries that are behind are repaired.</summary>
    public bool AwaitsRepair { get; init; }

    /// <summary>The client's reply; null while it is waiting.</summary>
    public ReadReply? Reply { get; private set; }

    /// <summary>The version of the coordinator's ring.</summary>
    public long RingVersion { get; set; }

    /// <summary>From this time on, fallbacks may replace primaries that are reachable but silent.</summary>
    public TimeSpan PatientUntil { get; set; }

    /// <summary>True if a node has sent the sum of many increments in place of their items.</summary>
    public bool IsCondensed { get; set; }

    public ReadOutcome? Outcome { get; private set; }

    /// <summary>The joined states of the answer; null before the answer.</summary>
    public KeyReader? Joined { get; private set; }

    public DotSet Clock => Joined?.Clock ?? DotSet.Empty;

    /// <summary>The answers of the nodes, in order of arrival.</summary>
    public List<(NodeName Node, UInt128 Digest, DotSet Clock)> Answers { get; } = [];

    /// <summary>The primaries that the coordinator saw when the read started.</summary>
    public NodeName[] Primaries { get; set; } = [];

    /// <summary>Primaries that have had the key, and have been reachable, since the read started.</summary>
    public HashSet<NodeName> UpToDate { get; set; } = [];

    /// <summary>Nodes that the coordinator has considered unreachable at any time during the read.</summary>
    public HashSet<NodeName> Suspected { get; } = [];

    /// <summary>The writes of the key that primaries had when the read started, with those primaries.</summary>
    public List<(Write Write, List<NodeName> Holders)> Held { get; } = [];

    /// <summary>
    /// Writes that were acknowledged before the read started, with so many copies that the read cannot miss all of them: R + W > N.
    /// </summary>
    public List<Write> Owed { get; } = [];

    /// <summary>The nodes whose disks have not delivered the key.</summary>
    public HashSet<NodeName> WithoutRow { get; } = [];

    /// <summary>How many disks had been lost and fallbacks emptied when the read started.</summary>
    public int LossesBefore { get; set; }

    public void Answered(NodeName node, UInt128 digest, DotSet clock) => Answers.Add((node, digest, clock));

    public void Refused(NodeName node, RefusalReason reason)
    {
        if (reason == RefusalReason.StorageUnavailable) WithoutRow.Add(node);
    }

    public void End(ReadOutcome outcome)
    {
        Outcome = outcome;
        world.Count($"read ends: {EndingOf(outcome)}");
        world.Trace($"{At.Name} answers a read of {Key}: {outcome}");
        if (outcome is ReadOutcome.Found found) Joined = Join(found.States);
        if (outcome is ReadOutcome.NotFound none) Joined = Join(none.States);
        world.Forget(this);
        world.CheckRead(this);
    }

    /// <summary>The client received the answer.</summary>
    public void Answered(ReadReply reply)
    {
        Reply = reply;
        if (reply is not ReadReply.Found found) return;
        Check.That(Joined is not null && Simulation.Render(Joined.Value) == Simulation.Render(found.Value), $"a read of {Key} gives {Simulation.Render(found.Value)}, but its states are {Simulation.Render(Joined?.Value)}");
        var oracle = world.Oracles[Partition];
        Check.That(oracle.Present(found.Clock).Dominates(oracle.Present(Joined!.Clock)), $"the token of a read of {Key} is {found.Clock}, but its states have seen {Joined.Clock}");
    }

    private KeyReader Join(ImmutableArray<object> states)
    {
        var reader = new KeyReader { Now = world.Clock(At).ToUnixTimeMilliseconds() };
        var compactions = states.OfType<CoordinationMessage.StateRead>().SelectMany(answer => answer.IdCompactions)
            .Concat(Answers.SelectMany(answer => world.Node(answer.Node).ReplicaOf(Partition).Compactions.All()))
                .Concat(At.ReplicaOf(Partition).Compactions.All());
        foreach (var compaction in compactions) Check.That(reader.TryLearn(compaction, out var error), error.ToString());
        foreach (var state in states)
        {
            var (record, digest) = state is CoordinationMessage.StateRead answer ? (answer.State, answer.Digest) : (((LocalState)state).Snapshot.State, ((LocalState)state).Digest);
            var seen = Answers.Where(other => other.Digest == digest).Aggregate(DotSet.Empty, (clock, other) => clock.Union(other.Clock));
            Check.That(reader.TryJoin(record, seen, out var error), error.ToString());
        }

        return reader;
    }

    private static string EndingOf(ReadOutcome outcome) => outcome switch
    {
        ReadOutcome.Found { Short: true } => "Found, short",
        ReadOutcome.NotFound none => $"NotFound, {none.UpToDate} up to date{(none.Short ? ", short" : "")}",
        ReadOutcome.Unsatisfied unmet => $"Unsatisfied {unmet.Kind}",
        _ => outcome.GetType().Name,
    };
}
