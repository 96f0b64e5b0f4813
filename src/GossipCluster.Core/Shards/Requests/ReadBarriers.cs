using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Admits Redis commands and plain replacements once it is known what a read quorum has (docs/design.md#0043).</summary>
/// <remarks>
/// A <i>barrier</i> collects the clocks of a read quorum. A replica that has all their dots has every acknowledged write. The commands that
/// a replica gets in one turn share one barrier, which asks at the end of the turn.
/// </remarks>
internal sealed class ReadBarriers(ShardContext shard, HostedReplicas replicas, LatencyEstimate latency) : Admission, ITurnEnd
{
    private readonly Dictionary<Question, Barrier> _newest = [];
    private readonly Dictionary<ulong, Barrier> _running = [];
    private readonly List<Barrier> _unasked = [];

    public override bool IsBusy => _running.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.BarrierRequest>(Answer);
        routes.On<CoordinationMessage.BarrierReply>(Received);
    }

    public override bool Admits(KeyRequest request)
    {
        if (ReadQuorumOf(request.Command) is not { } r) return true;
        var protocol = request.Hosted.Protocol;

        // This replica may lack whole keys, and another primary can run the commands.
        var mayLackKeys = protocol.Role is not { IsPrimary: true, HasSynced: true } || (shard.Memory.IsFull && request.Origin is null);
        if (mayLackKeys && protocol.Watermarks.OtherPrimaries.Any(shard.Reachable.Contains))
        {
            request.Resume(RefusalReason.NotSynced);
            return false;
        }

        if (request.Prerequisite.IsOfBarrier) return true;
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

    public override void ReachabilityChanged(NodeName node, bool isReachable) => Tick();

    public override void Tick()
    {
        foreach (var barrier in _running.Values) Continue(barrier);
    }

    private static int? ReadQuorumOf(WriteCommand command) => command.Operation switch
    {
        Operation.RunCommands commands => commands.R,
        Operation.Replace => (command.Quorum.N / 2) + 1,
        _ => null,
    };

    /// <summary>Another coordinator asks for this replica's clock.</summary>
    private void Answer(Arrival at, CoordinationMessage.BarrierRequest request)
    {
        var hosted = replicas[at.Replica];
        var isBehind = shard.Rules.IsBehind(hosted.Protocol, request.RingVersion);
        shard.Effects.Send(at.From, at.Replica, new CoordinationMessage.BarrierReply(request.Call, isBehind, hosted.Replica.Clock));
    }

    private void Received(Arrival at, CoordinationMessage.BarrierReply reply)
    {
        if (!_running.TryGetValue(reply.Call, out var barrier)) return;
        if (reply.Behind) barrier.Round.Decline(at.From, reply.Clock);
        else barrier.Round.Receive(at.From, reply.Clock);
        Continue(barrier);
    }

    private void Join(KeyRequest request, Question question)
    {
        if (!_newest.TryGetValue(question, out var barrier) || !shard.Rules.MayShareBarrier(barrier.Round.HasAsked))
        {
            barrier = NewBarrier(question);
            _newest[question] = barrier;
            if (_unasked.Count == 0) shard.AtEndOfTurn.Enqueue(this);
            _unasked.Add(barrier);
        }

        barrier.Requests.Add(request);
    }

    private Barrier NewBarrier(Question question)
    {
        var message = new CoordinationMessage.BarrierRequest(shard.NextNumber(), question.RingVersion);
        var nodes = question.Hosted.Candidates;
        var peers = nodes.NodesOf(nodes.Primaries & ~nodes.Self);
        var terms = new RoundTerms { Needed = question.Needed, HedgeAfter = latency.HedgeDelay, Patience = question.Patience };
        var round = new Round(shard, peers, terms, peer => shard.Effects.Send(peer, question.Hosted.Address, message));
        return new Barrier(message.Call, question, round);
    }

    private void Continue(Barrier barrier)
    {
        if (!barrier.Round.HasEnded)
        {
            barrier.Round.Continue();
            return;
        }

        _running.Remove(barrier.Call);
        if (_newest.GetValueOrDefault(barrier.Question) == barrier) _newest.Remove(barrier.Question);

        // Usually the replica has everything, and the commands need not compare clocks again.
        var lacking = barrier.Question.Hosted.HasAll(barrier.Round.Clock) ? DotSet.Empty : barrier.Round.Clock;
        foreach (var request in barrier.Requests)
        {
            Pass(request, lacking);
            request.Resume();
        }
    }

    private void Pass(KeyRequest request, DotSet clock) =>
        request.Prerequisite = new Prerequisite(shard.Rules.ClockBeforeCommands(clock)) { IsOfBarrier = true };

    /// <summary>What requests must have in common to share a barrier.</summary>
    /// <param name="Hosted">The replica.</param>
    /// <param name="Needed">How many other up-to-date replicas must answer.</param>
    /// <param name="RingVersion">The ring in which they must be up to date.</param>
    /// <param name="Patience">How long to wait for them.</param>
    private readonly record struct Question(HostedReplica Hosted, int Needed, long RingVersion, TimeSpan Patience);

    private sealed class Barrier(ulong call, Question question, Round round)
    {
        public ulong Call => call;

        public Question Question => question;

        public Round Round => round;

        public List<KeyRequest> Requests { get; } = [];
    }
}
