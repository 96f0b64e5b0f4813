using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Actors.Store;

/// <summary>Passes requests about audits and invariant checks to the shards.</summary>
internal sealed class StoreAudits(RunningShards shards) : IAudits
{
    private readonly DamageInjection _damage = new();

    public ValueTask<NodeAudits?> AuditsAsync(CancellationToken cancel) => AskAsync(starts: false, waits: false, RunningShards.ReportTimeout, cancel);

    public async ValueTask<NodeAudits?> AuditNowAsync(TimeSpan wait, CancellationToken cancel)
    {
        if (wait <= TimeSpan.Zero) return await AskAsync(starts: true, waits: false, RunningShards.ReportTimeout, cancel);
        try
        {
            return await AskAsync(starts: true, waits: true, wait, cancel);
        }
        catch (TimeoutException)
        {
            return await AuditsAsync(cancel);
        }
    }

    public async ValueTask<NodeInvariants?> CheckInvariantsAsync(TimeSpan wait, CancellationToken cancel)
    {
        if (shards.Current.Shards.IsEmpty) return null;
        var replies = shards.AskAllAsync<IReadOnlyList<ReplicaInvariants>>((shard, reply) => shard.Invariants.Begin(reply, wait));
        var parts = await replies.WaitAsync(wait, cancel) ?? throw new TimeoutException("Too many invariant checks are waiting.");
        return new(shards.Current.Status.Name, [.. parts.SelectMany(part => part).OrderBy(replica => (replica.N, replica.Partition))]);
    }

    public async ValueTask<bool> DamageAsync(Key key, int n, DamageKind? kind, bool onDisk)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return false;
        var address = state.AddressOf(key, n);
        return await shards.AskAsync<bool>(
            state, address.Partition, (shard, reply) => reply.Send(_damage.Inject(shard.Replicas.Find(address), key, kind, onDisk)));
    }

    private async ValueTask<NodeAudits?> AskAsync(bool starts, bool waits, TimeSpan patience, CancellationToken cancel)
    {
        var replies = shards.AskAllAsync<IReadOnlyList<AuditStatus>>((shard, reply) => shard.Audits.Request(reply, starts, waits));
        if (await replies.WaitAsync(patience, cancel) is not { } parts) return null;
        return new(shards.Current.Status.Name, [.. parts.SelectMany(part => part).OrderBy(status => (status.N, status.Partition))]);
    }
}
