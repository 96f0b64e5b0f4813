using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Actors.Store;

/// <summary>Fetches copies of replicas from the shards, for backups.</summary>
internal sealed class StoreExports(RunningShards shards) : IExports
{
    public async IAsyncEnumerable<ExportPart?> ExportAsync(
        ReplicaAddress replica, ImmutableArray<UInt128> known, bool withDevices, [EnumeratorCancellation] CancellationToken cancel)
    {
        var state = shards.Current;
        if (!state.TakesRequests)
        {
            yield return null;
            yield break;
        }

        Func<Key, bool>? isRecord = withDevices ? key => DeviceRecords.Includes(key) : null;
        var asked = AskAsync((shard, reply) => shard.Exports.Begin(reply, replica, known, isRecord));
        try
        {
            while (true)
            {
                var part = await asked.WaitAsync(cancel);
                yield return part;
                if (part is not { Next: { } next }) yield break;

                asked = AskAsync((shard, reply) => shard.Exports.Continue(reply, part.Export, next));
            }
        }
        finally
        {
            _ = EndIfUnreadAsync(asked);
        }

        async Task EndIfUnreadAsync(Task<ExportPart?> last)
        {
            if (await last is not { Next: not null } part) return;
            state.ShardOf(replica.Partition).Tell(new ShardCommand(shard => shard.Parts.Exports.End(part.Export)), ActorRefs.NoSender);
        }

        Task<ExportPart?> AskAsync(Action<ShardParts, IReply<ExportPart?>> start) => shards.AskAsync(state, replica.Partition, start);
    }
}
