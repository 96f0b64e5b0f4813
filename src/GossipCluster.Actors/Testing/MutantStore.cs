using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Actors.Testing;

/// <summary>A store that breaks one promise on purpose and keeps all others. It shows that the checks of histories notice such errors.</summary>
/// <remarks>It writes nothing after it has answered, because the checks compare the replicas once all clients have their answers.</remarks>
/// <param name="inner">A correct store.</param>
/// <param name="mutant">The promise to break.</param>
public sealed class MutantStore(IStore inner, Mutant mutant) : IStore
{
    /// <summary>One in this many writes is dropped, starting with the first.</summary>
    public const int DropOneOf = 3;

    private int _writes;

    /// <inheritdoc/>
    public ISchema Schema => inner.Schema;

    /// <inheritdoc/>
    public NodeStatus Status => inner.Status;

    /// <inheritdoc/>
    public async ValueTask<WriteReply> WriteAsync(WriteCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (mutant == Mutant.DropAcknowledged && (Interlocked.Increment(ref _writes) - 1) % DropOneOf == 0) return await PretendAsync(command);
        var reply = await inner.WriteAsync(command);
        if (mutant == Mutant.Resurrect && reply is WriteReply.Written) await ResurrectAsync(command);
        return reply;
    }

    /// <inheritdoc/>
    public ValueTask<ReadReply> ReadAsync(ReadCommand command) => inner.ReadAsync(command);

    /// <inheritdoc/>
    public IAsyncEnumerable<IReadOnlyList<string>?> KeysAsync(string type, string bucket, CancellationToken cancel) => inner.KeysAsync(type, bucket, cancel);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<string>?> BucketsAsync(string type, CancellationToken cancel) => inner.BucketsAsync(type, cancel);

    /// <inheritdoc/>
    public IAsyncEnumerable<IReadOnlyList<string>?> NamesInAsync(
        string type, string? bucket, int partition, PartitionWalk walk, CancellationToken cancel) =>
        inner.NamesInAsync(type, bucket, partition, walk, cancel);

    /// <inheritdoc/>
    public Task<QueryReply> QueryAsync(Query query, Func<ReadCommand, ValueTask<ReadReply>> read, CancellationToken cancel) =>
        inner.QueryAsync(query, read, cancel);

    /// <summary>Answers as if the write had succeeded, with the clock of a read.</summary>
    private async Task<WriteReply> PretendAsync(WriteCommand command)
    {
        var n = command.Quorum.N;
        return await inner.ReadAsync(new ReadCommand(command.Key, new ReadQuorum(n, 1, 0)) { Timeout = command.Timeout }) switch
        {
            ReadReply.Found found => new WriteReply.Written(n, found.Clock, command.ReturnValue ? found.Value : null),
            ReadReply.NotFound missing => new WriteReply.Written(n, missing.Clock, null),
            _ => await inner.WriteAsync(command),
        };
    }

    /// <summary>Adds the elements again that a write has removed from a set.</summary>
    private async Task ResurrectAsync(WriteCommand command)
    {
        if (command.Operation is not Operation.UpdateSet { Remove.Count: > 0 } update) return;

        var add = new Operation.UpdateSet(Add: update.Remove, Remove: []);
        await inner.WriteAsync(command with { Operation = add, Id = null, Observed = null, ReturnValue = false });
    }
}
