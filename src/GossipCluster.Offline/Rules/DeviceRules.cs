namespace GossipCluster.Offline.Rules;

/// <summary>Limits that the simulator lowers, and rules that it switches off to show that it notices their absence.</summary>
internal sealed record DeviceRules
{
    public int ChangesMax { get; init; } = 1_000;

    public int UploadRunsMax { get; init; } = 16;

    public int RangesMax { get; init; } = 256;

    /// <summary>How many passes of a download may end without the documents of one moment: see <see cref="DownloadProgress"/>.</summary>
    public int PassesMax { get; init; } = 8;

    /// <summary>A range with more documents is sent as a sum.</summary>
    public int ListedTagsMax { get; init; } = 32;

    /// <summary>A shorter document costs less to download than to announce.</summary>
    public int ExpectedLengthMin { get; init; } = 64;

    public TimeSpan KeepChangesFor { get; init; } = TimeSpan.FromDays(7);

    public long KeptBytesMax { get; init; } = 64 << 20;

    /// <summary>Otherwise it is a device of version 0.5 to the cluster.</summary>
    public bool OffersVersion2 { get; init; } = true;

    /// <summary>Otherwise it is a device of version 0.6 to the cluster.</summary>
    public bool OffersVersion3 { get; init; } = true;

    /// <summary>Otherwise a waiting change meets a document in another form than the one that it was made for.</summary>
    public bool NamesVersions { get; init; } = true;

    /// <summary>Otherwise a restored cluster gets a kept change in the form from before a migration.</summary>
    public bool KeepsVersions { get; init; } = true;

    /// <summary>Otherwise a kept change has no version if its document leaves the device before the first migration.</summary>
    public bool KeepsVersionsOfGoneDocuments { get; init; } = true;

    /// <summary>Otherwise a handler mixes the forms from before and after a migration.</summary>
    public bool RepeatsOnlyOnSameVersion { get; init; } = true;

    /// <summary>Otherwise the result of a handler counts a change again that the web application has resolved.</summary>
    public bool NamesAllReplaced { get; init; } = true;

    /// <summary>Otherwise a resolved change vanishes if a restore loses its resolution.</summary>
    public bool KeepsResolvedChanges { get; init; } = true;

    /// <summary>Otherwise the steps that have no place in the result of a handler vanish.</summary>
    public bool KeepsRemainders { get; init; } = true;

    /// <summary>Otherwise such steps count twice if the web application resolves both them and the whole change.</summary>
    public bool RemaindersAwaitResults { get; init; } = true;

    /// <summary>Otherwise such steps stay listed as failed after the web application has resolved the whole change.</summary>
    public bool ResolvesParts { get; init; } = true;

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

    /// <summary>Otherwise a restored cluster never gets the changes that its backup lacks.</summary>
    public bool KeepsAppliedChanges { get; init; } = true;

    /// <summary>Otherwise a restored cluster applies a change that the application knows as refused.</summary>
    public bool KeepsRefusals { get; init; } = true;

    /// <summary>Otherwise an applied change that a restored cluster refuses is lost silently.</summary>
    public bool RevisesOutcomes { get; init; } = true;

    /// <summary>Otherwise a change applies to another document with the same key.</summary>
    public bool NamesIdentities { get; init; } = true;

    /// <summary>Otherwise a snapshot of memory reuses numbers, and the cluster skips those changes.</summary>
    public bool NamesIds { get; init; } = true;

    /// <summary>Otherwise a failed change counts twice if two copies of the file repeat it.</summary>
    public bool NamesRepeats { get; init; } = true;

    /// <summary>Otherwise a download destroys the last copy of what the cluster has lost.</summary>
    public bool SavesDocuments { get; init; } = true;

    /// <summary>Otherwise offline work is lost when its document leaves the selection.</summary>
    public bool KeepsChangesOfGoneDocuments { get; init; } = true;
}
