using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Actors.Store;

/// <summary>Fetches copies of replicas from the shards, for backups.</summary>
internal sealed class StoreExports(RunningShards shards) : IExports
{
    public async IAsyncEnumerable<ExportPart?> ExportAsync(ReplicaAddress replica, ImmutableArray<UInt128> known, [EnumeratorCancellation] CancellationToken cancel)
    {
        var state = shards.Current;
        var part = state.TakesRequests ? await AskAsync((shard, reply) => shard.Exports.Begin(reply, replica, known)) : null;
        yield return part;
        while (part is { Next: { } next } before)
            yield return part = await AskAsync((shard, reply) => shard.Exports.Continue(reply, before.Export, next));

        Task<ExportPart?> AskAsync(Action<ShardParts, IReply<ExportPart?>> start) =>
            shards.AskAsync(state, replica.Partition, start).WaitAsync(cancel);
    }
}
