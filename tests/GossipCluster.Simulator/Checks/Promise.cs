namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Something that the store promises and a run checks. Reports count how often each promise was checked and excused.</summary>
/// <param name="Name">The promise, as reports print it.</param>
/// <param name="IsDueIn">True for the runs that must reach the check. In other runs it applies only if its situation occurs.</param>
internal sealed record Promise(string Name, Func<SimPlan, bool> IsDueIn)
{
    public static readonly Promise CopiesAreOnDisk = new("acknowledged copies are on disk", Always);
    public static readonly Promise PastIsOnTwoDisks = new("rule 8: a write's past is on a second disk", plan => plan.W > 1);
    public static readonly Promise ReadsSeeAcknowledged = new("reads include acknowledged writes", IfItOccurs);
    public static readonly Promise ReadsSeeMajority = new("reads include what enough primaries have", IfItOccurs);
    public static readonly Promise ReadsAskPrimaries = new("reads prefer the primaries that they reach", IfItOccurs);
    public static readonly Promise FallbacksDeleteCopies = new("fallbacks delete only what primaries have", IfItOccurs);
    public static readonly Promise StopsHandOff = new("a clean stop hands off first", IfItOccurs);
    public static readonly Promise NoFalseAlarms = new("invariant checks report nothing", Always);
    public static readonly Promise Converges = new("the schedule makes copies equal in time", Always);
    public static readonly Promise WritesSurvive = new("acknowledged writes exist at the end", Always);
    public static readonly Promise RemovesHold = new("removes remove what the client saw", IfItOccurs);
    public static readonly Promise CounterSums = new("counters count each increment once", Always);
    public static readonly Promise ResetsHold = new("resets remove the increments that they saw", IfItOccurs);
    public static readonly Promise Folds = new("increments with ids are folded", IfItOccurs);
    public static readonly Promise SetElements = new("sets lack what was removed or has expired", Always);
    public static readonly Promise LastAddsStay = new("sets have what was added last", IfItOccurs);
    public static readonly Promise GrowOnlyElements = new("grow-only sets have the right elements", Always);
    public static readonly Promise Estimates = new("HyperLogLogs count each element once", Always);
    public static readonly Promise WatcherIsCurrent = new("the watcher has the last values", plan => plan.IsAutomatic);
    public static readonly Promise IdsAreCompacted = new("the schedule compacts retired ids", Always);
    public static readonly Promise AuditsRepair = new("audits repair exactly the damage", plan => plan.N > 1);
    public static readonly Promise StaysLocal = new("healthy requests need no other region", IfItOccurs);

    public static readonly Promise QueriesShowReads = new("pages have the matches that were read", Always);
    public static readonly Promise QueriesMissNothing = new("queries read all that a quorum would show", Always);
    public static readonly Promise IndexesEqualScans = new("each index equals a scan of its replica", Always);

    public static readonly Promise NotOversold = new("limits sell nothing twice", Always);
    public static readonly Promise StockIsKept = new("limits lose no stock", Always);
    public static readonly Promise SoldOutIsTrue = new("limits are not sold out while stock is left", Always);
    public static readonly Promise DeletedNotOversold = new("deleted limits sell each new stock once", Always);
    public static readonly Promise ExpiringNotOversold = new("expiring limits sell each new stock once", Always);

    public static readonly Promise CommandsCount = new("Redis commands take effect once", Always);
    public static readonly Promise NoIncrementTwice = new("Redis reads count no increment twice", Always);

    /// <summary>The promises of <see cref="Simulation.Run()"/>.</summary>
    public static readonly Promise[] OfDataTypes =
    [
        CopiesAreOnDisk, PastIsOnTwoDisks, ReadsSeeAcknowledged, ReadsSeeMajority, FallbacksDeleteCopies, StopsHandOff, NoFalseAlarms,
        Converges, WritesSurvive, RemovesHold, CounterSums, SetElements, GrowOnlyElements, Estimates, WatcherIsCurrent,
        LastAddsStay, ResetsHold, IdsAreCompacted, AuditsRepair, ReadsAskPrimaries,
    ];

    /// <summary>The same in a cluster with regions.</summary>
    public static readonly Promise[] OfRegions = [.. OfDataTypes, StaysLocal];

    /// <summary>The promises of a run with <see cref="SimPlan.WithBusyCounters"/>.</summary>
    public static readonly Promise[] OfCounters = [Converges, WritesSurvive, CounterSums, ResetsHold, Folds];

    /// <summary>The promises of <see cref="Queries.QueryRun"/>.</summary>
    public static readonly Promise[] OfQueries = [Converges, QueriesShowReads, QueriesMissNothing, IndexesEqualScans];

    /// <summary>The promises of <see cref="LimitRun"/>.</summary>
    public static readonly Promise[] OfLimits =
        [CopiesAreOnDisk, PastIsOnTwoDisks, Converges, NotOversold, StockIsKept, SoldOutIsTrue, DeletedNotOversold, ExpiringNotOversold];

    /// <summary>The promises of <see cref="RedisRun"/>.</summary>
    public static readonly Promise[] OfRedis =
        [CopiesAreOnDisk, PastIsOnTwoDisks, Converges, CommandsCount, NoIncrementTwice, ResetsHold];

    public override string ToString() => Name;

    /// <summary>For a promise that whole runs cannot check: the greatest share of all its cases that may be excused.</summary>
    public double? ExcusedShareMax { get; init; }

    private static bool Always(SimPlan plan) => true;

    private static bool IfItOccurs(SimPlan plan) => false;
}
