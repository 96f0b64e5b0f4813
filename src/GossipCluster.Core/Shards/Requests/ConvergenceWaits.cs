using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>
/// Requests that wait until other replicas have everything that a clock covers. The replicas are asked repeatedly until all have it or the
/// wait ends.
/// </summary>
internal sealed class ConvergenceWaits(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    private const int CountMax = 1_000;

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RepairAgainAfter = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ulong, Wait> _waits = [];

    public override bool IsBusy => _waits.Count > 0;

    /// <summary>
    /// Replies with a <see cref="ConvergenceReply"/> once all primaries have everything that a client's token covers, or when the wait
    /// ends. Replies with null if too many requests wait.
    /// </summary>
    public void Await(IReply<ConvergenceReply?> reply, ReplicaAddress address, DotSet clock, TimeSpan wait)
    {
        if (_waits.Count >= CountMax)
        {
            reply.Send(null);
            return;
        }

        NodeName[] primaries = [.. shard.View.Ring.PreferenceList(address.Partition).Primaries(address.N)];
        Begin(replicas[address], clock, primaries, wait, repaired: null, Done);

        void Done(Round round) => reply.Send(new ConvergenceReply(
            [.. primaries.Select(node => new ReplicaConvergence(node.Text, shard.Reaches(node), round.Counts(node)))]));
    }

    /// <summary>Replies to a read once the primaries that lacked something have everything that was read.</summary>
    public void AwaitRepair(RunningRead read, ReadReply reply)
    {
        if (_waits.Count >= CountMax)
        {
            read.Client.Send(new ReadReply.Unavailable(
                "Too many reads are waiting for repairs. Try again later, or without read_repair=blocking.", WriteReplies.RetryAfter));
            return;
        }

        Begin(read.Hosted, read.Joined!, read.Lacking, read.EndsAt - shard.Now, read.Key, Done);

        void Done(Round round) => read.Client.Send(round.IsWon ? reply : new ReadReply.Unsatisfied(
            $"The value was read, but {string.Join(", ", round.Open.Select(node => node.Text))} did not confirm the repair in time."));
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.ClockRequest>(Answer);
        routes.On<CoordinationMessage.ClockReply>(Received);
    }

    public override void Tick()
    {
        foreach (var wait in _waits.Values) Continue(wait);
    }

    /// <summary>Another node asks what this replica has.</summary>
    private void Answer(Arrival at, CoordinationMessage.ClockRequest question)
    {
        var replica = replicas[at.Replica].Replica;
        var answer = new CoordinationMessage.ClockReply(question.Call, replica.Clock, replica.Compactions.All());
        shard.Effects.Send(at.From, at.Replica, answer);
    }

    private void Received(Arrival at, CoordinationMessage.ClockReply answer)
    {
        if (!_waits.TryGetValue(answer.Call, out var wait)) return;
        foreach (var compaction in answer.IdCompactions) wait.Names.TryLearn(compaction, out _);
        Note(wait, at.From, answer.Clock);
        Continue(wait);
    }

    private void Begin(
        HostedReplica hosted, DotSet clock, IEnumerable<NodeName> nodes, TimeSpan patience, Key? repaired, Action<Round> done)
    {
        var call = shard.NextNumber();
        var terms = new RoundTerms { ResendAfter = AskInterval, Patience = patience, WaitsForUnreachable = true };
        var round = new Round(shard, nodes, terms, node => Ask(_waits[call], node));
        var wait = new Wait(call, hosted, clock, round, repaired, done) { RepairAgainAt = shard.Now + RepairAgainAfter };
        foreach (var compaction in hosted.Replica.Compactions.All()) wait.Names.TryLearn(compaction, out _);
        _waits.Add(call, wait);
        Continue(wait);
    }

    private void Ask(Wait wait, NodeName node)
    {
        if (node == shard.Self) Note(wait, node, wait.Hosted.Replica.Clock);
        else shard.Effects.Send(node, wait.Hosted.Address, new CoordinationMessage.ClockRequest(wait.Call));
    }

    private void Note(Wait wait, NodeName node, DotSet clock)
    {
        if (wait.Names.Covers(clock, wait.Clock))
        {
            wait.Round.Receive(node, DotSet.Empty);
        }
        else if (wait.Repaired is { } key && node != shard.Self && shard.Now >= wait.RepairAgainAt)
        {
            // The state may be large and still in transit, so it is sent again only after a delay.
            wait.RepairAgainAt = shard.Now + RepairAgainAfter;
            wait.Hosted.Protocol.RepairPeer(node, key, clock);
        }
    }

    private void Continue(Wait wait)
    {
        wait.Round.Continue();
        if (!wait.Round.HasEnded) return;
        _waits.Remove(wait.Call);
        wait.Done(wait.Round);
    }

    /// <summary>Nodes that still lack the clock are sent the state of the key <paramref name="Repaired"/> again, if there is one.</summary>
    private sealed record Wait(ulong Call, HostedReplica Hosted, DotSet Clock, Round Round, Key? Repaired, Action<Round> Done)
    {
        /// <summary>The current names of changes, as far as any node that answered knows them.</summary>
        public KeyReader Names { get; } = new();

        public TimeSpan RepairAgainAt { get; set; }
    }
}
