using System.Collections.Immutable;

namespace GossipCluster.Commands.Doctor;

/// <summary>One cause with all its effects. <c>gossip doctor</c> and the dashboard both show the result of <see cref="AllOf"/>.</summary>
/// <param name="Cause">The finding that an operator can repair.</param>
/// <param name="Effects">The findings that end with it. Those that clients notice come first.</param>
internal sealed record Problem(Finding Cause, ImmutableArray<Finding> Effects)
{
    /// <summary>The cause, and then its effects.</summary>
    public ImmutableArray<Finding> Findings => [Cause, .. Effects];

    public Impact Impact => Findings.Min(finding => finding.Impact);

    public Gravity Gravity => Findings.Min(finding => finding.Gravity);

    /// <summary>What clients cannot do, and then why.</summary>
    public string What =>
        string.Join(' ', Noticed.Select(effect => effect.Headline!.Text).Distinct(StringComparer.Ordinal).Append(Cause.What));

    /// <summary>What it means, in paragraphs.</summary>
    public ImmutableArray<string> Means =>
        [.. ParagraphsOf(Noticed), Cause.Means, .. ParagraphsOf(Effects.Where(effect => effect.Impact == Impact.None))];

    public ImmutableArray<string> Remedy =>
        [.. Cause.Remedy.Concat(Findings.SelectMany(finding => finding.Workarounds)).Distinct(StringComparer.Ordinal)];

    private IEnumerable<Finding> Noticed => Effects.Where(effect => effect.Impact != Impact.None);

    /// <summary>Runs all checks. Problems that clients notice come first, and then the most serious ones.</summary>
    public static ImmutableArray<Problem> AllOf(ClusterSnapshot snapshot)
    {
        var findings = Check.All.SelectMany(check => check.Find(snapshot)).ToArray();
        var effects = findings.OrderBy(finding => finding.Impact).ToLookup(finding => CauseOf(finding, findings));
        return
        [
            .. from finding in findings
               where effects.Contains(finding)
               let problem = new Problem(finding, [.. effects[finding].Where(effect => effect != finding)])
               orderby problem.Impact, problem.Gravity
               select problem,
        ];
    }

    /// <summary>The finding itself if nothing else causes it. A finding that blames others is never a cause.</summary>
    private static Finding CauseOf(Finding effect, Finding[] findings)
    {
        var causes =
            from blame in effect.Blames
            from finding in findings
            where finding.Blames.IsEmpty && finding.Id == blame.Check && finding.Nodes.Contains(blame.Node, StringComparer.Ordinal)
            select finding;
        return causes.FirstOrDefault(effect);
    }

    private static IEnumerable<string> ParagraphsOf(IEnumerable<Finding> effects) =>
        effects.Select(effect => effect.AsEffect ?? $"{effect.What} {effect.Means}")
            .Where(text => text.Length > 0).Distinct(StringComparer.Ordinal);
}
