using System.Collections.Immutable;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Continues a read in other regions if the own one has no up-to-date primary, or lacks a part of the client's context.</summary>
/// <remarks>
/// The states of all regions are joined, so the read still includes what its own region has acknowledged. A read that is
/// <see cref="ReadQuorum.InAllRegions"/> asks every region in turn.
/// </remarks>
internal sealed class RegionReads(ShardContext shard)
{
    /// <summary>Returns the outcome of the whole read, or null if it has a new <see cref="RunningRead.Machine"/> to start.</summary>
    public ReadOutcome? Conclude(RunningRead read, ReadOutcome outcome)
    {
        var isFirst = read.Earlier is null;
        var needsAll = read.Command.Quorum.InAllRegions && (!isFirst || read.Hosted.Regions.Length > 1);
        if (needsAll && FailureInAllRegions(read, outcome) is { } failure) return failure;
        var next = (!needsAll && IsEnough(outcome, isFirst)) || shard.Now >= read.EndsAt ? -1 : read.Hosted.RegionAfter(read.Region);
        if (next < 0 && isFirst) return outcome;

        var (own, found) = read.Earlier ?? (outcome, read.Machine.SoFar);
        found = found with { States = WithEarlier(read, read.Machine.SoFar.States) };
        if (next < 0) return IsAnswer(outcome) || IsAnswer(own) ? found : own;

        // If the own region has an answer, the client gets it in time even if the other one is silent.
        var left = read.EndsAt - shard.Now;
        var options =
            new ReadOptions { HedgeDelay = LatencyEstimate.RemoteHedgeDelay, RequestTimeout = left - (left / 4), HasToken = true };
        (read.Region, read.Earlier) = (next, (IsAnswer(outcome) ? outcome : own, found));
        read.Machine =
            new ReadCoordination(read.Hosted.Regions[next], read.Command.Quorum with { Pr = 0 }, shard.Rules.OptionsFor(options));
        return null;
    }

    /// <summary>The states from the regions that were asked before, and these.</summary>
    public static ImmutableArray<object> WithEarlier(RunningRead read, ImmutableArray<object> states) =>
        read.Earlier is var (_, found) ? found.States.AddRange(states) : states;

    /// <summary>Null if the region that was asked has done its part, and the next one can be asked.</summary>
    private ReadOutcome? FailureInAllRegions(RunningRead read, ReadOutcome outcome)
    {
        if (!IsAnswer(outcome) && outcome is not ReadOutcome.Unsatisfied { Kind: UnmetQuorum.Token }) return outcome;
        var (regions, r, found) = (read.Hosted.Regions, read.Command.Quorum.R, read.Machine.SoFar);
        if (read.RingVersion != shard.View.Ring.Version) return new ReadOutcome.Unsatisfied(UnmetQuorum.Region, 0, r);

        var needed = read.Region == 0 ? 0 : Math.Min(r, Candidates.Count(regions[read.Region].Primaries));
        if (found.UpToDate < needed) return new ReadOutcome.Unsatisfied(UnmetQuorum.Region, found.UpToDate, needed);
        if (read.Region == regions.Length - 1) return null;
        if (regions[read.Region + 1].FirstReachablePrimary is null) return new ReadOutcome.Unsatisfied(UnmetQuorum.Region, 0, r);
        return shard.Now >= read.EndsAt ? new ReadOutcome.TimedOut(found.Copies) : null;
    }

    private static bool IsAnswer(ReadOutcome outcome) => outcome is ReadOutcome.Found or ReadOutcome.NotFound;

    /// <summary>Other regions cannot make up for a strict quorum or a timeout in the own one.</summary>
    private static bool IsEnough(ReadOutcome outcome, bool isFirst) => outcome switch
    {
        ReadOutcome.Found found => found.UpToDate > 0,
        ReadOutcome.NotFound none => none.UpToDate > 0,
        _ => isFirst && outcome is not ReadOutcome.Unsatisfied { Kind: UnmetQuorum.Token },
    };
}
