namespace GossipCluster.Documents.Devices;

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

    /// <summary>A remembered sum counts only for the selection that has had it.</summary>
    public bool KeepsSumsApart { get; init; } = true;

    /// <summary>Only a change inside a selection ends its waits.</summary>
    public bool RoutesChanges { get; init; } = true;

    /// <summary>A change concerns the selections that had the document before, too.</summary>
    public bool NoticesLeavers { get; init; } = true;

    /// <summary>An index that is not built gives no answer, instead of an empty one.</summary>
    public bool WaitsForIndex { get; init; } = true;

    /// <summary>A written document must be in the selection before any step runs.</summary>
    public bool ChecksBefore { get; init; } = true;

    /// <summary>A written document must still be in the selection after the last step.</summary>
    public bool ChecksAfter { get; init; } = true;

    /// <summary>A mark of another era is behind because of a restore, and has not lost decisions.</summary>
    public bool ChecksEraFirst { get; init; } = true;

    /// <summary>Only a mark that was never forgotten can come back after a restore.</summary>
    public bool RemembersForgotten { get; init; } = true;

    /// <summary>The changes of a device wait until it knows all migrations.</summary>
    public bool TellsMigrationsFirst { get; init; } = true;

    /// <summary>A resolution by the application counts like a repeat by the device.</summary>
    public bool RemembersResolutions { get; init; } = true;

    /// <summary>Asked after each upload. If the mark were a second write, a crash could lose it.</summary>
    public Func<bool> StoresMarkWithChanges { get; init; } = static () => true;

    public DeviceSizes Sizes { get; init; } = new();
}
