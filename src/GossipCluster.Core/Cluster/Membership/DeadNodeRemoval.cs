using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>Decides one node's part in removing dead members of its region, and its own return after such a removal.</summary>
/// <remarks>
/// <code>
///   unreachable long enough, no guard holds it back --> vote --> a majority has voted --> the first reachable voter writes the removal
///   this node finds votes against itself            --> refutation
///   this node finds that it was removed as dead     --> handoff --> it joins again
/// </code>
/// Votes are metadata, so they survive restarts. A member has one open vote at most, so two removals never have a majority at the same
/// time (docs/design.md#membership).
/// <para>
/// A time limit on votes would not do: a node can write a removal, be cut off until the votes have expired, and deliver it afterwards. The
/// cost is that an operator must remove one of two dead nodes if the votes are split between them. With <c>remove-dead-after</c>, the
/// members also exchange reports for the guards every second while one of them is unreachable.
/// </para>
/// <para>
/// A living member <i>refutes</i> the votes by writing its ring entry again, which changes the version of the ring. It raises the epoch by
/// two, so that its entry also wins against a removal that some node has written but could not send yet.
/// </para>
/// </remarks>
public sealed class DeadNodeRemoval
{
    /// <summary>How often to call <see cref="Check"/>.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a report counts. A few may be lost or late.</summary>
    public static readonly TimeSpan ReportAgeMax = 5 * CheckInterval;

    // A process that was suspended has not watched its peers meanwhile.
    private static readonly TimeSpan StepMax = 2 * CheckInterval;

    // The log stays silent about a member that only restarts.
    private static readonly TimeSpan AnnounceAfter = TimeSpan.FromSeconds(30);

    private readonly NodeName _self;
    private readonly TimeSpan? _removeAfter;
    private readonly RemovalRules _rules;
    private readonly Dictionary<NodeName, Absence> _absences = [];
    private readonly Dictionary<NodeName, RemovalReport> _reports = [];
    private readonly Dictionary<NodeName, TimeSpan> _reportedAt = [];
    private TimeSpan _checkedAt;

    /// <summary>Starts with no knowledge of how long members have been away.</summary>
    /// <param name="self">This node.</param>
    /// <param name="removeAfter">How long a member must be unreachable. With null, this node lets no member be removed.</param>
    public DeadNodeRemoval(NodeName self, TimeSpan? removeAfter)
        : this(self, removeAfter, RemovalRules.Standard)
    {
    }

    internal DeadNodeRemoval(NodeName self, TimeSpan? removeAfter, RemovalRules rules)
    {
        _self = self;
        _removeAfter = removeAfter;
        _rules = rules;
    }

    /// <summary>The result of the last check for each unreachable member of the region, by name.</summary>
    public ImmutableArray<RemovalPlan> Plans { get; private set; } = [];

    /// <summary>Another node has sent a report.</summary>
    public void Receive(NodeName from, RemovalReport report, TimeSpan now)
    {
        _reports[from] = report;
        _reportedAt[from] = now;
    }

    /// <summary>Takes the next steps. <paramref name="now"/> is monotonic time.</summary>
    public IReadOnlyList<RemovalEffect> Check(RemovalView view, TimeSpan now)
    {
        ArgumentNullException.ThrowIfNull(view);
        var step = now - _checkedAt < StepMax ? now - _checkedAt : StepMax;
        _checkedAt = now;
        ForgetOldReports(now);
        if (view.Table.RingEntryOf(_self) is not { } own || view.Ring.Members.IsEmpty)
        {
            _absences.Clear();
            Plans = [];
            return [];
        }

        var region = view.Table.MemberOf(_self, own).Region;
        var guards = new RemovalGuards(_self, region, view, _reports, _rules);
        var missed = _removeAfter is not null && own.Standing == RingStanding.Member ? guards.Missed : [];
        List<RemovalEffect> effects = [.. EndAbsences(view, missed)];
        Plans = [.. missed.Select(member => Plan(member, guards, step))];
        effects.AddRange(AnnouncePlans());

        var returning = view.Reachable.Where(node => IsReturning(view, node, region)).ToList();
        var reportsAbsence = view.IsLarge ? Plans.Any(plan => IsNear(plan, guards)) : !missed.IsEmpty;
        if (reportsAbsence || !guards.Candidates.IsEmpty || returning.Count > 0 || own.WasDead)
        {
            var report = new RemovalReport(view.Ring.Version, view.IsMoving, missed);
            effects.Add(new RemovalEffect.Send([.. guards.Peers, .. returning.Order()], report));
        }

        var entry = own.WasDead ? Return(view, guards) : Refute(view, guards) ?? VoteOrRemove(view, guards);
        if (entry is not null && view.DiskTakesWrites) effects.Add(new RemovalEffect.Write(entry));
        return effects;
    }

    private static bool IsReturning(RemovalView view, NodeName node, string region) =>
        !view.Ring.Contains(node)
        && view.Table.RingEntryOf(node) is { WasDead: true } entry
        && view.Table.MemberOf(node, entry).Region == region;

    /// <summary>Reports go from all to all. So in a large ring they begin only when this node or a majority is about to vote.</summary>
    private bool IsNear(RemovalPlan plan, RemovalGuards guards) =>
        (plan.DueIn <= ReportAgeMax && guards.FindHold(plan.Node, isDue: false) is null)
        || guards.IsMajority(_reports.Values.Count(report => report.Missed.Contains(plan.Node)));

    private void ForgetOldReports(TimeSpan now)
    {
        foreach (var (node, _) in _reportedAt.Where(report => now - report.Value > ReportAgeMax).ToList())
        {
            _reports.Remove(node);
            _reportedAt.Remove(node);
        }
    }

    private IEnumerable<RemovalEffect> EndAbsences(RemovalView view, ImmutableArray<NodeName> missed)
    {
        foreach (var (node, absence) in _absences.Where(absence => !missed.Contains(absence.Key)).ToList())
        {
            _absences.Remove(node);
            if (view.Table.RingEntryOf(node) is { WasDead: true })
            {
                var sentence = $"The cluster removed {node} from the ring, because it was unreachable for too long (remove-dead-after). "
                    + "Other members make new copies of its keys. If it returns, it joins again.";
                yield return new RemovalEffect.Announce(sentence, IsWarning: true);
            }
            else if (absence.Announced is not null && view.Ring.Contains(node) && view.Reachable.Contains(node))
            {
                yield return new RemovalEffect.Announce($"{node} is back, and stays in the ring.", IsWarning: false);
            }
        }
    }

    private RemovalPlan Plan(NodeName member, RemovalGuards guards, TimeSpan step)
    {
        if (_absences.TryGetValue(member, out var absence))
        {
            absence.Total += step;

            // After an outage of the whole network, the member whose links return last must not look dead.
            absence.Counted = guards.ReachesMajority ? absence.Counted + step : TimeSpan.Zero;
        }
        else
        {
            absence = new Absence();
            _absences.Add(member, absence);
        }

        var left = _removeAfter!.Value - absence.Counted;
        var isDue = left <= TimeSpan.Zero;
        return new RemovalPlan(member, isDue ? TimeSpan.Zero : left, guards.FindHold(member, isDue));
    }

    /// <summary>Announces a plan once, and again when another guard holds it back or none does any more.</summary>
    private IEnumerable<RemovalEffect> AnnouncePlans()
    {
        foreach (var plan in Plans)
        {
            var absence = _absences[plan.Node];
            var isEarly = absence.Total < AnnounceAfter && absence.Total < _removeAfter / 2;
            if (isEarly || (absence.Announced is { } last && last.Hold?.Guard == plan.Hold?.Guard)) continue;

            absence.Announced = plan;
            yield return new RemovalEffect.Announce($"{plan.Node} is unreachable. {plan.Sentence}", IsWarning: true);
        }
    }

    private MetadataEntry? VoteOrRemove(RemovalView view, RemovalGuards guards)
    {
        if (Plans.FirstOrDefault(plan => plan.Hold is null && plan.DueIn == TimeSpan.Zero) is not { Node: var dead }) return null;
        var voters = guards.VotersFor(dead);
        if (!voters.Contains(_self)) return RemovalVote.Cast(view.Table, _self, dead);

        // One author is enough. Each further one would change the version of the ring again.
        var isAuthor = voters.First(guards.Reaches) == _self;
        return isAuthor && guards.IsMajority(voters.Count) ? RemovalVote.Removal(view.Table, _self, dead) : null;
    }

    private MetadataEntry? Refute(RemovalView view, RemovalGuards guards) =>
        guards.Candidates.Contains(_self) && guards.IsRingCurrent() ? RemovalVote.Refutation(view.Table, _self) : null;

    private MetadataEntry? Return(RemovalView view, RemovalGuards guards)
    {
        if (!guards.IsRingCurrent() || guards.FindMoving() is not null) return null;
        return view.Table.TryReturn(_self, _self, out var entry, out _) ? entry : null;
    }

    /// <summary>A member that this node cannot reach.</summary>
    private sealed class Absence
    {
        public TimeSpan Total { get; set; }

        /// <summary>The part of <see cref="Total"/> since this node was last in a minority.</summary>
        public TimeSpan Counted { get; set; }

        /// <summary>The last plan that went to the log.</summary>
        public RemovalPlan? Announced { get; set; }
    }
}
