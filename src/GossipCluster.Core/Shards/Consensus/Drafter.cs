using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Commands that have run on the drafts, and the proposal with their changes.</summary>
internal sealed record DraftedBatch(List<ClientCommand> Commands, Proposal Proposal);

/// <summary>Runs the commands of a <see cref="Proposer"/> on drafts, which no reader sees before they are chosen.</summary>
/// <remarks>
/// Its changes are named with <paramref name="id"/>, which is also the proposer's name in its terms. So each proposer adds a replica id to
/// the clocks. With the node's usual id, a draft and a plain increment could both replace the same share of a counter. The id is not
/// compacted until a later term has opened, because its last proposal may still be chosen until then.
/// <para>
/// The draft of an expired key first deletes that key, so that a later proposer whose time is behind does not find it again. An uncommitted
/// proposal delays settling, which could otherwise delete an expired key that the proposal renews.
/// </para>
/// </remarks>
internal sealed class Drafter(ConsensusParts parts, HostedReplica hosted, ReplicaId id)
{
    private const int BatchBytesMax = 1 << 20;

    // All commands of a batch wait for its last one, which may be a slow script.
    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromMilliseconds(50);

    private readonly ShardContext _shard = parts.Shard;
    private readonly Drafts _drafts = hosted.Replica.NewDrafts(id);

    public ReplicaId Id => id;

    public void ForgetIdle() => _drafts.ForgetIdle();

    /// <summary>The last batch holds up settling no longer. If it may still be chosen, its slot does.</summary>
    public void EndBatch() => hosted.Replica.Ballots.Proposers[id] = null;

    /// <summary>Runs the first commands, as many as fit into one batch.</summary>
    public async Sliced<DraftedBatch> Run(List<ClientCommand> commands, Term term, long sequence, Slicer slicer)
    {
        var refusedUpTo = _shard.RefusedUpTo;
        hosted.Replica.Ballots.Proposers[id] = refusedUpTo;
        _drafts.Start();

        var limit = GrowthLimit.For(parts, hosted, _drafts);
        var endsAt = _shard.Now + BatchTimeMax;
        var bytes = 0L;
        var count = 0;
        while (count < commands.Count && bytes < BatchBytesMax && _shard.Now < endsAt)
        {
            var command = commands[count];
            hosted.Protocol.Commit.WorksFor = command.Request;
            var start = _drafts.Savepoint;
            command.Result = parts.IsAwaited(command) ? await TryRun(command, slicer) : default;
            if (limit?.TryAdmit(command.Write.Operation, start) == false)
            {
                await _drafts.RollBack(start, slicer);
                command.Result = new DraftResult { Refusal = limit.Refusal };
            }

            command.Events = _drafts.Events.Take();
            bytes += BytesOf(command.Result);
            for (var i = start.DeltaCount; i < _drafts.Deltas.Count; i++) bytes += _drafts.Deltas[i].Bytes.Length;
            count++;
        }

        var (proposal, deltas) = _drafts.End(term, sequence, refusedUpTo);
        EndWaitsFor(deltas, commands);
        return new DraftedBatch(commands[..count], proposal);
    }

    private static long BytesOf(DraftResult result) => (result.State?.Bytes.Length ?? 0) + (result.Staged.Result?.Size ?? 0);

    /// <summary>A command can only wait for changes of later batches. So it does not wait for a key that this batch changes.</summary>
    private static void EndWaitsFor(List<Delta> deltas, List<ClientCommand> commands)
    {
        HashSet<Key>? changed = null;
        foreach (var command in commands.Where(command => command.Result.Awaited is not null))
        {
            changed ??= [.. deltas.Select(delta => delta.Key)];
            if (!changed.Overlaps(command.Result.Awaited!)) continue;

            var runsAgain = command.Write.Operation is ReturningOperation { Patience.RunsAgain: true };
            command.Result = runsAgain ? command.Result with { IsOutdated = true } : command.Result with { Awaited = null };
        }
    }

    /// <summary>If the disk does not deliver a cold key, the command has no effect here. The next primary can propose it.</summary>
    private async Sliced<DraftResult> TryRun(ClientCommand command, Slicer slicer)
    {
        var start = _drafts.Savepoint;
        try
        {
            return await Run(command, slicer);
        }
        catch (RowUnavailableException)
        {
            await _drafts.RollBack(start, slicer);
            return new DraftResult { Refusal = RefusalReason.NotSynced };
        }
    }

    private async Sliced<DraftResult> Run(ClientCommand command, Slicer slicer)
    {
        var write = command.Write;
        var context = _shard.Complete(command.Context);
        var now = context.Now.ToUnixTimeMilliseconds();
        if (parts.Rules.DeletesExpired) await _drafts.DeleteIfExpired(write.Key, now, slicer);
        if (context.Id is { } writeId && hosted.Protocol.Settling.IsExpired(writeId))
        {
            var expired = new OperationError(OperationProblem.Expired, ReplicaProtocol.ExpiredId, write.Type);
            return new DraftResult(new StageResult(null, expired, null), _drafts.Clock, State: null);
        }

        if (write.Key.IsAtomic) return await parts.Buckets.Run(hosted, _drafts, write, context, slicer);

        var staged = await _drafts.Run(write.Type, write.Key, write.Operation, context, slicer);
        return await DraftResult.Of(_drafts, write, staged, now, slicer);
    }
}
