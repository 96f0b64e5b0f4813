using Akka.Actor;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Actors.Store;

/// <summary>Passes requests about audits to the shards.</summary>
internal sealed class StoreAudits(RunningShards shards) : IAudits
{
    /// <inheritdoc/>
    public ValueTask<NodeAudits?> AuditsAsync(CancellationToken cancel) => AskAsync(starts: false, waits: false, RunningShards.ReportTimeout, cancel);

    /// <inheritdoc/>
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

    /// <inheritdoc/>
    public async ValueTask<bool> DamageAsync(Key key, int n, DamageKind? kind, bool onDisk)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return false;
        var pending = new PendingDamage(state.AddressOf(key, n), key, kind, onDisk);
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        return await pending.Task;
    }

    private async ValueTask<NodeAudits?> AskAsync(bool starts, bool waits, TimeSpan patience, CancellationToken cancel)
    {
        var state = shards.Current;
        if (state.Shards.IsEmpty) return null;
        var pending = state.TellAll(() => new PendingAudit(starts, waits)).Select(request => request.Task);
        var parts = await Task.WhenAll(pending).WaitAsync(patience, cancel);
        return new NodeAudits(state.Status.Name, [.. parts.SelectMany(part => part).OrderBy(status => (status.N, status.Partition))]);
    }
}
