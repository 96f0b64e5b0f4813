namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>A wrong design of handlers, migrations or resolutions.</summary>
public enum CrewMutant
{
    None,

    /// <summary>A change does not say for which versions it is meant.</summary>
    NoVersions,

    /// <summary>A node takes the changes of a device that has not heard of a migration.</summary>
    UploadBeforeMigrations,

    /// <summary>A device notes the versions of its waiting changes, but not of its kept ones.</summary>
    KeptWithoutVersions,

    /// <summary>A device forgets the version of a document that leaves it before the first migration.</summary>
    VersionLeavesWithDocument,

    /// <summary>A failed change is repeated on a document that was migrated since.</summary>
    RepeatsAcrossVersions,

    /// <summary>The result of a handler names only the first change that it replaces.</summary>
    OnlyFirstNamed,

    /// <summary>A resolution is an ordinary write of the office.</summary>
    ResolutionsForgotten,

    /// <summary>A device deletes a change as soon as the office has resolved it.</summary>
    ResolvedDropped,

    /// <summary>A merge drops the steps whose elements are gone.</summary>
    NoRemainders,

    /// <summary>The steps that a handler has left out can take effect beside the whole change.</summary>
    RemaindersAlone,

    /// <summary>A device asks only for the own line of a remainder, which the resolution of the whole change does not name.</summary>
    PartsStayListed,
}
