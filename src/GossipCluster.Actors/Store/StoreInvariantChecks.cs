using GossipCluster.Actors.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>Lets all shards check the invariants of their replicas.</summary>
internal sealed class StoreInvariantChecks(RunningShards shards) : IInvariantChecks
{
    /// <inheritdoc/>
    public async ValueTask<NodeInvariants?> CheckInvariantsAsync(TimeSpan wait, CancellationToken cancel)
    {
        var state = shards.Current;
        if (state.Shards.IsEmpty) return null;
        var pending = state.TellAll(() => new PendingInvariantCheck(wait)).Select(request => request.Task);
        var parts = await Task.WhenAll(pending).WaitAsync(wait, cancel);
        return Array.Exists(parts, part => part is null)
            ? throw new TimeoutException("Too many invariant checks are waiting.")
            : new NodeInvariants(state.Status.Name, [.. parts.SelectMany(part => part!).OrderBy(replica => (replica.N, replica.Partition))]);
    }
}
