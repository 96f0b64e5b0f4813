using System.Collections.Immutable;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>Continues a read in other regions if the own one has no up-to-date primary, or lacks a part of the client's context.</summary>
/// <remarks>
/// The states of all regions are joined, so the read still includes what its own region has acknowledged. A read that is
/// <see cref="ReadQuorum.InAllRegions"/> asks every region in turn.
/// </remarks>
internal sealed class RegionRead(ShardContext shard, HostedReplica hosted, ReadQuorum quorum, TimeSpan endsAt)
{
    private readonly long _ringVersion = shard.View.Ring.Version;

    // The own region's outcome and the states of all regions so far; null while the own region is being asked.
    private (ReadOutcome Outcome, ReadOutcome.Found Found)? _earlier;

    /// <summary>The region that is being asked.</summary>
    public RegionRoute Route { get; private set; }

    /// <summary>If another region is asked too, only a state from the own one shows what was deleted there.</summary>
    public bool NeedsState => hosted.Regions.Length > 1;

    /// <summary>Returns the outcome of the whole read, or null if it goes on with <see cref="NextCoordination"/>.</summary>
    /// <param name="outcome">The outcome in the region that was asked.</param>
    /// <param name="asked">The coordination there.</param>
    public ReadOutcome? Conclude(ReadOutcome outcome, ReadCoordination asked)
    {
        var needsAll = quorum.InAllRegions && (!Route.IsOwn || hosted.Regions.Length > 1);
        if (needsAll && FailureInAllRegions(outcome, asked.SoFar) is { } failure) return failure;

        var isOver = (!needsAll && IsEnough(outcome)) || shard.Now >= endsAt;
        var next = isOver ? null : Route.Next(hosted);
        if (next is null && Route.IsOwn) return outcome;

        var (own, found) = _earlier ?? (outcome, asked.SoFar);
        found = found with { States = WithEarlier(asked.SoFar.States) };
        if (next is null) return IsAnswer(outcome) || IsAnswer(own) ? found : own;

        Route = next.Value;
        _earlier = (IsAnswer(outcome) ? outcome : own, found);
        return null;
    }

    /// <summary>Creates the coordination for the next region.</summary>
    public ReadCoordination NextCoordination()
    {
        // If the own region has an answer, the client gets it in time even if the other one is silent.
        var left = endsAt - shard.Now;
        var timeout = left - (left / 4);
        var options = new ReadOptions { HedgeDelay = LatencyEstimate.RemoteHedgeDelay, RequestTimeout = timeout, HasToken = true };
        return new ReadCoordination(Route.NodesOf(hosted), quorum with { Pr = 0 }, shard.Rules.OptionsFor(options));
    }

    /// <summary>The states from the regions that were asked before, and these.</summary>
    public ImmutableArray<object> WithEarlier(ImmutableArray<object> states) =>
        _earlier is var (_, found) ? found.States.AddRange(states) : states;

    private static bool IsAnswer(ReadOutcome outcome) => outcome is ReadOutcome.Found or ReadOutcome.NotFound;

    /// <summary>Null if the region that was asked has done its part, and the next one can be asked.</summary>
    private ReadOutcome? FailureInAllRegions(ReadOutcome outcome, ReadOutcome.Found found)
    {
        if (!IsAnswer(outcome) && outcome is not ReadOutcome.Unsatisfied { Kind: UnmetQuorum.Token }) return outcome;
        if (_ringVersion != shard.View.Ring.Version) return new ReadOutcome.Unsatisfied(UnmetQuorum.Region, 0, quorum.R);

        var needed = Route.IsOwn ? 0 : Math.Min(quorum.R, Candidates.Count(Route.NodesOf(hosted).Primaries));
        if (found.UpToDate < needed) return new ReadOutcome.Unsatisfied(UnmetQuorum.Region, found.UpToDate, needed);

        var next = Route.Index + 1;
        if (next == hosted.Regions.Length) return null;
        if (hosted.Regions[next].FirstReachablePrimary is null) return new ReadOutcome.Unsatisfied(UnmetQuorum.Region, 0, quorum.R);
        return shard.Now >= endsAt ? new ReadOutcome.TimedOut(found.Copies) : null;
    }

    /// <summary>Other regions cannot make up for a strict quorum or a timeout in the own one.</summary>
    private bool IsEnough(ReadOutcome outcome) => outcome switch
    {
        ReadOutcome.Found found => found.UpToDate > 0,
        ReadOutcome.NotFound none => none.UpToDate > 0,
        _ => Route.IsOwn && outcome is not ReadOutcome.Unsatisfied { Kind: UnmetQuorum.Token },
    };
}
