namespace GossipCluster.Core.Data.Devices;

/// <summary>The rules for devices that the simulator breaks, to show that its checks need them.</summary>
internal sealed record DeviceSyncRules
{
    public static readonly DeviceSyncRules Standard = new();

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

    public DeviceSizes Sizes { get; init; } = new();
}
