using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Keeps a request for a cold key until its row is in the cache. If the disk is slow or fails, another node coordinates.</summary>
internal sealed class RowAdmission(ShardContext shard) : Admission
{
    // Another primary can read its own disk many times in this time.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<KeyRequest, TimeSpan> _waitingSince = [];

    public override bool IsBusy => _waitingSince.Count > 0;

    public override bool Admits(KeyRequest request)
    {
        var replica = request.Hosted.Replica;
        var key = replica.Durable.Keys.ColdCount == 0 ? request.Key : replica.Durable.HomeOf(request.Key);
        if (replica.Durable.Keys.ColdCount == 0 || replica.Durable.Cold.IsReady(replica.Pending.EntryOf(key)))
        {
            replica.Durable.Cold.Counts.Requests++;
            return true;
        }

        if (_waitingSince.TryAdd(request, shard.Now)) replica.Durable.WhenReady(key, isReady => Release(request, isReady));
        return false;
    }

    public override void Ended(KeyRequest request)
    {
        if (_waitingSince.Count > 0) _waitingSince.Remove(request);
    }

    public override void Tick()
    {
        foreach (var (request, since) in _waitingSince)
        {
            var hasOthers = request.Hosted.Protocol.Role.LocalPrimaries.Any(shard.Reachable.Contains);
            if (hasOthers && shard.Now - since >= Patience) Release(request, isReady: false);
        }
    }

    private void Release(KeyRequest request, bool isReady)
    {
        if (_waitingSince.Remove(request) && request.Phase == RequestPhase.Admitting)
            request.Resume(isReady ? null : RefusalReason.StorageUnavailable);
    }
}
