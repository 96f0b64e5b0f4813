using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Admits Redis commands and plain replacements once it is known what a read quorum has (docs/design.md#0043).</summary>
/// <remarks>
/// A <i>barrier</i> collects the clocks of a read quorum. A replica that has all their dots has every acknowledged write. The commands of a
/// turn share one barrier, which asks at the end of the turn, for all replicas that have the same peers.
/// </remarks>
internal sealed class ReadBarriers(ShardContext shard, LatencyEstimate latency) : Admission, ITurnEnd
{
    private readonly Dictionary<(HostedReplica Hosted, Question Question), Waiting> _newest = [];
    private readonly Dictionary<Question, Barrier> _unasked = [];
    private readonly Dictionary<ulong, Barrier> _running = [];

    // Peers that spread the partitions of this shard over several of theirs.
    private readonly HashSet<NodeName> _withOtherShards = [];

    public override bool IsBusy => _running.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.BarrierReply>((at, reply) =>
            Received(at.From, new BarriersReply(reply.Call, OwnsAll: true, reply.Behind, [new OtherClock(0, reply.Clock)])));
        routes.On<BarriersReply>((at, reply) => Received(at.From, reply));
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
        else Join(request, new(request.Hosted.BarrierPeers, needed, request.RingVersion, PatienceOf(request)));
        return needed == 0;
    }

    public void EndTurn()
    {
        foreach (var barrier in _unasked.Values)
        {
            _running.Add(barrier.Call, barrier);
            Continue(barrier);
        }

        _unasked.Clear();
    }

    public override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        _withOtherShards.Remove(node);
        Tick();
    }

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

    private TimeSpan PatienceOf(KeyRequest request) => WriteOptions.PatienceOf(request.EndsAt - shard.Now);

    private void Join(KeyRequest request, Question question)
    {
        var key = (request.Hosted, question);
        if (!_newest.TryGetValue(key, out var waiting) || !shard.Rules.MayShareBarrier(waiting.Barrier.Round.HasAsked))
        {
            waiting = new Waiting(request.Hosted, question, UnaskedFor(request.Hosted, question));
            waiting.Barrier.Replicas.Add(waiting);
            _newest[key] = waiting;
        }

        waiting.Requests.Add(request);
    }

    private Barrier UnaskedFor(HostedReplica hosted, Question question)
    {
        var shared = CanShare(question.Peers) ? question : question with { OnlyFor = hosted };
        if (_unasked.TryGetValue(shared, out var barrier)) return barrier;

        if (_unasked.Count == 0) shard.AtEndOfTurn.Enqueue(this);
        var terms = new RoundTerms { Needed = question.Needed, HedgeAfter = latency.HedgeDelay, Patience = question.Patience };
        barrier = new Barrier(shard, question, terms);
        _unasked.Add(shared, barrier);
        return barrier;
    }

    private bool CanShare(BarrierPeers peers)
    {
        foreach (var peer in peers.Nodes)
        {
            if (_withOtherShards.Contains(peer) || !shard.View.Can(peer, Capability.SharedBarriers)) return false;
        }

        return true;
    }

    private void Received(NodeName from, BarriersReply reply)
    {
        if (!_running.TryGetValue(reply.Call, out var barrier)) return;
        if (!reply.OwnsAll)
        {
            _withOtherShards.Add(from);
            End(barrier, isAnswered: false);
            return;
        }

        foreach (var (place, clock) in reply.Clocks)
        {
            if (place < barrier.Replicas.Count) barrier.Replicas[place].Clock = barrier.Replicas[place].Clock.Union(clock);
        }

        if (reply.Behind) barrier.Round.Decline(from, DotSet.Empty);
        else barrier.Round.Receive(from, DotSet.Empty);
        Continue(barrier);
    }

    private void Continue(Barrier barrier)
    {
        if (barrier.Round.HasEnded) End(barrier, isAnswered: true);
        else barrier.Round.Continue();
    }

    /// <summary>Lets the requests go on. Without an answer, they join new barriers.</summary>
    private void End(Barrier barrier, bool isAnswered)
    {
        _running.Remove(barrier.Call);
        foreach (var waiting in barrier.Replicas)
        {
            var key = (waiting.Hosted, waiting.Question);
            if (_newest.GetValueOrDefault(key) == waiting) _newest.Remove(key);

            // Usually the replica has everything, and the commands need not compare clocks again.
            var lacking = waiting.Hosted.HasAll(waiting.Clock) ? DotSet.Empty : waiting.Clock;
            foreach (var request in waiting.Requests)
            {
                if (isAnswered) Pass(request, lacking);
                request.Resume();
            }
        }
    }

    private void Pass(KeyRequest request, DotSet clock) =>
        request.Prerequisite = new Prerequisite(shard.Rules.ClockBeforeCommands(clock)) { IsOfBarrier = true };

    /// <summary>What requests must have in common to share a barrier.</summary>
    /// <param name="Peers">The other primaries.</param>
    /// <param name="Needed">How many of them must answer, and be up to date.</param>
    /// <param name="RingVersion">The ring in which they must be up to date.</param>
    /// <param name="Patience">How long to wait for them.</param>
    /// <param name="OnlyFor">Set if a peer answers only for one replica at a time.</param>
    private readonly record struct Question(
        BarrierPeers Peers, int Needed, long RingVersion, TimeSpan Patience, HostedReplica? OnlyFor = null);

    /// <summary>The requests of one replica that wait for a barrier.</summary>
    private sealed class Waiting(HostedReplica hosted, Question question, Barrier barrier)
    {
        public HostedReplica Hosted => hosted;

        public Question Question => question;

        public Barrier Barrier => barrier;

        public List<KeyRequest> Requests { get; } = [];

        /// <summary>The union of the clocks that peers have reported.</summary>
        public DotSet Clock { get; set; } = DotSet.Empty;
    }

    private sealed class Barrier
    {
        public Barrier(ShardContext shard, Question question, in RoundTerms terms)
        {
            Call = shard.NextNumber();
            Round = new Round(
                shard, question.Peers.Nodes, terms, peer => shard.Effects.Send(peer, Replicas[0].Hosted.Address, RequestFor(question)));
        }

        public ulong Call { get; }

        public Round Round { get; }

        public List<Waiting> Replicas { get; } = [];

        private static AskedReplica AskedFor(Waiting waiting) =>
            new(waiting.Hosted.Address.N, waiting.Hosted.Address.Partition, waiting.Hosted.ClockHash);

        private CoordinationMessage RequestFor(Question question) => Replicas.Count == 1
            ? new CoordinationMessage.BarrierRequest(Call, question.RingVersion)
            : new BarriersRequest(Call, question.RingVersion, Replicas.ConvertAll(AskedFor));
    }
}
