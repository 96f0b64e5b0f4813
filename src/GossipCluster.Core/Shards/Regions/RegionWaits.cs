using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>The own region has answered for a decision, or its time is over. <paramref name="Clock"/> is what it has seen.</summary>
internal sealed record RegionAnswered(ulong Request, DotSet Clock) : ShardEffect;

/// <summary>Lets a decision in its home region and the plain commands in this region see each other.</summary>
/// <remarks>
/// Before the decision, it collects the clocks of a majority here. After it, it waits until a majority has the result. Otherwise an
/// <c>EXPIRE</c> right after <c>SETNX</c> could find no key, and the lock would never expire.
/// </remarks>
internal sealed class RegionWaits(ShardContext shard) : ShardPart
{
    // The changes were sent before the request or its result, but they may be lost.
    private static readonly TimeSpan CrossingTimeMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ResendAfter = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<ulong, Wait> _waits = [];

    public override bool IsBusy => _waits.Count > 0;

    /// <summary>True in the home while a request waits for the changes that the region of its client has reported.</summary>
    /// <remarks>A full or slow disk would not take them in time. Its node passes the request on instead.</remarks>
    public bool AreChangesCrossing(HostedReplica hosted, DotSet? reported, TimeSpan startedAt, TimeSpan endsAt)
    {
        if (reported is null || !shard.DiskTakesWrites || hosted.HasSlowDisk) return false;
        return !hosted.HasAll(reported) && shard.Now < startedAt + PatienceOf(endsAt - startedAt);
    }

    /// <summary>Starts a wait if this node is outside the home. Answered by <see cref="RegionAnswered"/>.</summary>
    /// <param name="request">The number of the decision.</param>
    /// <param name="hosted">Its replica.</param>
    /// <param name="home">The primaries in its home.</param>
    /// <param name="result">The clock of its result; null before it is decided.</param>
    /// <param name="endsAt">The end of its client's time.</param>
    public bool TryBegin(ulong request, HostedReplica hosted, NodeName[] home, DotSet? result, TimeSpan endsAt)
    {
        var nodes = hosted.Candidates;
        var isOutsideHome = hosted.Regions.Length > 1 && home is [var first, ..] && nodes.BitOf(first) == 0;
        if (!shard.Rules.AwaitsRegion(isOutsideHome, isDecided: result is not null)) return false;

        var primaries = nodes.NodesOf(nodes.Primaries);
        var terms = new RoundTerms
        {
            Needed = (primaries.Length / 2) + 1,
            ResendAfter = ResendAfter,
            Patience = PatienceOf(endsAt - shard.Now),
        };
        var wait = new Wait(request, hosted, result, new Round(shard, primaries, terms, node => Ask(request, hosted, node)));
        _waits[request] = wait;
        Continue(wait);
        return true;
    }

    public override void AddRoutes(Routes routes) => routes.On<CoordinationMessage.BarrierReply>((at, reply) =>
    {
        if (!_waits.TryGetValue(reply.Call, out var wait)) return;
        Note(wait, at.From, reply.Clock);
        Continue(wait);
    });

    /// <summary>When a result has arrived here, the other primaries of the region probably have it too.</summary>
    public override void Durable(HostedReplica hosted, Batch batch)
    {
        foreach (var wait in _waits.Values)
        {
            if (wait.Hosted != hosted || wait.Result is null || wait.Round.Counts(shard.Self) || !hosted.HasAll(wait.Result)) continue;
            wait.Round.AskAgain();
            Continue(wait);
        }
    }

    public override void Tick()
    {
        foreach (var wait in _waits.Values) Continue(wait);
    }

    private static TimeSpan PatienceOf(TimeSpan timeLeft) => TimeSpan.FromTicks(Math.Min(timeLeft.Ticks / 4, CrossingTimeMax.Ticks));

    private static void Note(Wait wait, NodeName from, DotSet clock)
    {
        var replica = wait.Hosted.Replica;
        if (wait.Result is null || replica.Resolve(clock).Dominates(replica.Resolve(wait.Result))) wait.Round.Receive(from, clock);
    }

    private void Ask(ulong request, HostedReplica hosted, NodeName node)
    {
        if (node == shard.Self) Note(_waits[request], node, hosted.Replica.Clock);
        else shard.Effects.Send(node, hosted.Address, new CoordinationMessage.BarrierRequest(request, shard.View.Ring.Version));
    }

    private void Continue(Wait wait)
    {
        if (!wait.Round.HasEnded) wait.Round.Continue();
        if (!wait.Round.HasEnded) return;

        _waits.Remove(wait.Request);
        shard.Enqueue(wait.Hosted.Address, new RegionAnswered(wait.Request, wait.Round.Clock));
    }

    private sealed record Wait(ulong Request, HostedReplica Hosted, DotSet? Result, Round Round);
}
