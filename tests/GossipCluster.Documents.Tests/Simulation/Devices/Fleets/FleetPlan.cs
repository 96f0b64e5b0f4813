using GossipCluster.Documents.Devices;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>What varies between runs. Each leaves out some faults, so that the checks that these would excuse stay strict.</summary>
internal sealed record FleetPlan(FleetMutant Mutant)
{
    /// <summary>Without conflicts, tills only sell and nobody interferes, so the totals must become exact.</summary>
    public bool HasConflicts { get; private init; }

    /// <summary>Files and running processes are copied.</summary>
    public bool HasCopies { get; private init; }

    /// <summary>Devices are forgotten, keep too few changes, or begin with version 1 of the protocol.</summary>
    public bool LosesMarks { get; private init; }

    /// <summary>False if each backup is from the past of the cluster that it replaces.</summary>
    public bool RestoresAnyBackup { get; private init; }

    public bool HasSmallMarks { get; private init; }

    public double Loss { get; private init; }

    public DeviceSyncRules OfNodes { get; private init; } = DeviceSyncRules.Standard;

    public DeviceRules OfDevices { get; private init; } = new();

    public static FleetPlan Of(Random random, FleetMutant mutant)
    {
        var hasConflicts = !random.OneIn(4);
        var plan = new FleetPlan(mutant)
        {
            HasConflicts = hasConflicts,
            HasCopies = hasConflicts && random.OneIn(2),
            LosesMarks = hasConflicts && random.OneIn(3),
            RestoresAnyBackup = random.OneIn(2),
            HasSmallMarks = hasConflicts && random.OneIn(3),
            Loss = random.Pick(0, .1, .25),
        };
        return plan with { OfNodes = plan.NodeRulesWith(random), OfDevices = plan.DeviceRulesWith(random) };
    }

    private DeviceSyncRules NodeRulesWith(Random random)
    {
        var real = new DeviceSizes();
        var marks = HasSmallMarks ? real with { RunsMax = 4, SpansMax = random.Pick(2, 4), RecentIdsMax = 3, ForgottenMax = 2 } : real;
        return new DeviceSyncRules
        {
            KeepsSumsApart = Mutant != FleetMutant.SumsShared,
            NoticesLeavers = Mutant != FleetMutant.LeaversUnnoticed,
            WaitsForIndex = Mutant != FleetMutant.EmptyWithoutIndex,
            ChecksBefore = Mutant != FleetMutant.NoCheckBefore,
            ChecksAfter = Mutant != FleetMutant.NoCheckAfter,
            ChecksEraFirst = Mutant != FleetMutant.RevisionBeforeEra,
            RemembersForgotten = Mutant != FleetMutant.ForgottenReturns,
            Sizes = marks with
            {
                ReplyBytesMax = random.OneIn(4) ? 200 : real.ReplyBytesMax,
                RecentSumsMin = random.OneIn(4) ? 2 : real.RecentSumsMin,
                IndexWorkMax = random.OneIn(6) ? 4_000 : real.IndexWorkMax,
                ViewsMax = random.OneIn(4) ? 6 : real.ViewsMax,
            },
        };
    }

    private DeviceRules DeviceRulesWith(Random random) => OfDevices with
    {
        ChangesMax = random.Pick(2, 8, 50),
        UploadRunsMax = HasSmallMarks ? 2 : OfDevices.UploadRunsMax,
        KeptBytesMax = LosesMarks && random.OneIn(3) ? 2_000 : OfDevices.KeptBytesMax,
        ExpectedLengthMin = 0,
        KeepsChangesOfGoneDocuments = Mutant != FleetMutant.WorkLeavesWithDocument,
        KeepsAppliedChanges = Mutant != FleetMutant.AppliedDropped,
        KeepsRefusals = Mutant != FleetMutant.RefusedSentAgain,
        RevisesOutcomes = Mutant != FleetMutant.OutcomesFinal,
        NamesIdentities = Mutant != FleetMutant.NoIdentities,
        NamesIds = Mutant != FleetMutant.NoIds,
        NamesRepeats = Mutant != FleetMutant.NoRepeats,
        SavesDocuments = Mutant != FleetMutant.NothingSaved,
    };
}

internal static class Choices
{
    public static bool OneIn(this Random random, int count) => random.Next(count) == 0;

    public static T Pick<T>(this Random random, params IReadOnlyList<T> from) => from[random.Next(from.Count)];
}
