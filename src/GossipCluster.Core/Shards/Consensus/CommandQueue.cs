using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The commands of one proposer: those that wait, and those of the batch that is being decided.</summary>
/// <remarks>Each command leaves with one effect: <see cref="Chosen"/>, <see cref="Returned"/> or <see cref="InDoubt"/>.</remarks>
internal sealed class CommandQueue(ConsensusParts parts, HostedReplica hosted)
{
    private const int BatchCommandsMax = 512;

    private readonly List<ClientCommand> _waiting = [];

    // So many of the waiting commands came before the last barrier began.
    private int _beforeBarrierCount;

    /// <summary>From its draft until its fate is known; otherwise null.</summary>
    public DraftedBatch? Batch { get; private set; }

    public bool IsEmpty => _waiting.Count == 0 && Batch is null;

    /// <summary>True if no client waits for the batch any more.</summary>
    public bool IsBatchAbandoned => Batch?.Commands.Exists(parts.IsAwaited) == false;

    /// <summary>The commands that may run now. A later one could miss a plain write that has ended before it began.</summary>
    public List<ClientCommand> BeforeBarrier => _waiting[.._beforeBarrierCount];

    public void Add(ClientCommand command) => _waiting.Add(command);

    public void DropAbandoned() => _waiting.RemoveAll(command => !parts.IsAwaited(command));

    public void BeginBarrier()
    {
        Invariant.Require(Batch is null, "a batch begins after the fate of the last one is known");
        _beforeBarrierCount = Math.Min(_waiting.Count, BatchCommandsMax);
    }

    /// <summary>Returns false if the commands must run again: a client whose time ended meanwhile was told that nothing changed.</summary>
    public bool TryAdopt(DraftedBatch batch)
    {
        var count = batch.Commands.Count;
        Invariant.Require(Batch is null, "a proposer has one batch at a time");
        Invariant.Require(count <= _beforeBarrierCount, "a batch has only commands that came before its barrier");
        Invariant.Require(batch.Commands.SequenceEqual(_waiting.Take(count)), "a batch has the first waiting commands, in their order");
        Invariant.Require(!batch.Commands.Exists(command => command.IsProposed), "no command runs while its last draft may be chosen");
        if (batch.Commands.Exists(command => HasChanges(command) && !parts.IsAwaited(command))) return false;

        Batch = batch;
        _waiting.RemoveRange(0, count);
        foreach (var command in batch.Commands) command.IsProposed = HasChanges(command);
        return true;
    }

    /// <summary>The batch has changed nothing. Its commands are the first to run, and others may have been returned meanwhile.</summary>
    public void RunBatchAgain()
    {
        var commands = TakeBatch();
        foreach (var command in commands) command.IsProposed = false;
        _waiting.InsertRange(0, commands);
        _beforeBarrierCount = commands.Count;
    }

    /// <summary>So many acceptors have the changes of the batch.</summary>
    public void ReportChosen(int copies)
    {
        Invariant.Require(Batch is not null, "a batch that is chosen still has its commands");
        Invariant.Require(hosted.Replica.Ballots.Has(Batch.Proposal.Dots), "clients get their answers after the changes are durable");
        foreach (var command in TakeBatch()) Report(new Chosen(command, copies));
    }

    public void ReportInDoubt()
    {
        foreach (var command in TakeBatch()) Report(new InDoubt(command));
    }

    public void ReturnWaiting(RefusalReason reason)
    {
        foreach (var command in _waiting) Report(new Returned(command, reason));
        _waiting.Clear();
    }

    private static bool HasChanges(ClientCommand command) => command.Result.Staged.Delta is not null;

    private List<ClientCommand> TakeBatch()
    {
        var commands = Batch?.Commands ?? [];
        Batch = null;
        return commands;
    }

    private void Report(ShardEffect effect) => parts.Shard.Enqueue(hosted.Address, effect);
}
