using GossipCluster.Actors.Links;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Store;

/// <summary>Passes requests about sync, hints and handoff to the shards.</summary>
internal sealed class StoreRepairs(RunningShards shards, RegionTraffic traffic) : IRepairs
{
    public async ValueTask<NodeEntropy?> EntropyAsync(CancellationToken cancel)
    {
        var replies = shards.AskAllAsync<ShardEntropy>((shard, reply) => reply.Send(shard.Divergence.Measure()));
        if (await WithinAsync(replies, RunningShards.ReportTimeout, cancel) is not { } parts) return null;
        return new NodeEntropy(
            shards.Current.Status.Name,
            [.. parts.SelectMany(part => part.Replicas).OrderBy(replica => (replica.N, replica.Partition))],
            parts.Select(part => part.Repair).Aggregate((a, b) => a + b),
            parts.Select(part => part.Hints).Aggregate((a, b) => a + b))
        {
            Regions = RegionLag.Sum(parts.SelectMany(part => part.Regions)),
            Sent = traffic.Regions,
            DroppedIds = parts.Select(part => part.DroppedIds).Aggregate(DroppedIdsReport.Sum),
            RowCacheBytes = parts.Sum(part => part.RowCacheBytes),
        };
    }

    public async ValueTask<(DataValue? Value, DotSet Clock)?> CopyAsync(Key key, int n, CancellationToken cancel)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return null;
        var address = state.AddressOf(key, n);
        var copy = shards.AskAsync<(DataValue?, DotSet)?>(state, address.Partition, (shard, reply) =>
            reply.Send(shard.Replicas.Find(address)?.Replica is { } replica ? (replica.Read(key), replica.Clock) : (null, DotSet.Empty)));
        return await WithinAsync(copy, RunningShards.ReportTimeout, cancel);
    }

    public ValueTask<ConvergenceReply?> ConvergenceAsync(TokenPlace place, DotSet clock, TimeSpan wait)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return ValueTask.FromResult<ConvergenceReply?>(null);
        var address = new ReplicaAddress(place.N, state.View!.Ring.PartitionOf(place.KeyHash));
        return new(shards.AskAsync<ConvergenceReply>(state, address.Partition, (shard, to) => shard.Waits.Await(to, address, clock, wait)));
    }

    public async ValueTask<int?> HintsLeftAsync(TimeSpan wait, CancellationToken cancel)
    {
        if (shards.Current.Shards.IsEmpty) return 0;
        var left = shards.AskAllAsync<int?>((shard, reply) => shard.Hints.Await(reply, wait));
        return (await WithinAsync(left, wait + RunningShards.ReportTimeout, cancel))?.Sum();
    }

    /// <summary>The reply, or null if it does not arrive in time.</summary>
    private static async Task<T?> WithinAsync<T>(Task<T?> reply, TimeSpan patience, CancellationToken cancel)
    {
        try
        {
            return await reply.WaitAsync(patience, cancel);
        }
        catch (TimeoutException)
        {
            return default;
        }
    }

    public void SyncNow() => shards.TellAll(shard => shard.Parts.Syncs.RequestAll());

    public void PauseHandoff(bool isPaused) => shards.TellAll(shard => shard.PauseHandoff(isPaused));

    public void DropHints() => shards.TellAll(shard => shard.Parts.Hints.DropAll());

    /// <summary>What this node still has to hand off and to receive; null if it cannot tell within <paramref name="timeout"/>.</summary>
    public async ValueTask<HandoffState?> HandoffAsync(TimeSpan timeout, CancellationToken cancel)
    {
        if (shards.Current.View is null) return null;
        var replies = shards.AskAllAsync<HandoffProgress>((shard, reply) => reply.Send(shard.Handoff.Count()));
        if (await WithinAsync(replies, timeout, cancel) is not { } answers) return null;

        // Some shards have not received the new ring yet, so their handoff has not started.
        if (answers.Select(answer => answer.RingVersion).Distinct().Count() > 1) return null;
        return new HandoffState(
            answers[0].HasLeft, answers[0].RingVersion, answers.Sum(answer => answer.Replicas), answers.Sum(answer => answer.Keys),
            answers.Sum(answer => answer.Unsynced))
        {
            Moving = answers.Sum(answer => answer.Moving),
        };
    }
}
