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
        var problems = Problem.AllOf(snapshot);
        if (run.IsJson) run.JsonLine(JsonOf(snapshot, problems));
        else Say(run.Output, snapshot, problems, run.Has(Quick));
        return problems.IsEmpty ? ExitCode.Done : ExitCode.WithFailures;
    }

    private static void Say(ICommandOutput output, ClusterSnapshot snapshot, ImmutableArray<Problem> problems, bool isQuick)
    {
        foreach (var (index, problem) in problems.Index())
        {
            output.Line(string.Create(CultureInfo.InvariantCulture, $"{index + 1}. {problem.What}"));
            foreach (var paragraph in problem.Means) output.Line($"   {paragraph}");
            foreach (var remedy in problem.Remedy) output.Line($"   -> {remedy}");
            output.Line(string.Empty);
        }

        foreach (var node in snapshot.Answering.Where(node => node.Rules is null && !isQuick)) output.Line($"{node.Name} did not check its own data, because it is starting or too busy. Try again later.");
        var asked = snapshot.Members.Count();
        var answering = snapshot.Answering.Count(node => node.IsMember);
        var items = snapshot.Answering.Sum(node => node.Rules?.Items ?? 0);
        var result = problems.Length switch
        {
            0 => "no problems found.",
            1 => "1 problem found.",
            _ => $"{problems.Length} problems found, the most serious first.",
        };
        output.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"{answering} of {asked} nodes answered, {items:N0} items checked, {Check.All.Length} checks: {result}"));
    }

    /// <summary>Programs look for the ids of checks, so <c>findings</c> lists effects too. <c>problems</c> is what people read.</summary>
    private static object JsonOf(ClusterSnapshot snapshot, ImmutableArray<Problem> problems) => new
    {
        clean = problems.IsEmpty,
        nodes = snapshot.Nodes.Select(node => new { node = node.Name, member = node.IsMember, answers = node.Self is not null, error = node.Error, items_checked = node.Rules?.Items }),
        findings = problems.SelectMany(problem => problem.Findings).Select(finding => new
        {
            id = finding.Id,
            gravity = finding.Gravity.ToString().ToLowerInvariant(),
            nodes = finding.Nodes,
            what = finding.What,
            means = finding.Means,
            remedy = finding.Remedy.Concat(finding.Workarounds),
        }),
        problems = problems.Select(problem => new
        {
            cause = problem.Cause.Id,
            effects = problem.Effects.Select(effect => effect.Id).Distinct(StringComparer.Ordinal),
            what = problem.What,
            means = problem.Means,
            remedy = problem.Remedy,
        }),
    };
}
