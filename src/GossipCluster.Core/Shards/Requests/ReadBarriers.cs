using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>A read that waits for its barrier without a <see cref="KeyRequest"/>: see <see cref="DirectReads"/>.</summary>
internal readonly record struct DirectRead(IReply<WriteReply> Client, WriteCommand Command, IWriteTrace? Trace, TimeSpan StartedAt);

/// <summary>The barrier of these reads has ended. <paramref name="Lacking"/> is what it found, or null if it must be repeated.</summary>
internal sealed record ReadsReleased(HostedReplica Hosted, List<DirectRead> Reads, DotSet? Lacking) : ShardEffect;

/// <summary>
/// Admits an operation that declares a barrier, once it is known what a read quorum has (docs/design.md#why-there-is-no-leader).
/// </summary>
/// <remarks>
/// A <i>barrier</i> collects the clocks of a read quorum. A replica that has all their dots has every acknowledged write. The commands of a
/// turn share one barrier, which asks at the end of the turn, for all replicas that have the same peers.
/// <para>
/// Even <c>SET</c> needs its barrier first, unless <c>r</c> is 1. If its replica had missed an acknowledged <c>INCR</c>, <c>SET 10</c>
/// would not supersede that increment, and readers would see 11. A check after the write would come too late. A command waits up to a
/// second for a lagging replica, and then moves to another primary. A read moves sooner if that replica's disk is slow.
/// </para>
/// </remarks>
internal sealed class ReadBarriers(ShardContext shard, LatencyEstimate latency) : Admission, ITurnEnd
{
    private readonly Dictionary<Place, Waiting> _newest = [];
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
        if (request.Command.Barrier is not { } r) return true;
        var protocol = request.Hosted.Protocol;

        // This replica may lack whole keys, and another primary can run the commands.
        var mayLackKeys = protocol.Role is not { IsPrimary: true, HasSynced: true };
        if (mayLackKeys && protocol.Watermarks.OtherPrimaries.Any(shard.Reachable.Contains))
        {
            request.Resume(RefusalReason.NotSynced);
            return false;
        }

        if (request.Prerequisite.IsOfBarrier) return true;
        var question = QuestionOf(request.Hosted, r, request.RingVersion, request.EndsAt - shard.Now);
        if (question.Needed == 0) Pass(request, DotSet.Empty);
        else Join(request.Hosted, question).Requests.Add(request);
        return question.Needed == 0;
    }

    /// <summary>Keeps a read until <see cref="ReadsReleased"/>.</summary>
    public void Keep(in DirectRead read, HostedReplica hosted, int r)
    {
        var question = QuestionOf(hosted, r, shard.View.Ring.Version, read.Command.Timeout);
        if (question.Needed == 0) shard.Enqueue(hosted.Address, new ReadsReleased(hosted, [read], DotSet.Empty));
        else Join(hosted, question).Reads.Add(read);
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

    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        _withOtherShards.Remove(node);
        Tick();
    }

    public override void Tick()
    {
        foreach (var barrier in _running.Values) Continue(barrier);
    }

    private Question QuestionOf(HostedReplica hosted, int r, long ringVersion, TimeSpan timeLeft)
    {
        var needed = shard.Rules.IsBehind(hosted.Protocol, ringVersion) ? r : r - 1;
        return new Question(hosted.BarrierPeers, needed, ringVersion, WriteOptions.PatienceOf(timeLeft));
    }

    private Waiting Join(HostedReplica hosted, Question question)
    {
        var place = new Place(hosted, question);
        if (_newest.TryGetValue(place, out var waiting) && shard.Rules.MayShareBarrier(waiting.Barrier.Round.HasAsked)) return waiting;

        waiting = new Waiting(hosted, question, UnaskedFor(hosted, question));
        waiting.Barrier.Replicas.Add(waiting);
        _newest[place] = waiting;
        return waiting;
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
            if (_withOtherShards.Contains(peer)) return false;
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
            var place = new Place(waiting.Hosted, waiting.Question);
            if (_newest.GetValueOrDefault(place) == waiting) _newest.Remove(place);

            // Usually the replica has everything, and the commands need not compare clocks again.
            var lacking = waiting.Hosted.HasAll(waiting.Clock) ? DotSet.Empty : waiting.Clock;
            foreach (var request in waiting.Requests)
            {
                if (isAnswered) Pass(request, lacking);
                request.Resume();
            }

            if (waiting.Reads.Count == 0) continue;
            var forReads = isAnswered ? shard.Rules.ClockBeforeCommands(lacking) : null;
            shard.Enqueue(waiting.Hosted.Address, new ReadsReleased(waiting.Hosted, waiting.Reads, forReads));
        }
    }

    private void Pass(KeyRequest request, DotSet clock)
    {
        var needed = shard.Rules.ClockBeforeCommands(clock);
        if (request.Command.Observed is { } context && TypeDefinition.Of(request.Command.Type).Policy.WritesAfterBarrier)
            needed = context.Union(needed ?? DotSet.Empty);

        request.Prerequisite = new Prerequisite(needed) { IsOfBarrier = true };
    }

    /// <summary>What requests must have in common to share a barrier.</summary>
    /// <param name="Peers">The other primaries.</param>
    /// <param name="Needed">How many of them must answer, and be up to date.</param>
    /// <param name="RingVersion">The ring in which they must be up to date.</param>
    /// <param name="Patience">How long to wait for them.</param>
    /// <param name="OnlyFor">Set if a peer answers only for one replica at a time.</param>
    private readonly record struct Question(
        BarrierPeers Peers, int Needed, long RingVersion, TimeSpan Patience, HostedReplica? OnlyFor = null);

    private readonly record struct Place(HostedReplica Hosted, Question Question)
    {
        // A replica seldom has several questions, and each command looks up its place.
        public override int GetHashCode() => Hosted.Address.Partition;
    }

    /// <summary>The requests of one replica that wait for a barrier.</summary>
    private sealed class Waiting(HostedReplica hosted, Question question, Barrier barrier)
    {
        public HostedReplica Hosted => hosted;

        public Question Question => question;

        public Barrier Barrier => barrier;

        public List<KeyRequest> Requests { get; } = [];

        public List<DirectRead> Reads { get; } = [];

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
