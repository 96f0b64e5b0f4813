using System.Collections.Immutable;

namespace GossipCluster.Commands.Doctor;

/// <summary>One check of the doctor: a function from a snapshot of the cluster to findings.</summary>
/// <param name="Id">The id of its findings.</param>
/// <param name="Invariant">What should be true, as a sentence.</param>
/// <param name="Find">Returns a finding for each violation.</param>
internal sealed record Check(string Id, string Invariant, Func<ClusterSnapshot, IEnumerable<Finding>> Find)
{
    /// <summary>All checks of the doctor.</summary>
    public static ImmutableArray<Check> All { get; } =
    [
        .. RuleChecks.All, .. NodeChecks.All, .. AgreementChecks.All, .. DataChecks.All, .. RegionChecks.All, .. MachineChecks.All,
        .. DecisionChecks.All, .. ServiceChecks.All, .. RemovalChecks.All, .. RoomChecks.All, PartitionCheck.Instance,
        .. ColdChecks.All,
        SlowKeyCheck.Instance,
        ScanCheck.Instance,
        BackupCheck.Instance,
        RestoreCheck.Instance,
        GrowthCheck.Instance,
    ];

    /// <summary>The findings of all problems: each cause, and then its effects.</summary>
    public static ImmutableArray<Finding> CheckInvariants(ClusterSnapshot snapshot) =>
        [.. Problem.AllOf(snapshot).SelectMany(problem => problem.Findings)];
}
