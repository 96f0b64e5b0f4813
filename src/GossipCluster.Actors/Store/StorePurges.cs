using Akka.Actor;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Shards.Purging;

namespace GossipCluster.Actors.Store;

/// <summary>Passes the steps of a purge to the shards and to the storage.</summary>
internal sealed class StorePurges(RunningShards shards) : IPurges
{
    private const int RewritesMax = 8;

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<Guid, Task> _rewrites = [];
    private IActorRef _storage = ActorRefs.Nobody;

    /// <summary>The node has started a new storage. The one before will not answer, so its rewrites begin again.</summary>
    public void Use(IActorRef storage)
    {
        lock (_gate)
        {
            _storage = storage;
            _rewrites.Clear();
        }
    }

    public async ValueTask<PurgeWait?> AdvanceAsync(Guid purge, PurgeStep purgeStep, CancellationToken cancel)
    {
        if (shards.Current.Shards.IsEmpty) return null;
        if (purgeStep != PurgeStep.Files)
        {
            var waits = shards.AskAllAsync<PurgeWait?>((parts, reply) => reply.Send(parts.Purges.Advance(purge.ToString(), purgeStep)));
            return (await waits.WaitAsync(cancel))?.Max();
        }

        if (RewriteOf(purge) is not { IsCompleted: true } rewrite) return PurgeWait.Work;
        await rewrite;
        return PurgeWait.Nothing;
    }

    private Task RewriteOf(Guid purge)
    {
        lock (_gate)
        {
            if (_rewrites.TryGetValue(purge, out var rewrite)) return rewrite;
            if (_rewrites.Count == RewritesMax && _rewrites.GetAt(0).Value.IsCompleted) _rewrites.RemoveAt(0);
            if (_rewrites.Count == RewritesMax) throw new IOException($"{RewritesMax} other purges are running.");

            rewrite = RewriteAsync(_storage);
            _rewrites.Add(purge, rewrite);
            return rewrite;
        }
    }

    /// <summary>Leaves nothing in the files but what the replicas hold now, and later changes.</summary>
    internal static async Task RewriteAsync(IActorRef storage)
    {
        // The journal keeps the last row that it has cut. Deleting a fact that does not exist makes that row a harmless one.
        var marked = await storage.Ask(new StorageProtocol.PutFact("purge", Value: default), CancellationToken.None);
        if (marked is StorageProtocol.FactNotPut refused) throw new IOException(refused.Reason);

        var rewritten = await storage.Ask<StorageProtocol.FilesRewritten>(StorageProtocol.RewriteFiles.Instance, CancellationToken.None);
        if (rewritten.Problem is { } problem) throw new IOException(problem);
    }
}
