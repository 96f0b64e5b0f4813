using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Commands that have run on the drafts, and the proposal with their changes.</summary>
internal sealed record DraftedBatch(List<ClientCommand> Commands, Proposal Proposal, bool HasChanges);

/// <summary>Runs the commands of a <see cref="Proposer"/> on drafts, which no reader sees before they are chosen.</summary>
/// <remarks>Its changes are named with <paramref name="id"/>, which is also the proposer's name in its terms.</remarks>
internal sealed class Drafter(ConsensusParts parts, HostedReplica hosted, ReplicaId id)
{
    private const int BatchBytesMax = 1 << 20;

    // All commands of a batch wait for its last one, which may be a slow script.
    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromMilliseconds(50);

    private readonly ShardContext _shard = parts.Shard;
    private readonly Drafts _drafts = hosted.Replica.NewDrafts(id);

    public ReplicaId Id => id;

    public void ForgetIdle() => _drafts.ForgetIdle();

    /// <summary>Runs the first commands, as many as fit into one batch.</summary>
    public async Sliced<DraftedBatch> Run(List<ClientCommand> commands, Term term, long sequence, Slicer slicer)
    {
        var refusedUpTo = _shard.RefusedUpTo;
        hosted.Replica.Ballots.Proposers[id] = refusedUpTo;
        _drafts.Start();

        var endsAt = _shard.Now + BatchTimeMax;
        var bytes = 0L;
        var count = 0;
        while (count < commands.Count && bytes < BatchBytesMax && _shard.Now < endsAt)
        {
            var command = commands[count];
            command.Result = parts.IsAwaited(command) ? await Run(command, slicer) : default;
            bytes += BytesOf(command.Result);
            count++;
        }

        var (proposal, deltas) = _drafts.End(term, sequence, refusedUpTo);
        return new DraftedBatch(commands[..count], proposal, HasChanges: deltas.Count > 0);
    }

    private static long BytesOf(DraftResult result) =>
        (result.Staged.Delta?.Bytes.Length ?? 0) + (result.State?.Bytes.Length ?? 0)
        + (result.Staged.Replies?.Sum(reply => reply.Size) ?? 0);

    private async Sliced<DraftResult> Run(ClientCommand command, Slicer slicer)
    {
        var write = command.Write;
        var context = _shard.Complete(command.Context);
        var now = context.Now.ToUnixTimeMilliseconds();
        if (parts.Rules.DeletesExpired) await _drafts.DeleteIfExpired(write.Key, now, slicer);

        var staged = context.Id is { } writeId && hosted.Protocol.Settling.IsExpired(writeId)
            ? new StageResult(null, new OperationError(OperationProblem.Expired, ReplicaProtocol.ExpiredId, write.Type), null)
            : await _drafts.Run(write.Type, write.Key, write.Operation, context, slicer);
        var clock = _drafts.Clock;
        var returnsState = write.ReturnValue && staged is { Error: null, Replies: null };
        return new DraftResult(staged, clock, returnsState ? await _drafts.ValueStateOf(write.Key, now, slicer) : null);
    }
}
