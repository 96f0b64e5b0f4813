using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards;

/// <summary>Makes a primary a voter: after its <see cref="Census"/>, it adopts the ballots of all members.</summary>
/// <remarks>The fact <c>voter/N-PARTITION</c> has the version of the ring in which that last happened, as a varint.</remarks>
internal sealed class VoterCensus(ShardContext shard, Census census)
{
    private const string Prefix = "voter/";

    // After a start, the links need this long to reach the members that are there.
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, long> _onDisk = new(StringComparer.Ordinal);
    private readonly Dictionary<HostedReplica, Standing> _standings = [];

    public void Adopt(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        foreach (var (name, value) in facts)
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && Forms.Long.TryRead(value.Span, out var ring, out _))
                _onDisk[name] = ring;
        }
    }

    /// <summary>
    /// Continues the census. Returns null for a voter, <see cref="RefusalReason.NotSynced"/> for a replica that may soon be one, and
    /// otherwise why it cannot vote.
    /// </summary>
    public RefusalReason? Continue(HostedReplica hosted)
    {
        if (StandingOf(hosted) is not { } standing) return RefusalReason.NotAPrimary;
        if (standing.Round is { } round && census.RingOf(hosted) is not null) Collect(hosted, standing, round);
        if (!shard.DiskTakesWrites) return RefusalReason.StorageUnavailable;
        if (standing.IsVoter) return null;

        var isMemberAway = !census.CanFinish && shard.Now >= standing.Since + StartPatience;
        standing.IsVoter = shard.Rules.Deciding.VotesWithoutCensus(standing.Ring, RingOnDisk(hosted), isMemberAway);
        return standing.IsVoter ? null : isMemberAway ? RefusalReason.NotAPrimary : RefusalReason.NotSynced;
    }

    public bool IsVoter(HostedReplica hosted) => StandingOf(hosted) is { IsVoter: true };

    /// <summary>False while a proposal, here or on any member, may add dots to a retired id of this node.</summary>
    public bool MayCompact(HostedReplica hosted) => shard.Rules.Deciding.MayCompact(
        StandingOf(hosted) is not { HasAllBallots: false } && !hosted.Replica.Ballots.All.Any(hosted.Replica.Ballots.KeepsIdOpen));

    /// <summary>Asks all members again. A primary outside the home region learns of later proposals in no other way.</summary>
    public void Repeat(HostedReplica hosted) => StandingOf(hosted)?.Round ??= new CensusRound(shard);

    /// <summary>A node that answers has stopped voting in earlier rings, and has stored everything that it voted for.</summary>
    public void Answer(NodeName from, HostedReplica hosted, BallotsRequest request)
    {
        if (request.Ring != shard.View.Ring.Version || hosted.Protocol.Commit.Defers(() => Answer(from, hosted, request))) return;
        hosted.Protocol.Commit.WhenDurable(() =>
            shard.Send(from, hosted.Address, new BallotsReply(request.Call, [.. hosted.Replica.Ballots.All], hosted.Replica.Clock)));
    }

    public void Received(NodeName from, HostedReplica hosted, BallotsReply reply)
    {
        if (StandingOf(hosted)?.Round is not { } round || !round.Receive(from, reply.Call, reply.Clock)) return;
        round.Ballots.AddRange(reply.Ballots.Select(shard.Rules.Deciding.Adopted));
        Continue(hosted);
    }

    private void Collect(HostedReplica hosted, Standing standing, CensusRound round)
    {
        foreach (var node in round.TakeDue()) shard.Send(node, hosted.Address, new BallotsRequest(round.Call, standing.Ring));
        if (!round.IsAnswered || hosted.Protocol.Commit.MustDefer) return;
        if (!hosted.Replica.HasAll(round.Clock))
        {
            if (round.IsOverdue) standing.Round = new CensusRound(shard);
            return;
        }

        foreach (var ballot in round.Ballots) hosted.Replica.Ballots.Stage(ballot);
        hosted.Protocol.Commit.PersistSoon();
        hosted.Protocol.Commit.WhenDurable(() => Finish(hosted, standing));
    }

    private void Finish(HostedReplica hosted, Standing standing)
    {
        (standing.Round, standing.HasAllBallots, standing.IsVoter) = (null, true, true);
        if (RingOnDisk(hosted) == standing.Ring) return;

        var value = new WireWriter(16);
        Forms.Long.Write(value, _onDisk[Prefix + hosted.Address] = standing.Ring);
        shard.Effects.PutFact(Prefix + hosted.Address, value.ToArray());
    }

    private long? RingOnDisk(HostedReplica hosted) => _onDisk.TryGetValue(Prefix + hosted.Address, out var ring) ? ring : null;

    private Standing? StandingOf(HostedReplica hosted)
    {
        if (!shard.CanDecide || shard.IsProvisional || !hosted.Protocol.IsPrimary) return null;
        var ring = shard.View.Ring.Version;
        if (_standings.TryGetValue(hosted, out var standing) && standing.Ring == ring) return standing;
        return _standings[hosted] = new Standing(ring, shard.Now) { Round = new CensusRound(shard) };
    }

    private sealed record Standing(long Ring, TimeSpan Since)
    {
        public CensusRound? Round { get; set; }

        public bool HasAllBallots { get; set; }

        public bool IsVoter { get; set; }
    }
}
