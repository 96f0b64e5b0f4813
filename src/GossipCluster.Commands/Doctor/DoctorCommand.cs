using System.Collections.Immutable;
using System.Globalization;
using GossipCluster.Commands.Nodes;
using GossipCluster.Commands.Repairs;

namespace GossipCluster.Commands.Doctor;

/// <summary>The command <c>doctor</c>: collects the state of all nodes and reports what is wrong and what to do.</summary>
internal static class DoctorCommand
{
    // In a large cluster, so many problems of one kind are written out.
    private const int AlikeMax = 3;

    private static readonly CommandArgument Audit = new("--audit", "First compare all replicas item by item and repair differences. This takes seconds to minutes.", ArgumentKind.Flag);
    private static readonly CommandArgument Quick = new("--quick", "Skip the checks that read all data.", ArgumentKind.Flag);

    public static CommandDefinition Definition { get; } = new(
        "doctor",
        "Checks the whole cluster and reports what is wrong, what it means for the data, and what to do. Exit code 3: problems were found. "
            + "Exit code 4: none were found, but some data was not checked.",
        CheckInvariantsAsync, Audit, Quick);

    private static async Task<int> CheckInvariantsAsync(CommandRun run, CancellationToken cancel)
    {
        var audits = run.Has(Audit) ? await AuditCommand.AuditAsync(run, isAll: true, isWait: true, cancel) : [];
        var snapshot = await SnapshotReader.ReadAsync(run, run.Has(Quick), cancel);
        var problems = Problem.AllOf(snapshot);
        if (run.IsJson) run.JsonLine(JsonOf(snapshot, problems));
        else Say(run.Output, snapshot, problems, run.Has(Quick));
        if (!problems.IsEmpty) return ExitCode.WithFailures;
        if (WhyIncomplete(snapshot, audits, run.Has(Quick)) is { } gap) throw new CommandException(gap, ExitCode.NotYet);
        return ExitCode.Done;
    }

    /// <summary>Null if everything that the user has asked for was checked.</summary>
    private static string? WhyIncomplete(ClusterSnapshot snapshot, NodeReply[] audits, bool isQuick)
    {
        if (Array.Find(audits, node => node.Error is not null) is { } refused) return $"{refused.Node} made no audit: {refused.Error}";
        if (AuditCommand.WhyUnfinished(audits) is { } running) return running;
        var skipped = snapshot.Members.Where(node => node.Rules is null || IsMeasuring(node)).Select(node => node.Name).ToList();
        return isQuick || skipped.Count == 0 ? null
            : $"The data of {Phrases.List(skipped)} was not checked. To check only the rest: gossip doctor --quick";
    }

    private static bool IsMeasuring(NodeSnapshot node) => node.Top is { Measuring.Count: > 0 };

    private static void Say(ICommandOutput output, ClusterSnapshot snapshot, ImmutableArray<Problem> problems, bool isQuick)
    {
        var isLarge = snapshot.Nodes.Length > Zones.ListedNodesMax;
        var kinds = problems.GroupBy(problem => problem.Cause.Id, StringComparer.Ordinal);
        var folded = kinds.Select(kind => kind.Skip(isLarge ? AlikeMax : int.MaxValue).ToArray()).Where(kind => kind.Length > 0).ToList();
        foreach (var (index, problem) in problems.Where(problem => !folded.Exists(kind => kind.Contains(problem))).Index())
        {
            output.Line(string.Create(CultureInfo.InvariantCulture, $"{index + 1}. {problem.What}"));
            foreach (var paragraph in problem.Means) output.Line($"   {paragraph}");
            foreach (var remedy in problem.Remedy) output.Line($"   -> {remedy}");
            output.Line(string.Empty);
        }

        foreach (var kind in folded)
            output.Line($"The same problem ({kind[0].Cause.Id}) is on {Phrases.List(kind.SelectMany(problem => problem.Cause.Nodes))}.");
        foreach (var advice in Advice.For(snapshot)) SayAdvice(output, advice);
        if (isLarge) SumUp(output, snapshot, problems);
        if (!isQuick) SayUnchecked(output, [.. snapshot.Answering.Where(node => node.Rules is null).Select(node => node.Name)]);
        if (snapshot.Nodes.Any(node => node.Rules is { IsForbidden: true }))
            output.Line("The data itself was not checked, because that needs a token with the permission admin.");
        if (snapshot.Answering.Where(IsMeasuring).Select(node => node.Name).ToArray() is [_, ..] measuring)
            output.Line($"The sizes of keys and buckets on {Phrases.List(measuring)} are not measured yet. Try again later.");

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

    private static void SayAdvice(ICommandOutput output, Finding advice)
    {
        output.Line($"Advice: {advice.What}");
        output.Line($"   {advice.Means}");
        foreach (var remedy in advice.Remedy) output.Line($"   -> {remedy}");
    }

    private static void SumUp(ICommandOutput output, ClusterSnapshot snapshot, ImmutableArray<Problem> problems)
    {
        var troubled = problems.SelectMany(problem => problem.Cause.Nodes).ToHashSet(StringComparer.Ordinal);
        output.ZoneTable(
            [.. snapshot.Members],
            node => (node.Region, node.Zone),
            ("answered", node => node.Self is null ? 0 : 1),
            ("with problems", node => troubled.Contains(node.Name) ? 1 : 0));
    }

    private static void SayUnchecked(ICommandOutput output, string[] nodes)
    {
        if (nodes is [var only]) output.Line($"{only} did not check its own data, because it is starting or too busy. Try again later.");
        else if (nodes.Length > 1)
            output.Line($"{Phrases.List(nodes)} did not check their own data, because they are starting or too busy. Try again later.");
    }

    /// <summary>Programs look for the ids of checks, so <c>findings</c> lists effects too. <c>problems</c> is what people read.</summary>
    private static object JsonOf(ClusterSnapshot snapshot, ImmutableArray<Problem> problems) => new
    {
        clean = problems.IsEmpty,
        nodes = snapshot.Nodes.Select(node => new
        {
            node = node.Name,
            member = node.IsMember,
            answers = node.Self is not null,
            error = node.Error,
            items_checked = node.Rules is { IsForbidden: false } rules ? rules.Items : (long?)null,
        }),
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
        advice = Advice.For(snapshot)
            .Select(one => new { id = one.Id, nodes = one.Nodes, what = one.What, means = one.Means, remedy = one.Remedy }),
    };
}
