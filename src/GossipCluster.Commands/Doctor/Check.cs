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
        .. DecisionChecks.All,
    ];

    /// <summary>Runs all checks. The most serious findings come first.</summary>
    public static ImmutableArray<Finding> CheckInvariants(ClusterSnapshot snapshot) => [.. All.SelectMany(check => check.Find(snapshot)).OrderBy(finding => finding.Gravity)];
}
