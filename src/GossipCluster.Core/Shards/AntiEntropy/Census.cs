using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>The <see cref="Census"/> of a replica has ended.</summary>
internal sealed record CensusFinished : ShardEffect;

/// <summary>
/// Finds out when a primary has everything that any member had after this node started and the ring last changed. Until then, its disk
/// may lack its own sales, and members with an older ring may still take stock (see <c>Escrow</c>).
/// </summary>
/// <remarks>After its first census, a primary without limits takes another one only if a part asks for it.</remarks>
internal sealed class Census(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    private readonly Dictionary<HostedReplica, Progress> _progress = [];
    private readonly HashSet<HostedReplica> _everFinished = [];

    /// <summary>False while a member is unreachable, or may be missing from the ring.</summary>
    public bool CanFinish => !shard.IsProvisional && shard.View.Ring.Members.All(member => shard.Reaches(member.Name));

    public override void AddRoutes(Routes routes)
    {
        routes.On<PeerMessage.StampReply>((at, reply) => Received(replicas[at.Replica], at.From, reply));
        routes.On<ReplicaEffect.Synced>((at, _) => ContinueIfDue(replicas[at.Replica]));
    }

    /// <summary>True if a census has ended since the replica became a primary in this process, in whichever ring.</summary>
    public bool HasEverFinished(HostedReplica hosted) => _everFinished.Contains(hosted) || !shard.Rules.NeedsFirstCensus;

    /// <summary>True while the census of a replica waits for many answers.</summary>
    public bool IsFarFromEnd(HostedReplica hosted) => _progress.GetValueOrDefault(hosted)?.Round is { IsNearEnd: false };

    /// <summary>Changes after which every member still saw this ring; null until the census has ended.</summary>
    public DotSet? ClockBeforeEnd(HostedReplica hosted) =>
        _progress.TryGetValue(hosted, out var progress) && progress.Round is null && progress.Ring == shard.View.Ring.Version
            ? progress.FirstClock
            : null;

    public override void ViewChanged(ShardView before) => _everFinished.RemoveWhere(hosted => !hosted.Protocol.IsPrimary);

    internal override void Review()
    {
        foreach (var hosted in replicas.All) ContinueIfDue(hosted);
    }

    /// <summary>Begins or continues the census of a replica. Returns the version of the ring if it has finished; otherwise null.</summary>
    public long? RingOf(HostedReplica hosted)
    {
        var protocol = hosted.Protocol;
        if (shard.IsProvisional || !protocol.IsPrimary || !protocol.Ids.HasIdentity) return null;

        var ring = protocol.Watermarks.RingVersion;
        if (!_progress.TryGetValue(hosted, out var progress) || progress.Ring != ring)
        {
            progress = new Progress(ring) { Round = NewRound(hosted) };
            _progress[hosted] = progress;
        }

        Continue(hosted, progress);
        return shard.Rules.MayUseRights(progress.Round is null) ? ring : null;
    }

    /// <summary>Rights must not wait for a sale, because a member may be away by then.</summary>
    private void ContinueIfDue(HostedReplica hosted)
    {
        var hasBegun = _progress.GetValueOrDefault(hosted)?.Ring == shard.View.Ring.Version;
        if (hasBegun || !HasEverFinished(hosted) || hosted.Replica.MayNeedCensus) RingOf(hosted);
    }

    private void Received(HostedReplica hosted, NodeName from, PeerMessage.StampReply reply)
    {
        if (!_progress.TryGetValue(hosted, out var progress) || reply.Stamp.RingVersion != progress.Ring) return;
        var isNew = progress.Round?.Receive(from, reply.Number, reply.Stamp.Clock) == true;
        if (isNew && progress.Round!.IsNearEnd) RingOf(hosted);
    }

    private void Continue(HostedReplica hosted, Progress progress)
    {
        if (progress.Round is not { } round || !round.Continue()) return;
        if (progress.FirstClock is null)
        {
            progress.FirstClock = round.Clock;
            progress.Round = NewRound(hosted);
            Continue(hosted, progress);
            return;
        }

        var hasAll = hosted.Protocol.Commit.Stamp.IsPrimary && hosted.HasAll(progress.FirstClock.Union(round.Clock));
        if (hasAll) Finish(hosted, progress);
        else if (round.IsOverdue && CanFinish) _progress.Remove(hosted);
    }

    private void Finish(HostedReplica hosted, Progress progress)
    {
        progress.Round = null;
        _everFinished.Add(hosted);
        shard.Enqueue(hosted.Address, new CensusFinished());
    }

    private CensusRound NewRound(HostedReplica hosted) =>
        new(shard, (node, call) => hosted.AskMember(node, new PeerMessage.StampRequest(call)));

    private sealed record Progress(long Ring)
    {
        /// <summary>Null once the census has finished.</summary>
        public required CensusRound? Round { get; set; }

        /// <summary>
        /// The result of the first of two rounds. During it, a hint may move from a node that has not answered to one that has.
        /// </summary>
        public DotSet? FirstClock { get; set; }
    }
}
