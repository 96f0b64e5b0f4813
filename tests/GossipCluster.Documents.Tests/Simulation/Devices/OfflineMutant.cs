namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>A wrong design of offline copies.</summary>
public enum OfflineMutant
{
    None,

    /// <summary>A mark has one number for all runs of its device.</summary>
    OneNumber,

    /// <summary>A mark drops old runs without saying so.</summary>
    RunsDroppedSilently,

    /// <summary>The mark is written after the changes, and that write is sometimes lost.</summary>
    MarkIsSecondWrite,

    /// <summary>A mark does not store refusals.</summary>
    RefusalsNotStored,

    /// <summary>A change leaves the outbox when it is acknowledged.</summary>
    LeavesAtAcknowledgement,

    /// <summary>A device learns outcomes only from the replies to uploads.</summary>
    DownloadsWithoutMark,

    /// <summary>A request of a forgotten device gets a new mark.</summary>
    AnyMark,

    /// <summary>A mark is used although it has gone back.</summary>
    AnyRevision,

    /// <summary>Devices are not told of a restore.</summary>
    AnyEpoch,

    /// <summary>A device uploads its outbox again after its mark was lost.</summary>
    OutboxSurvivesMark,

    /// <summary>An edit runs although the creation of its document was refused.</summary>
    IgnoresRefusedCreation,

    /// <summary>An edit keeps its initial document although the device has seen the real one.</summary>
    EditsCreate,

    /// <summary>The index of tags lacks the changes of the running batch.</summary>
    TagsIgnoreDrafts,

    /// <summary>A refused change keeps its first steps.</summary>
    NoRollBack,

    /// <summary>The application's refusal reaches the device without regard to the mark.</summary>
    RefusalBypassesMark,

    /// <summary>The file does not keep failed changes, so only an event reports them.</summary>
    FailuresInMemory,

    /// <summary>A reply does not name the documents that are gone.</summary>
    DeletesNotSent,

    /// <summary>A mark keeps fewer refusals than its limit says.</summary>
    MarkTooSmall,

    /// <summary>A device shows the documents of each reply at once.</summary>
    ShowsEachReply,

    /// <summary>A request that waits is never answered.</summary>
    NeverWakes,
}
