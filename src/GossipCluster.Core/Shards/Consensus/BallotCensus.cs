using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>After its <see cref="Census"/>, a primary adopts the ballots of all members. Then it knows which ids are still open.</summary>
internal sealed class BallotCensus(ShardContext shard, HostedReplicas replicas, Census census, DecidingRules rules) : ShardPart
{
    private readonly Dictionary<HostedReplica, Standing> _standings = [];

    public override void AddRoutes(Routes routes)
    {
        routes.On<BallotsRequest>((at, request) => Answer(at.From, replicas[at.Replica], request));
        routes.On<BallotsReply>((at, reply) => Received(at.From, replicas[at.Replica], reply));
        routes.On<PeerMessage.StampReply>((at, _) => NoteStamp(replicas[at.Replica]));
        routes.On<ReplicaEffect.Synced>((at, _) => ContinueIfWanted(replicas[at.Replica]));
    }

    internal override void Review()
    {
        foreach (var hosted in replicas.All) ContinueIfWanted(hosted);
    }

    /// <summary>False while a proposal, here or on any member, may add dots to a retired id of this node.</summary>
    public bool MayCompact(HostedReplica hosted) => rules.MayCompact(
        Want(hosted) is not { HasAllBallots: false } && !hosted.Replica.Ballots.All.Any(hosted.Replica.Ballots.KeepsIdOpen));

    /// <summary>Asks all members again. A primary outside the home region learns of later proposals in no other way.</summary>
    public void Repeat(HostedReplica hosted) => Want(hosted)?.Round ??= NewRound(hosted);

    /// <summary>A change of the ring is no reason to ask all members.</summary>
    private void ContinueIfWanted(HostedReplica hosted)
    {
        if (StandingOf(hosted) is { IsWanted: true }) Continue(hosted);
    }

    private void Continue(HostedReplica hosted)
    {
        if (StandingOf(hosted) is { Round: { } round } standing && census.RingOf(hosted) is not null) Collect(hosted, standing, round);
    }

    private Standing? Want(HostedReplica hosted)
    {
        var standing = StandingOf(hosted);
        standing?.IsWanted = true;
        return standing;
    }

    /// <summary>A node that answers has stopped voting in earlier rings, and has stored everything that it voted for.</summary>
    private void Answer(NodeName from, HostedReplica hosted, BallotsRequest request)
    {
        if (request.Ring != shard.View.Ring.Version || hosted.Protocol.Commit.Defers(() => Answer(from, hosted, request))) return;
        hosted.Protocol.Commit.WhenDurable(() =>
            shard.Send(from, hosted.Address, new BallotsReply(request.Call, [.. hosted.Replica.Ballots.All], hosted.Replica.Clock)));
    }

    private void Received(NodeName from, HostedReplica hosted, BallotsReply reply)
    {
        if (StandingOf(hosted) is not { Round: { } round } standing || !round.Receive(from, reply.Call, reply.Clock)) return;
        standing.Ballots.AddRange(reply.Ballots);
        if (round.IsNearEnd) Continue(hosted);
    }

    private void NoteStamp(HostedReplica hosted)
    {
        if (!census.IsFarFromEnd(hosted)) ContinueIfWanted(hosted);
    }

    private CensusRound NewRound(HostedReplica hosted)
    {
        var ring = shard.View.Ring.Version;
        return new CensusRound(shard, (node, call) => hosted.AskMember(node, new BallotsRequest(call, ring)));
    }

    private void Collect(HostedReplica hosted, Standing standing, CensusRound round)
    {
        if (!round.Continue() || hosted.Protocol.Commit.MustDefer) return;
        if (!hosted.HasAll(round.Clock))
        {
            if (!round.IsOverdue) return;
            standing.Round = NewRound(hosted);
            standing.Ballots.Clear();
            return;
        }

        foreach (var ballot in standing.Ballots) hosted.Replica.Ballots.Stage(ballot);
        hosted.Protocol.Commit.PersistSoon();
        hosted.Protocol.Commit.WhenDurable(() => Finish(standing));
    }

    private static void Finish(Standing standing)
    {
        standing.Round = null;
        standing.Ballots.Clear();
        standing.HasAllBallots = true;
    }

    private Standing? StandingOf(HostedReplica hosted)
    {
        if (shard.IsProvisional || !hosted.Protocol.IsPrimary) return null;
        var ring = shard.View.Ring.Version;
        if (_standings.TryGetValue(hosted, out var standing) && standing.Ring == ring) return standing;

        standing = new Standing(ring) { Round = NewRound(hosted), IsWanted = !census.HasEverFinished(hosted) };
        _standings[hosted] = standing;
        return standing;
    }

    private sealed record Standing(long Ring)
    {
        public CensusRound? Round { get; set; }

        /// <summary>What the nodes have reported in that round.</summary>
        public List<Ballot> Ballots { get; } = [];

        /// <summary>True for the first census of a primary, and once a part waits for the ballots.</summary>
        public bool IsWanted { get; set; }

        public bool HasAllBallots { get; set; }
    }
}
