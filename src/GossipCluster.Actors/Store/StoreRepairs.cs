using Akka.Actor;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>Passes requests about sync, hints and handoff to the shards.</summary>
internal sealed class StoreRepairs(RunningShards shards) : IRepairs
{
    /// <inheritdoc/>
    public async ValueTask<NodeEntropy?> EntropyAsync(CancellationToken cancel)
    {
        var state = shards.Current;
        if (state.Shards.IsEmpty) return null;
        var pending = state.TellAll(() => new PendingEntropy()).Select(request => request.Task);
        if (await AllOfAsync(pending, RunningShards.ReportTimeout, cancel) is not { } parts) return null;
        return new NodeEntropy(
            state.Status.Name,
            [.. parts.SelectMany(part => part!.Replicas).OrderBy(replica => (replica.N, replica.Partition))],
            parts.Select(part => part!.Repair).Aggregate((a, b) => a + b),
            parts.Select(part => part!.Hints).Aggregate((a, b) => a + b));
    }

    /// <inheritdoc/>
    public async ValueTask<(DataValue? Value, DotSet Clock)?> CopyAsync(Key key, int n, CancellationToken cancel)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return null;
        var pending = new PendingCopy(state.AddressOf(key, n), key);
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        return (await AllOfAsync([pending.Task], RunningShards.ReportTimeout, cancel))?[0];
    }

    /// <inheritdoc/>
    public ValueTask<ConvergenceReply?> ConvergenceAsync(TokenPlace place, DotSet clock, TimeSpan wait)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return ValueTask.FromResult<ConvergenceReply?>(null);
        var pending = new PendingConvergence(new ReplicaAddress(place.N, state.View!.Ring.PartitionOf(place.KeyHash)), clock, wait);
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        if (shards.HaveChanged(state)) pending.Abandon();
        return new ValueTask<ConvergenceReply?>(pending.Task);
    }

    /// <inheritdoc/>
    public async ValueTask<int?> HintsLeftAsync(TimeSpan wait, CancellationToken cancel)
    {
        var waits = shards.Current.TellAll(() => new PendingHints(wait)).Select(request => request.Task);
        return await AllOfAsync(waits, wait + RunningShards.ReportTimeout, cancel) is { } left ? left.Sum() : null;
    }

    /// <summary>All replies, or null if one of them is null or does not arrive in time.</summary>
    private static async Task<T[]?> AllOfAsync<T>(IEnumerable<Task<T>> answers, TimeSpan patience, CancellationToken cancel)
    {
        try
        {
            var all = await Task.WhenAll(answers).WaitAsync(patience, cancel);
            return all.Any(answer => answer is null) ? null : all;
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public void SyncNow() => shards.Current.TellAll(() => ShardProtocol.SyncAll.Instance);

    /// <inheritdoc/>
    public void PauseHandoff(bool isPaused) => shards.Current.TellAll(() => new ShardProtocol.PauseHandoff(isPaused));

    /// <inheritdoc/>
    public void DropHints() => shards.Current.TellAll(() => ShardProtocol.DropHints.Instance);

    /// <summary>What this node still has to hand off and to receive; null if it cannot tell yet.</summary>
    /// <exception cref="AskTimeoutException">A shard did not reply within <paramref name="timeout"/>.</exception>
    public async ValueTask<HandoffState?> HandoffAsync(TimeSpan timeout, CancellationToken cancel)
    {
        if (shards.Current is not { Shards: { IsEmpty: false } all, View: not null }) return null;
        var answers = await Task.WhenAll(all.Select(shard => shard.Ask<HandoffProgress>(ShardProtocol.AskHandoff.Instance, timeout, cancel)));

        // Some shards have not received the new ring yet, so their handoff has not started.
        if (answers.Select(answer => answer.RingVersion).Distinct().Count() > 1) return null;
        return new HandoffState(answers[0].HasLeft, answers[0].RingVersion, answers.Sum(answer => answer.Replicas), answers.Sum(answer => answer.Keys), answers.Sum(answer => answer.Unsynced));
    }
}
