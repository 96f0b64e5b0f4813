using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>What selections and recovery promise, and the situations that runs must reach.</summary>
internal static class FleetPromises
{
    public static readonly Promise NothingForeign = Of("no reply has a foreign document or tag");
    public static readonly Promise WritesInside = Of("a device writes only its selection");
    public static readonly Promise CountsOnce = Of("a sale counts at most once");
    public static readonly Promise CountsOrIsReported = Of("a sale counts, or is reported");
    public static readonly Promise Heals = Of("without conflicts, every sale counts");
    public static readonly Promise SameDocument = Of("an edit meets its own document");
    public static readonly Promise NothingOverwritten = Of("lost data is saved before a download");
    public static readonly Promise EndsEqual = Of("a copy ends as its selection");
    public static readonly Promise FollowsLedger = Of("documents have just the applied changes");
    public static readonly Promise ReportsHaveCause = Of("a reset or a doubt has a cause");
    public static readonly Promise CameBack = Of("reached: a lost sale has come back");
    public static readonly Promise Reassigned = Of("reached: a job has changed its owner");
    public static readonly Promise Repeated = Of("reached: a parked change is repeated");
    public static readonly Promise Forked = Of("reached: a snapshot has reused a number");

    public static Promise[] Common =>
    [
        NothingForeign, WritesInside, CountsOnce, CountsOrIsReported, Heals, SameDocument, NothingOverwritten, EndsEqual, FollowsLedger,
        ReportsHaveCause, OfflinePromises.TagsMatchScan, CameBack, Reassigned,
    ];

    private static Promise Of(string name) => new(name, _ => false);
}
