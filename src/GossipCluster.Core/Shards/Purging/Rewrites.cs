using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>Lets the first primary give each edited key its <see cref="IRewriter.Rewrite"/>, one batch at a time.</summary>
internal sealed class Rewrites(ShardContext shard, SlicedWork work, KeyRequests requests) : ShardPart
{
    // Bounds the time for which a batch holds its keys. A larger document has its own batch, and may need several writes.
    private const int BatchBytesMax = 1 << 20;

    private readonly Queue<RewriteBatch> _batches = [];

    public override bool IsBusy => _batches.Count > 0;

    public override void AddRoutes(Routes routes) => routes.On<HoldReply>((at, reply) =>
    {
        if (_batches.TryPeek(out var batch)) batch.Receive(at.From, reply);
    });

    public override void Tick()
    {
        while (_batches.TryPeek(out var batch))
        {
            batch.Continue();
            if (!batch.HasEnded) return;
            _batches.Dequeue();
        }
    }

    /// <summary>Goes on until no document has a value that the present writes have changed, removed or won against.</summary>
    public IEnumerable<PurgeWait> UntilRewritten(HostedReplica hosted) =>
        Catalog.Types.Where(type => type.Rewriter is not null).SelectMany(type => UntilRewritten(hosted, type));

    private IEnumerable<PurgeWait> UntilRewritten(HostedReplica hosted, TypeDefinition type)
    {
        if (hosted.Protocol.Role.Primaries[0] != shard.Self) yield break;

        HashSet<Key>? open = null;
        while (open is not { Count: 0 })
        {
            List<Key>? edited = null;
            work.AddWalk(async slicer => edited = await FindEdited(hosted.Replica, type, open, slicer), endsAt: TimeSpan.MaxValue);
            while (edited is null) yield return open is null ? PurgeWait.Work : PurgeWait.Rewrites;

            open = [.. edited.Where(key => BytesOf(hosted, key) > BatchBytesMax)];
            var batches = InBatches(hosted, edited).Select(keys => new RewriteBatch(shard, hosted, type, keys, requests)).ToList();
            batches.ForEach(_batches.Enqueue);
            while (batches is [.., { HasEnded: false }]) yield return PurgeWait.Rewrites;

            open.UnionWith(batches.SelectMany(batch => batch.Unwritten));
        }
    }

    private static long BytesOf(HostedReplica hosted, Key key) => hosted.Replica.Durable.EntryOf(key).ByteCount;

    private static async Sliced<List<Key>> FindEdited(Replica replica, TypeDefinition type, HashSet<Key>? among, Slicer slicer)
    {
        List<Key> edited = [];
        for (var position = 0UL; position < KeyTable.WalkEnd;)
        {
            var keys = replica.Durable.Keys.Walk(position, out _, out position).ToArray();
            foreach (var entry in keys.Where(entry => among?.Contains(entry.Key) != false && entry.Type == type.Type))
            {
                var tree = await replica.LoadAtLast(entry, slicer);
                if (!tree.IsEmpty && await type.Rewriter!.IsNeededBy(tree, slicer)) edited.Add(entry.Key);
            }

            await slicer.Visit(keys.Length * Slicer.LookupBytes);
        }

        return edited;
    }

    private static IEnumerable<List<Key>> InBatches(HostedReplica hosted, List<Key> keys)
    {
        List<Key> batch = [];
        var byteCount = 0L;
        foreach (var key in keys)
        {
            var bytes = BytesOf(hosted, key);
            if (batch.Count == HoldRequest.KeysMax || (batch.Count > 0 && byteCount + bytes > BatchBytesMax))
            {
                yield return batch;
                batch = [];
                byteCount = 0;
            }

            batch.Add(key);
            byteCount += bytes;
        }

        if (batch.Count > 0) yield return batch;
    }
}
