using GossipCluster.Documents.Devices;
using GossipCluster.Offline.Rules;
using GossipCluster.Simulation.Tests.Devices.Fleets;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>What varies between runs.</summary>
/// <param name="Mutant">The wrong design, if any.</param>
/// <param name="HasConflicts">Without conflicts, laptops only add time and ticks, and the office only migrates.</param>
/// <param name="HasRestores">The cluster is lost, and restored from any of its backups.</param>
/// <param name="Loss">The share of lost messages.</param>
internal sealed record CrewPlan(CrewMutant Mutant, bool HasConflicts, bool HasRestores, double Loss)
{
    /// <summary>The share of changes that also write a note, which can conflict.</summary>
    public double Notes { get; private init; }

    /// <summary>The share of conflicts for which a handler has no result.</summary>
    public double Declines { get; private init; }

    public DeviceSyncRules OfNodes => new()
    {
        TellsMigrationsFirst = Mutant != CrewMutant.UploadBeforeMigrations,
        RemembersResolutions = Mutant != CrewMutant.ResolutionsForgotten,
    };

    public DeviceRules OfDevices => new()
    {
        NamesVersions = Mutant != CrewMutant.NoVersions,
        KeepsVersions = Mutant != CrewMutant.KeptWithoutVersions,
        KeepsVersionsOfGoneDocuments = Mutant != CrewMutant.VersionLeavesWithDocument,
        RepeatsOnlyOnSameVersion = Mutant != CrewMutant.RepeatsAcrossVersions,
        NamesAllReplaced = Mutant != CrewMutant.OnlyFirstNamed,
        KeepsResolvedChanges = Mutant != CrewMutant.ResolvedDropped,
        KeepsRemainders = Mutant != CrewMutant.NoRemainders,
        RemaindersAwaitResults = Mutant != CrewMutant.RemaindersAlone,
        ResolvesParts = Mutant != CrewMutant.PartsStayListed,
    };

    public static CrewPlan Of(Random random, CrewMutant mutant) =>
        new(mutant, HasConflicts: !random.OneIn(4), HasRestores: random.OneIn(2), random.Pick(0, .1, .25))
        {
            Notes = random.Pick(.4, .9),
            Declines = random.Pick(.1, .6),
        };
}
