using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>What handlers, migrations and resolutions promise, and the situations that runs must reach.</summary>
internal static class CrewPromises
{
    public static readonly Promise CountsOnce = Of("an entry counts at most once");
    public static readonly Promise RightForm = Of("a job has time only in the unit of its version");
    public static readonly Promise NothingVanishes = Of("an entry counts, is listed, or was given up by the application");
    public static readonly Promise ResolvedLeaves = Of("an entry that counts is not listed as refused");
    public static readonly Promise FailuresHaveCause = Of("without conflicts, a device with the callbacks has no failed change");
    public static readonly Promise KnowsVersion = Of("a change in the unit of its job can be repeated");
    public static readonly Promise Upgraded = Of("reached: a migrated change is repeated");
    public static readonly Promise Handled = Of("reached: a handler has resolved a conflict");
    public static readonly Promise Resolved = Of("reached: the office has resolved a change");
    public static readonly Promise Reopened = Of("reached: a restore has reopened a resolved change");

    public static Promise[] All =>
        [CountsOnce, RightForm, NothingVanishes, ResolvedLeaves, FailuresHaveCause, KnowsVersion, Upgraded, Handled, Resolved, Reopened];

    private static Promise Of(string name) => new(name, _ => false);
}
