using System.Collections.Immutable;
using System.Globalization;
using GossipCluster.Commands.Repairs;

namespace GossipCluster.Commands.Doctor;

/// <summary>The command <c>doctor</c>: collects the state of all nodes and reports what is wrong and what to do.</summary>
internal static class DoctorCommand
{
    private static readonly CommandArgument Audit = new("--audit", "First compare all replicas item by item and repair differences. This takes seconds to minutes.", ArgumentKind.Flag);
    private static readonly CommandArgument Quick = new("--quick", "Skip the checks that read all data.", ArgumentKind.Flag);

    public static CommandDefinition Definition { get; } = new(
        "doctor", "Checks the whole cluster and reports what is wrong, what it means for the data, and what to do. Exit code 3: problems were found.", CheckInvariantsAsync, Audit, Quick);

    private static async Task<int> CheckInvariantsAsync(CommandRun run, CancellationToken cancel)
    {
        if (run.Has(Audit)) await AuditCommand.AuditAsync(run, isAll: true, isWait: true, cancel);
        var snapshot = await SnapshotReader.ReadAsync(run, run.Has(Quick), cancel);
        var findings = Check.CheckInvariants(snapshot);
        if (run.IsJson) run.JsonLine(JsonOf(snapshot, findings));
        else Say(run.Output, snapshot, findings, run.Has(Quick));
        return findings.IsEmpty ? ExitCode.Done : ExitCode.WithFailures;
    }

    private static void Say(ICommandOutput output, ClusterSnapshot snapshot, ImmutableArray<Finding> findings, bool isQuick)
    {
        for (var index = 0; index < findings.Length; index++)
        {
            var finding = findings[index];
            output.Line(string.Create(CultureInfo.InvariantCulture, $"{index + 1}. {finding.What}"));
            output.Line($"   {finding.Means}");
            foreach (var remedy in finding.Remedy) output.Line($"   -> {remedy}");
            output.Line(string.Empty);
        }

        foreach (var node in snapshot.Answering.Where(node => node.Rules is null && !isQuick)) output.Line($"{node.Name} did not check its own data, because it is starting or too busy. Try again later.");
        var asked = snapshot.Members.Count();
        var answering = snapshot.Answering.Count(node => node.IsMember);
        output.Line(string.Create(CultureInfo.InvariantCulture, $"{answering} of {asked} nodes answered, {snapshot.Answering.Sum(node => node.Rules?.Items ?? 0):N0} items checked, {Check.All.Length} checks: {(findings.IsEmpty ? "no problems found." : findings.Length == 1 ? "1 problem found." : $"{findings.Length} problems found, the most serious first.")}"));
    }

    private static object JsonOf(ClusterSnapshot snapshot, ImmutableArray<Finding> findings) => new
    {
        clean = findings.IsEmpty,
        nodes = snapshot.Nodes.Select(node => new { node = node.Name, member = node.IsMember, answers = node.Self is not null, error = node.Error, items_checked = node.Rules?.Items }),
        findings = findings.Select(finding => new
        {
            id = finding.Id,
            gravity = finding.Gravity.ToString().ToLowerInvariant(),
            nodes = finding.Nodes,
            what = finding.What,
            means = finding.Means,
            remedy = finding.Remedy,
        }),
    };
}
