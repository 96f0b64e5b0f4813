namespace GossipCluster.Offline.Rules;

/// <summary>Limits that the simulator lowers, and rules that it switches off to show that it notices their absence.</summary>
internal sealed record DeviceRules
{
    public int ChangesMax { get; init; } = 1_000;

    public int UploadRunsMax { get; init; } = 16;

    public int RangesMax { get; init; } = 256;

    /// <summary>A range with more documents is sent as a sum.</summary>
    public int ListedTagsMax { get; init; } = 32;

    /// <summary>Otherwise an acknowledged change is not shown until its documents arrive.</summary>
    public bool KeepsStepsUntilDownload { get; init; } = true;

    /// <summary>Otherwise a download after a lost reply shows a change twice.</summary>
    public bool ReadsMarkOfEveryReply { get; init; } = true;

    /// <summary>Otherwise waiting changes count again after the mark is lost, if this file or a copy of it has sent them.</summary>
    public bool DoubtsUnsentChanges { get; init; } = true;

    /// <summary>Otherwise the edits that follow a refused creation change somebody else's document.</summary>
    public bool FollowsCreations { get; init; } = true;

    /// <summary>Otherwise an edit brings back a document that was deleted after the device had seen it.</summary>
    public bool EditsNeverCreate { get; init; } = true;
}
