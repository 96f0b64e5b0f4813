using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>Frees what clients have removed on a node that has no room to catch up.</summary>
/// <remarks>
/// A sync brings removes behind new data, and a full transfer needs room for a whole partition. So the replica walks through its own
/// items, a page at each tick, and asks a peer which of them are gone.
/// <para>
/// A node that stays full and behind spends up to a fifth of its time on these questions. It skips a small key that has new items on the
/// peer, because it would otherwise apply half of an overwrite. A large key can show such a half until the node has caught up: the old
/// elements are gone, and the new ones are missing. Keys of atomic buckets need no such care, because a replica catches up before it reads
/// them.
/// </para>
/// </remarks>
internal sealed class MissedRemoves(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    // A node may stay full for days. Walks that find nothing take at most a fifth of its time.
    private const int RestPerWalk = 4;

    private static readonly TimeSpan WalkInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(HostedReplica Hosted, NodeName Peer), DotSet> _clocksAtLastCheck = [];
    private readonly Dictionary<HostedReplica, TimeSpan> _walkedAt = [];
    private readonly Queue<(HostedReplica Hosted, NodeName Peer)> _due = [];
    private Walk? _walk;
    private TimeSpan _restsUntil;

    public override bool IsBusy => _walk is not null || _due.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<RemovedRequest>(Answer);
        routes.On<RemovedReply>((at, reply) =>
        {
            if (_walk is { Request: { } request } walk && request.Call == reply.Call && walk.Peer == at.From)
                walk.Found = [.. reply.Places];
        });
    }

    public override void Check()
    {
        if (!shard.Memory.IsShort)
        {
            _clocksAtLastCheck.Clear();
            _due.Clear();
            _walk = null;
        }
        else if (!IsBusy)
        {
            foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol.IsPrimary)) Plan(hosted);
        }
    }

    public override void Tick()
    {
        if (_walk is null && shard.Now >= _restsUntil && _due.TryDequeue(out var next))
        {
            _walk = new Walk(next.Hosted, next.Peer, next.Hosted.Replica.Removed.Pages().GetEnumerator(), shard.Now);
        }

        if (_walk is { } walk && !Continue(walk)) End(walk);
    }

    private void Answer(Arrival at, RemovedRequest request)
    {
        var places = replicas.Find(at.Replica) is { } hosted
            ? shard.Rules.RemovedOf(hosted.Replica.Removed, request.Keys, request.Clock)
            : [];
        shard.Effects.Send(at.From, at.Replica, new RemovedReply(request.Call, places));
    }

    /// <summary>A replica is stuck if it still lacks changes that a peer had at the last check. It asks the fullest peer.</summary>
    private void Plan(HostedReplica hosted)
    {
        var watermarks = hosted.Protocol.Watermarks;
        var ahead = new List<NodeName>();
        foreach (var peer in watermarks.OtherPrimaries.Where(shard.Reaches))
        {
            if (_clocksAtLastCheck.TryGetValue((hosted, peer), out var before) && !hosted.HasAll(before)) ahead.Add(peer);
            _clocksAtLastCheck[(hosted, peer)] = watermarks.KnownTo(peer);
        }

        if (ahead.Count == 0 || (_walkedAt.TryGetValue(hosted, out var walkedAt) && shard.Now - walkedAt < WalkInterval)) return;

        _due.Enqueue((hosted, ahead.MaxBy(peer => watermarks.KnownTo(peer).Except(hosted.Replica.Clock).Count)));
    }

    /// <summary>Stages what the peer has found, and asks about the next page. False if the walk is over.</summary>
    private bool Continue(Walk walk)
    {
        var protocol = walk.Hosted.Protocol;
        if (!protocol.IsPrimary || !protocol.Ids.HasIdentity || !shard.DiskTakesWrites) return false;
        if (walk.Request is not null && walk.Found is null) return shard.Now - walk.AskedAt < Patience;
        if (protocol.Commit.MustDefer) return true;

        if (walk.Found is { Count: > 0 } found)
        {
            protocol.Commit.Finish(walk.Hosted.Replica.Removed.Stage(walk.Request!.Keys, found, protocol.Commit.StartSlices()));
            walk.HasFreed = true;
        }

        if (!walk.Pages.MoveNext()) return false;

        walk.Request = new RemovedRequest(shard.NextNumber(), walk.Hosted.Replica.Clock, walk.Pages.Current);
        walk.Found = null;
        walk.AskedAt = shard.Now;
        shard.Effects.Send(walk.Peer, walk.Hosted.Address, walk.Request);
        return true;
    }

    private void End(Walk walk)
    {
        _walk = null;
        _walkedAt[walk.Hosted] = shard.Now;
        if (!walk.HasFreed) _restsUntil = shard.Now + (RestPerWalk * (shard.Now - walk.StartedAt));
    }

    /// <summary>One pass over the items of a replica.</summary>
    private sealed record Walk(HostedReplica Hosted, NodeName Peer, IEnumerator<List<NamedItems>> Pages, TimeSpan StartedAt)
    {
        /// <summary>The question about the current page; null before the first.</summary>
        public RemovedRequest? Request { get; set; }

        public TimeSpan AskedAt { get; set; }

        /// <summary>The answer; null while it is awaited.</summary>
        public HashSet<int>? Found { get; set; }

        public bool HasFreed { get; set; }
    }
}
