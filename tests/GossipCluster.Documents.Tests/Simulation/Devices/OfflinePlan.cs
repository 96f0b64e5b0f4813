using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Devices;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>What varies between the runs of devices. Each run leaves out some faults, so that they cannot hide others.</summary>
internal sealed record OfflinePlan(OfflineMutant Mutant = OfflineMutant.None)
{
    /// <summary>The faults end when devices have got so many replies, or after three times as many steps.</summary>
    public int ReplyCount { get; init; }

    public int DeviceCount { get; init; }

    public int StepsPerRestart { get; init; }

    /// <inheritdoc cref="DeviceLink.Loss"/>
    public double Loss { get; init; }

    /// <summary>How often the application refuses an attempt. It can refuse a change that it has allowed before.</summary>
    public double Forbids { get; init; }

    /// <summary>Files are replaced by backups, and copies of a file run beside it.</summary>
    public bool RestoresFiles { get; init; }

    /// <summary>Devices are forgotten, and the cluster is replaced.</summary>
    public bool LosesMarks { get; init; }

    public bool RestoresBucket { get; init; }

    public bool HasVersion2 { get; init; }

    /// <summary>Devices give up a download of one moment after one pass. In other runs they never do.</summary>
    public bool IsImpatient { get; init; }

    /// <summary>The rules of nodes, without the mutant.</summary>
    private DeviceSizes OfNodes { get; init; } = new();

    private DeviceRules OfDevices { get; init; } = new();

    public DeviceRules DeviceRules => OfDevices with
    {
        KeepsStepsUntilDownload = Mutant != OfflineMutant.LeavesAtAcknowledgement,
        ReadsMarkOfEveryReply = Mutant != OfflineMutant.DownloadsWithoutMark,
        DoubtsUnsentChanges = Mutant != OfflineMutant.OutboxSurvivesMark,
        FollowsCreations = Mutant != OfflineMutant.IgnoresRefusedCreation,
        EditsNeverCreate = Mutant != OfflineMutant.EditsCreate,
        PassesMax = Mutant == OfflineMutant.ShowsEachReply ? 0 : IsImpatient ? 1 : int.MaxValue,
        OffersVersion2 = HasVersion2,
        ExpectedLengthMin = 0,

        // In this model, a repeat is a change of its own. FleetTests has repeats that count once.
        NamesRepeats = false,
    };

    public static OfflinePlan Of(Random random, OfflineMutant mutant)
    {
        var plan = new OfflinePlan(mutant)
        {
            ReplyCount = random.Next(20) == 0 ? 60 : 14,
            DeviceCount = random.Next(1, 3),
            StepsPerRestart = Pick(random, 2, 4, 15),
            Loss = Pick(random, 0, .1, .25),
            Forbids = Pick(random, 0, .1, .3),
            RestoresFiles = random.Next(2) == 0,
            LosesMarks = random.Next(3) == 0,
            RestoresBucket = random.Next(4) == 0,
            HasVersion2 = random.Next(3) != 0,
        };
        return random.Next(4) == 0 ? plan : plan.WithSmallLimits(random);
    }

    public SimPlan WithRulesOfNodes(SimPlan plan, Random random) =>
        plan.WithRules(SyncRulesWith(random)) with { Buckets = new BucketRules { RollsBack = Mutant != OfflineMutant.NoRollBack } };

    private DeviceSyncRules SyncRulesWith(Random random) => new()
    {
        KeepsRunsApart = Mutant != OfflineMutant.OneNumber,
        RemembersDroppedRuns = Mutant != OfflineMutant.RunsDroppedSilently,
        StoresMarkWithChanges = () => Mutant != OfflineMutant.MarkIsSecondWrite || random.Next(4) != 0,
        StoresRefusals = Mutant != OfflineMutant.RefusalsNotStored,
        ChecksMarkId = Mutant != OfflineMutant.AnyMark,
        ChecksRevision = Mutant != OfflineMutant.AnyRevision,
        ChecksEpoch = Mutant != OfflineMutant.AnyEpoch,
        TagsFollowDrafts = Mutant != OfflineMutant.TagsIgnoreDrafts,
        Sizes = Mutant == OfflineMutant.MarkTooSmall ? OfNodes with { SpansMax = 1 } : OfNodes,
    };

    public bool OverfillsMark(int runCount, int refusalCount) =>
        runCount > OfNodes.RunsMax || refusalCount > OfNodes.SpansMax;

    private static T Pick<T>(Random random, params T[] from) => from[random.Next(from.Length)];

    /// <summary>With these, a few changes fill a mark, and a few documents need several replies.</summary>
    private OfflinePlan WithSmallLimits(Random random)
    {
        var uploadRuns = random.Next(1, 3);
        var real = OfNodes;
        var sizes = real with
        {
            RunsMax = 2 * uploadRuns,
            SpansMax = Pick(random, 1, 2, 4),
            ReplyBytesMax = Pick(random, 1, 200, real.ReplyBytesMax),
            RecentSumsMin = Pick(random, 0, 2, real.RecentSumsMin),
            IndexWorkMax = Pick(random, 2_000, real.IndexWorkMax, real.IndexWorkMax),
        };
        var ofDevices = new DeviceRules
        {
            UploadRunsMax = uploadRuns,
            ChangesMax = Pick(random, 2, 8, 8),
            RangesMax = Pick(random, 1, 8, 8),
            ListedTagsMax = Pick(random, 0, 1, 8),
        };
        return this with { OfNodes = sizes, OfDevices = ofDevices, IsImpatient = sizes.SpansMax == 1 };
    }
}
