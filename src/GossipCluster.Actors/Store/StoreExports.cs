using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>Fetches copies of replicas from the shards, for backups.</summary>
internal sealed class StoreExports(RunningShards shards) : IExports
{
    /// <inheritdoc/>
    public async IAsyncEnumerable<ExportPart?> ExportAsync(ReplicaAddress replica, ImmutableArray<UInt128> known, [EnumeratorCancellation] CancellationToken cancel)
    {
        var state = shards.Current;
        var first = new PendingExport(replica, known);
        if (!state.TakesRequests)
        {
            yield return null;
            yield break;
        }

        var shard = state.ShardOf(replica.Partition);
        shard.Tell(first, ActorRefs.NoSender);
        if (shards.HaveChanged(state)) first.Abandon();
        var part = await first.Task.WaitAsync(cancel);
        while (true)
        {
            yield return part;
            if (part is null || part.Next == part.KeyCount) yield break;
            var next = new PendingExportPart(part);
            shard.Tell(next, ActorRefs.NoSender);
            if (shards.HaveChanged(state)) next.Abandon();
            part = await next.Task.WaitAsync(cancel);
        }
    }
}
