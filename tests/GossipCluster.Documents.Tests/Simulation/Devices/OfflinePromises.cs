using System.Runtime.CompilerServices;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>
/// What offline copies promise (docs/design.md#offline-devices), and the situations that runs must reach to put it to the test.
/// </summary>
internal static class OfflinePromises
{
    public static readonly Promise AppliedOnce = Always("a change takes effect at most once");
    public static readonly Promise AppliedOrReported = Always("a change is applied, or stays in the file");
    public static readonly Promise MarksAreComplete = Always("a reply knows all earlier outcomes");
    public static readonly Promise ShownOnce = Always("a device shows each change once");
    public static readonly Promise OneMoment = IfItOccurs("a device has the documents of one moment");
    public static readonly Promise OnlyOperations = Always("only fitting operations change the bucket");
    public static readonly Promise CopiesAreEqual = Always("after a sync, the copy equals the bucket");
    public static readonly Promise EventsAreComplete = Always("events name all that has changed");
    public static readonly Promise ResetsAreTold = Always("no reply hides a restore or a lost mark");
    public static readonly Promise TagsMatchScan = Always("the index of tags equals a scan");
    public static readonly Promise WaitsEnd = Always("a change wakes waiting devices");
    public static readonly Promise NoTombstones = Always("the bucket keeps only documents and marks");
    public static readonly Promise StaysDeleted = IfItOccurs("no edit brings a document back");
    public static readonly Promise CreationsComeFirst = IfItOccurs("no change runs without its creation");
    public static readonly Promise RefusalsAreTrue = IfItOccurs("a refusal has a reason, and no effect");
    public static readonly Promise DoubtsHaveCause = IfItOccurs("an uncertain change has a cause");
    public static readonly Promise ResetsHaveCause = IfItOccurs("a reset has a cause");

    public static readonly Promise SentAgain = IfItOccurs("reached: an applied change is sent again");
    public static readonly Promise ForbiddenTooLate = IfItOccurs("reached: an applied change is forbidden");
    public static readonly Promise OutboxRestored = IfItOccurs("reached: an old file has an applied change");
    public static readonly Promise RunDropped = IfItOccurs("reached: a mark has dropped a run");
    public static readonly Promise RefusalDropped = IfItOccurs("reached: a mark has dropped a refusal");
    public static readonly Promise RangeSplit = IfItOccurs("reached: a range is split");
    public static readonly Promise AppliedInFaults = IfItOccurs("reached: an upload while a node is away");
    public static readonly Promise AppliedAfterCrash = IfItOccurs("reached: an upload after a node's crash");
    public static readonly Promise AppliedAfterLostDisk = IfItOccurs("reached: an upload after a lost or old disk");
    public static readonly Promise AppliedAfterWeeks = IfItOccurs("reached: a change has waited for weeks");
    public static readonly Promise Woken = Always("reached: a wait ends with the new document");

    public static Promise[] All =>
    [
        AppliedOnce, AppliedOrReported, MarksAreComplete, ShownOnce, OnlyOperations, StaysDeleted, CopiesAreEqual, EventsAreComplete,
        ResetsAreTold, TagsMatchScan, WaitsEnd, NoTombstones, CreationsComeFirst, RefusalsAreTrue, DoubtsHaveCause, ResetsHaveCause,
        Promise.Converges, SentAgain, ForbiddenTooLate, OutboxRestored, RunDropped, RefusalDropped, RangeSplit, AppliedInFaults,
        AppliedAfterCrash, AppliedAfterLostDisk, AppliedAfterWeeks, Woken, OneMoment,
    ];

    /// <summary>The error names the promise, so that the test of a mutant can say which one must break.</summary>
    public static void Require(
        this Simulation world, Promise promise, bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] LazyText otherwise) =>
        world.Checks.That(promise, holds, $"{DecidingRun.Noticed}: {promise.Name}: {otherwise.ToString()}");

    public static void Reach(this Simulation world, Promise situation, bool isReached) => world.Checks.Count(situation, isReached ? 1 : 0);

    private static Promise Always(string name) => new(name, _ => true);

    private static Promise IfItOccurs(string name) => new(name, _ => false);
}
