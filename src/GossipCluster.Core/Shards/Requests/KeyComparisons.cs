using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Admits a <see cref="CommandRead"/> on a node that is too full to catch up, if a read quorum agrees on its key.</summary>
/// <remarks>Otherwise one missing change would stop all reads of a partition whose primaries are all full.</remarks>
internal sealed class KeyComparisons(ShardContext shard, PrimaryRoom room) : Admission
{
    private readonly Dictionary<ulong, Comparison> _running = [];

    public override bool IsBusy => _running.Count > 0;

    public override void AddRoutes(Routes routes) => routes.On<CoordinationMessage.DigestRead>((at, answer) => Received(at.From, answer));

    public override OperationError? Refused(KeyRequest request, OperationError error)
    {
        if (error.Problem != OperationProblem.ContextNotSeen || request is not CommandRead || !shard.IsFull) return error;
        if (room.CanCatchUp(request.Hosted)) return error;

        // The digest of a large key would need a scan in slices.
        if (request.Hosted.Replica.IsLarge(request.Key)) request.Resume(RefusalReason.NotSynced);
        else Begin(request);
        return null;
    }

    public override void Tick()
    {
        foreach (var (call, comparison) in _running) Continue(call, comparison);
    }

    private void Begin(KeyRequest read)
    {
        var hosted = read.Hosted;
        var r = read.Command.Barrier ?? 1;
        var terms = new RoundTerms
        {
            Needed = shard.Rules.IsBehind(hosted.Protocol, read.RingVersion) ? r : r - 1,
            HedgeAfter = TimeSpan.Zero,
            Patience = WriteOptions.PatienceOf(read.EndsAt - shard.Now),
        };
        var question = new CoordinationMessage.ReadDigest(shard.NextNumber(), read.Key, read.RingVersion);
        var round = new Round(shard, hosted.BarrierPeers.Nodes, terms, peer => shard.Effects.Send(peer, hosted.Address, question));
        var comparison = new Comparison(read, shard.Rules.DigestOf(hosted.Replica.SnapshotOf(read.Key)), round);
        _running.Add(question.Call, comparison);
        Continue(question.Call, comparison);
    }

    private void Received(NodeName from, CoordinationMessage.DigestRead answer)
    {
        if (!_running.TryGetValue(answer.Call, out var comparison)) return;
        if (answer.Digest == comparison.Digest && !answer.Behind) comparison.Round.Receive(from, DotSet.Empty);
        else comparison.Round.Decline(from, DotSet.Empty);
        Continue(answer.Call, comparison);
    }

    private void Continue(ulong call, Comparison comparison)
    {
        var (read, _, round) = comparison;
        if (!round.HasEnded)
        {
            round.Continue();
            return;
        }

        _running.Remove(call);
        read.Prerequisite = read.Prerequisite with { IsWaived = round.IsWon };
        read.Resume(round.IsWon ? null : RefusalReason.NotSynced);
    }

    /// <summary>A read, the digest of its key on this node, and the peers that have the same.</summary>
    private sealed record Comparison(KeyRequest Read, UInt128 Digest, Round Round);
}
