using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Admits Redis commands and plain replacements once it is known what a read quorum has (docs/design.md#0043).</summary>
/// <remarks>The commands that a replica gets in one turn share one <see cref="ReadBarrier"/>, which asks at the end of the turn.</remarks>
internal sealed class ReadBarriers(ShardContext shard, LatencyEstimate latency) : Admission, ITurnEnd
{
    private readonly Dictionary<BarrierTerms, ReadBarrier> _newest = [];
    private readonly Dictionary<ulong, ReadBarrier> _running = [];
    private readonly List<ReadBarrier> _unasked = [];

    public override bool IsBusy => _running.Count > 0;

    public override bool Admits(KeyRequest request)
    {
        if (ReadQuorumOf(request.Command) is not { } r) return true;
        var protocol = request.Hosted.Protocol;

        // This replica may lack whole keys, and another primary can run the commands.
        if (protocol.Role is not { IsPrimary: true, HasSynced: true } && protocol.Watermarks.OtherPrimaries.Any(shard.Reachable.Contains))
        {
            request.Resume(RefusalReason.NotSynced);
            return false;
        }

        if (request.HasPassedBarrier) return true;
        var needed = shard.Rules.IsBehind(protocol, request.RingVersion) ? r : r - 1;
        if (needed == 0) Pass(request, DotSet.Empty);
        else Join(request, new(request.Hosted, needed, request.RingVersion, WriteOptions.PatienceOf(request.EndsAt - shard.Now)));
        return needed == 0;
    }

    public void EndTurn()
    {
        foreach (var barrier in _unasked)
        {
            _running.Add(barrier.Call, barrier);
            Continue(barrier);
        }

        _unasked.Clear();
    }

    /// <summary>Another coordinator asks for this replica's clock.</summary>
    public void Answer(NodeName from, HostedReplica hosted, CoordinationMessage.BarrierRequest request)
    {
        var isBehind = shard.Rules.IsBehind(hosted.Protocol, request.RingVersion);
        shard.Effects.Send(from, hosted.Address, new CoordinationMessage.BarrierReply(request.Call, isBehind, hosted.Replica.Clock));
    }

    public void Received(NodeName from, CoordinationMessage.BarrierReply reply)
    {
        if (!_running.TryGetValue(reply.Call, out var barrier)) return;
        barrier.Receive(from, reply.Clock, counts: !reply.Behind);
        Continue(barrier);
    }

    public void SeeUnreachable(NodeName node)
    {
        foreach (var barrier in _unasked.Concat(_running.Values)) barrier.Receive(node, DotSet.Empty, counts: false);
        foreach (var barrier in _running.Values) Continue(barrier);
    }

    public override void Tick()
    {
        foreach (var barrier in _running.Values)
        {
            if (barrier.NextDeadline <= shard.Now) Continue(barrier);
        }
    }

    private static int? ReadQuorumOf(WriteCommand command) => command.Operation switch
    {
        Operation.RunCommands commands => commands.R,
        Operation.Replace => (command.Quorum.N / 2) + 1,
        _ => null,
    };

    private void Join(KeyRequest request, BarrierTerms terms)
    {
        if (!_newest.TryGetValue(terms, out var barrier) || !shard.Rules.MayShareBarrier(barrier.HasAsked))
        {
            var (hedgeAt, endsAt) = (shard.Now + latency.HedgeDelay, shard.Now + terms.Patience);
            _newest[terms] = barrier = new ReadBarrier(shard.NextNumber(), terms, terms.Hosted.Candidates, hedgeAt, endsAt);
            if (_unasked.Count == 0) shard.AtEndOfTurn.Enqueue(this);
            _unasked.Add(barrier);
        }

        barrier.Requests.Add(request);
    }

    private void Continue(ReadBarrier barrier)
    {
        var terms = barrier.Terms;
        if (!barrier.IsPassed(shard.Now))
        {
            while (barrier.NextPeer(shard.Now) is { } peer)
                shard.Effects.Send(peer, terms.Hosted.Address, new CoordinationMessage.BarrierRequest(barrier.Call, terms.RingVersion));
            return;
        }

        _running.Remove(barrier.Call);
        if (_newest.GetValueOrDefault(terms) == barrier) _newest.Remove(terms);

        // Usually the replica has everything, and the commands need not compare clocks again.
        var lacking = terms.Hosted.Replica.HasAll(barrier.Clock) ? DotSet.Empty : barrier.Clock;
        foreach (var request in barrier.Requests)
        {
            Pass(request, lacking);
            request.Resume();
        }
    }

    private void Pass(KeyRequest request, DotSet clock) =>
        (request.HasPassedBarrier, request.Observed) = (true, shard.Rules.ClockBeforeCommands(clock));
}
