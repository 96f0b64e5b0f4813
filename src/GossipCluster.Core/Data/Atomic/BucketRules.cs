namespace GossipCluster.Core.Data.Atomic;

/// <summary>The rules of atomic buckets that the simulator breaks, to show that its checks need them.</summary>
internal sealed record BucketRules
{
    public static readonly BucketRules Standard = new();

    /// <summary>A request that is stopped or refused takes back what it has changed.</summary>
    public bool RollsBack { get; init; } = true;

    /// <summary>A request that has taken effect returns its earlier replies when it is sent again.</summary>
    public bool FindsReceipts { get; init; } = true;

    /// <summary>A repeated request leaves a receipt even without a change, because its first attempt may still arrive.</summary>
    public bool FencesEarlierAttempts { get; init; } = true;

    /// <summary>No element is moved for a waiting client whose node the proposer cannot reach.</summary>
    public bool SkipsMovesOfAbsentNodes { get; init; } = true;

    /// <summary>The key whose name is taken by an alias gets the name that has become free.</summary>
    public bool SwapsNames { get; init; } = true;

    /// <summary>An export waits until its replica has only whole transactions.</summary>
    public bool ExportsWaitForCut { get; init; } = true;

    /// <summary>A mark counts the changes of each run by themselves, because a restored file repeats numbers.</summary>
    public bool KeepsRunsApart { get; init; } = true;

    /// <summary>A mark says up to which start it has dropped runs.</summary>
    public bool RemembersDroppedRuns { get; init; } = true;

    /// <summary>A mark has the refusals, because the reply can be lost.</summary>
    public bool StoresRefusals { get; init; } = true;

    /// <summary>A request of a device counts only for the mark that it names.</summary>
    public bool ChecksMarkId { get; init; } = true;

    /// <summary>A mark that lacks outcomes which its device knows is lost.</summary>
    public bool ChecksRevision { get; init; } = true;

    /// <summary>A device is told of a restore before it gets any document.</summary>
    public bool ChecksEpoch { get; init; } = true;

    /// <summary>The tags in a reply include the changes of its own batch.</summary>
    public bool TagsFollowDrafts { get; init; } = true;

    /// <summary>Asked after each upload. If the mark were a second write, a crash could lose it.</summary>
    public Func<bool> StoresMarkWithChanges { get; init; } = static () => true;

    public DeviceSizes Devices { get; init; } = new();
}
