using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>An attempt of a decision has an unknown outcome, and the next one is due.</summary>
internal sealed record AttemptLost(RunningDecision Request) : ShardEffect;

/// <summary>Says when the client's node repeats a request that decides. See docs/deciding.md#retries.</summary>
internal static class Attempts
{
    /// <summary>The time between two attempts while a proposer is busy or being replaced.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan PauseWithoutMajority = TimeSpan.FromMilliseconds(100);

    // A last attempt needs some time for its vote.
    private static readonly TimeSpan AttemptTimeMin = TimeSpan.FromMilliseconds(100);

    /// <summary>After an unknown outcome, a request is repeated to its very end. Null if that has come.</summary>
    public static TimeSpan? AfterDoubt(TimeSpan now, TimeSpan endsAt) => now + AttemptTimeMin < endsAt ? now + Pause : null;

    /// <summary>After a refusal, the last part of the time is kept for the vote. Null if the client gets the refusal.</summary>
    public static TimeSpan? AfterRefusal(RefusalReason reason, WriteCommand command, TimeSpan now, TimeSpan endsAt)
    {
        var isBrief = Refusals.IsBrief(reason);
        if (reason == RefusalReason.MemoryFull || !(isBrief || command.WaitsForMajority)) return null;

        var next = now + (isBrief ? Pause : PauseWithoutMajority);
        var keptForVote = command.Timeout / (command.WaitsForMajority ? 8 : 2);
        return next < endsAt - keptForVote ? next : null;
    }
}
