namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A wrong design of selections or of recovery.</summary>
public enum FleetMutant
{
    None,

    /// <summary>A node that does not know selections sends the whole bucket.</summary>
    SelectionIgnored,

    /// <summary>A sum from another selection gets the difference of that selection.</summary>
    SumsShared,

    /// <summary>A document that leaves a selection stays in its index.</summary>
    LeaversUnnoticed,

    /// <summary>An index that is not built counts as empty.</summary>
    EmptyWithoutIndex,

    /// <summary>A device can edit a foreign document into its selection.</summary>
    NoCheckBefore,

    /// <summary>A device can hand a document over without the right.</summary>
    NoCheckAfter,

    /// <summary>A waiting change is dropped when its document leaves.</summary>
    WorkLeavesWithDocument,

    /// <summary>A device does not keep its applied changes.</summary>
    AppliedDropped,

    /// <summary>A backup has no marks.</summary>
    NoMarks,

    /// <summary>A backup copies the marks before the documents.</summary>
    MarksFirst,

    /// <summary>A backup copies the marks after the documents.</summary>
    MarksLast,

    /// <summary>A refused change is sent again with its steps.</summary>
    RefusedSentAgain,

    /// <summary>A device ignores that an applied change is refused after a restore.</summary>
    OutcomesFinal,

    /// <summary>Devices sync before their marks are restored.</summary>
    ServedDuringRestore,

    /// <summary>The era is that of the backup plus one.</summary>
    EraCounted,

    /// <summary>A restored mark is taken for one that has lost decisions.</summary>
    RevisionBeforeEra,

    /// <summary>Each unknown mark is taken for younger than the backup.</summary>
    ForgottenReturns,

    /// <summary>A change names only the keys of its documents.</summary>
    NoIdentities,

    /// <summary>A mark only counts changes.</summary>
    NoIds,

    /// <summary>The id of a change is a hash of its content, which a refusal replaces.</summary>
    IdOfContent,

    /// <summary>A repeat does not name the change that it replaces.</summary>
    NoRepeats,

    /// <summary>A download overwrites what the cluster has lost.</summary>
    NothingSaved,
}
