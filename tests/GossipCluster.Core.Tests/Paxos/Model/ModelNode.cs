using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>A request that a node repeats until its round ends.</summary>
internal sealed record OpenRequest(NodeName From, NodeName[] To, CallMessage Message, EarlyDraft? Early = null)
{
    public CallMessage For(NodeName node) =>
        node == Early?.Carrier && Message is VoteRequest { Step: VoteStep.Barrier } ? Early.Request : Message;
}

/// <summary>One replica of a <see cref="ModelCluster"/>. Its data is only a clock, and each change is on disk at once.</summary>
internal sealed record ModelNode(NodeName Name, VoterState Voters) : IReplicaReader
{
    public Ballot? Ballot { get; init; }

    public DotSet Clock { get; init; } = DotSet.Empty;

    public bool HasStarted { get; init; } = true;

    public bool SeesNewRing { get; init; }

    /// <summary>The disks that others have reported, except those that the configuration names anyway.</summary>
    public ImmutableArray<Voter> Reports { get; init; } = [];

    public ProposerState Proposer { get; init; } = new(LastCall: 0);

    public OpenRequest? ProposerRequest { get; init; }

    public ReconfigurationState? Attempt { get; init; }

    public OpenRequest? AttemptRequest { get; init; }

    /// <summary>The changes that its running batch must see: the plain writes that had ended when the batch began.</summary>
    public long MustSee { get; init; }

    public int TermCount { get; init; }

    public int BatchCount { get; init; }

    public int DraftCount { get; init; }

    public int AttemptCount { get; init; }

    public int CrashCount { get; init; }

    public VoterGroup Group => Voters.Groups[0];

    public Ballot? BallotOf(string type) => Ballot;

    public bool Has(DotSet changes) => Clock.Dominates(changes);

    public bool HasStaged(DotSet changes) => Has(changes);

    public bool Includes(DotSet clock, DotSet other) => clock.Dominates(other);

    public ModelNode Store(Ballot ballot) => this with { Ballot = Ballot?.Join(ballot) ?? ballot };
}

/// <summary>What a node knows of the voters. It reaches all nodes but <paramref name="away"/>.</summary>
internal sealed class ModelReader(ModelNode node, NodeName? away) : IVoterReader
{
    public NodeName Self => node.Name;

    public VoterState State => node.Voters;

    public long Ring => node.SeesNewRing ? 2 : 1;

    public NodeName[] PrimariesOf(string subject) => node.SeesNewRing ? ModelCluster.NewPrimaries : ModelCluster.OldPrimaries;

    public ulong HomesOf(string subject) => 0;

    public bool Reaches(NodeName other) => other != away;

    /// <summary>The ring of the model changes once, so there are no past primaries.</summary>
    public bool MustSyncWith(NodeName other) => false;

    public bool IsRemoved(NodeName other) => false;

    public ulong? DiskOf(NodeName other)
    {
        if (other == Self) return State.Disk;
        foreach (var report in node.Reports)
        {
            if (report.Name == other) return report.Disk;
        }

        return null;
    }

    public Readiness? ReadinessOf(NodeName other) => DiskOf(other) is null ? null : new Readiness(IsFilled: true, MayLead: true);
}
