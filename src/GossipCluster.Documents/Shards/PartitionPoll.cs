using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Shards;

/// <summary>Decides which nodes a scan asks for one partition, and when their answers are enough.</summary>
/// <remarks>
/// A query claims that all other keys do not match. So it asks the nodes that a read asks before it says "not found": each reachable
/// primary, and a fallback for each primary that is unreachable or behind. It waits only briefly for more than R up-to-date primaries.
/// It asks another region if its own has no up-to-date primary.
/// </remarks>
internal sealed class PartitionPoll(ShardContext shard, HostedReplica hosted, QueryStep.Scan scan)
{
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(100);

    // The first comparisons of sums run without a pause. Later ones wait longer and longer for a sync.
    private const int QuickComparisonsMax = 3;

    private readonly IndexRules _rules = IndexRules.In(shard.Options.Replica);
    private readonly List<Call> _calls = [];
    private readonly TimeSpan _graceEndsAt = shard.Now + Grace;
    private readonly DotSet? _ownClock = scan.IsSurvey ? hosted.Replica.Clock : null;

    // In most surveys, all nodes have the own clock. Only another clock needs a comparison.
    private NodeName? _firstWithOwnClock;
    private SumCheck? _sums;
    private int _comparisons;
    private TimeSpan _repeatsAt = shard.Now + Grace;

    public HostedReplica Hosted => hosted;

    /// <summary>In a survey, a node whose clock has this hash does not send it.</summary>
    public ulong OwnClockHash { get; } = scan.IsSurvey ? hosted.ClockHash : 0;

    /// <summary>The first node that has shown the greatest clock, and that clock; null if no answer had a clock with changes.</summary>
    public (NodeName Holder, DotSet Clock)? Greatest => (_sums?.Holder, _firstWithOwnClock) switch
    {
        ({ } holder, _) => (holder, _sums!.Greatest),
        (_, { } holder) when _sums is null && !_ownClock!.IsEmpty => (holder, _ownClock),
        _ => null,
    };

    /// <summary>True if an answer can change nothing yet: the poll waits briefly for all nodes that it has asked.</summary>
    public bool AwaitsOthers => scan.Decided is null && !_rules.TrustsOneCopy && _sums is null && shard.Now < _graceEndsAt
        && _calls.Exists(call => call is { State: null, TimesAsked: > 0 })
        && _calls.TrueForAll(call => call.State is null or IndexState.UpToDate);

    /// <inheritdoc cref="QueryReply.Page.IsPartial"/>
    public bool IsPartial { get; private set; }

    /// <summary>Why the quorum cannot be met; null if it can.</summary>
    public QueryReply? Failure { get; private set; }

    /// <summary>The reply if the time ends now.</summary>
    public QueryReply Overdue =>
        _calls.Find(call => call.State == IndexState.NoMemory) is { } full ? QueryFailures.NoMemory(full.Node)
        : _calls.Find(call => call.State == IndexState.Building) is { } building ? QueryFailures.Building(building.Node)
        : _comparisons > QuickComparisonsMax ? QueryFailures.CopiesDiffer
        : QueryFailures.TimedOut;

    private DotSet? KnownClock => _sums?.Greatest ?? (_firstWithOwnClock is null ? null : _ownClock);

    public void Receive(NodeName from, SearchedPartition answer)
    {
        var call = CallOf(from);
        call.State = answer.State;
        if (!call.HasAnswered) call.AskAt = shard.Now + AskAgainAfter;
        if (!call.HasAnswered || (answer.Clock ?? _ownClock) is not { } clock) return;

        if (_sums is null && answer is { Clock: null, Named: null })
        {
            _firstWithOwnClock ??= from;
            call.HasOwnClock = true;
            return;
        }

        _sums ??= BeginComparison();
        _sums.Add(from, clock, answer.Named);
    }

    /// <summary>The question has gone to a shard of the node that does not own the partition.</summary>
    public void AskAgain(NodeName node) => CallOf(node).AskAt = shard.Now;

    /// <summary>Asks the nodes whose answers are missing. Returns true if the poll has ended.</summary>
    public bool Advance(Action<NodeName, AskedPartition> ask)
    {
        if (scan.Decided is not null) return PollForDecisions(ask);
        if (!PollRegions(ask)) return false;
        if (Failure is not null || _sums is null || HasAllSums(_sums) || !_rules.ComparesSums) return true;
        if (_comparisons == QuickComparisonsMax && !scan.WaitsForSync)
        {
            Failure = QueryFailures.CopiesDiffer;
            return true;
        }

        _comparisons++;
        var pause = AskAgainAfter * Math.Max(0, _comparisons - QuickComparisonsMax);
        foreach (var call in _calls) call.RepeatAt(shard.Now + pause);
        return PollRegions(ask);
    }

    private SumCheck BeginComparison()
    {
        var sums = new SumCheck(hosted.Replica);
        if (_firstWithOwnClock is { } first) sums.Add(first, _ownClock!, named: null);
        foreach (var call in _calls.Where(call => call.HasOwnClock)) sums.Add(call.Node, _ownClock!, named: null);
        return sums;
    }

    private bool HasAllSums(SumCheck sums) => _calls.TrueForAll(call => !call.HasAnswered || sums.Covers(call.Node));

    /// <summary>Asks until one replica has all decisions. A quorum would prove less, because a node can run on an old disk.</summary>
    private bool PollForDecisions(Action<NodeName, AskedPartition> ask)
    {
        if (_calls.Exists(call => call.State == IndexState.UpToDate)) return true;
        if (shard.Now >= _repeatsAt)
        {
            _repeatsAt = shard.Now + AskAgainAfter;
            foreach (var call in _calls.Where(call => call.HasAnswered)) call.RepeatAt(shard.Now);
        }

        foreach (var region in hosted.Regions)
        {
            var tally = Poll(region, ask);
            if (tally.Silent > 0 && shard.Now < _graceEndsAt) break;
        }

        return false;
    }

    private bool PollRegions(Action<NodeName, AskedPartition> ask)
    {
        var quorum = scan.Quorum;
        IsPartial = false;
        foreach (var region in hosted.Regions)
        {
            var isOwn = region == hosted.Candidates;
            var primaries = Candidates.Count(region.Primaries);
            var majority = scan.NeedsMajority ? (primaries / 2) + 1 : 0;
            var r = Math.Clamp(quorum.R, majority, primaries);
            var pr = isOwn ? Math.Max(quorum.Pr, majority) : 0;
            var tally = Poll(region, ask);
            if (tally.UpToDate > 0 && _rules.TrustsOneCopy) return true;

            var hasQuorum = tally.UpToDate >= Math.Max(r, pr);
            var waits = hasQuorum ? tally.Silent > 0 && shard.Now < _graceEndsAt : tally.Silent + tally.Building > 0;
            if (waits) return false;

            if (tally.UpToDate < pr && tally.Primaries >= pr)
            {
                // A strict query waits until enough primaries have caught up.
                foreach (var call in _calls.Where(call => call.State == IndexState.Behind)) call.RepeatAt(shard.Now + AskAgainAfter);
                return false;
            }

            IsPartial |= !hasQuorum;
            if (tally.Primaries < pr) Failure = QueryFailures.TooFewPrimaries(tally.Primaries, pr);
            else if (quorum.InAllRegions && !isOwn && !hasQuorum) Failure = QueryFailures.TooFewPrimaries(tally.UpToDate, r);
            if (Failure is not null || (tally.UpToDate > 0 && !quorum.InAllRegions)) break;
        }

        return true;
    }

    private Tally Poll(Candidates region, Action<NodeName, AskedPartition> ask)
    {
        var tally = default(Tally);
        var fallbacksWanted = Candidates.Count(region.Primaries & region.Down);
        for (var nodes = region.All & ~region.Down; nodes != 0; nodes &= nodes - 1)
        {
            var isPrimary = (Candidates.FirstOf(nodes) & region.Primaries) != 0;
            if (!isPrimary && fallbacksWanted == 0) break;

            var call = CallOf(region.First(nodes));
            if (!isPrimary) fallbacksWanted--;
            else if (call.State == IndexState.Behind) fallbacksWanted++;
            tally.Add(call.State, isPrimary);
            if (call.HasAnswered || shard.Now < call.AskAt) continue;

            call.AskAt = shard.Now + LatencyEstimate.Doubled(AskAgainAfter, call.TimesAsked);
            call.TimesAsked++;
            ask(call.Node, new AskedPartition(hosted.Address.Partition, KnownClock, scan.Decided));
        }

        return tally;
    }

    private Call CallOf(NodeName node)
    {
        foreach (var call in _calls)
        {
            if (call.Node == node) return call;
        }

        _calls.Add(new Call(node));
        return _calls[^1];
    }

    private sealed class Call(NodeName node)
    {
        public NodeName Node => node;

        /// <summary>Null while the node is silent.</summary>
        public IndexState? State { get; set; }

        public TimeSpan AskAt { get; set; }

        public int TimesAsked { get; set; }

        /// <summary>True if it has shown the own clock before any node has shown another.</summary>
        public bool HasOwnClock { get; set; }

        public bool HasAnswered => State is IndexState.UpToDate or IndexState.Behind;

        /// <summary>Forgets the answer.</summary>
        public void RepeatAt(TimeSpan time)
        {
            State = null;
            TimesAsked = 0;
            AskAt = time;
        }
    }

    /// <summary>Counts the asked nodes of a region.</summary>
    private struct Tally
    {
        public int Silent;
        public int Building;
        public int Primaries;
        public int UpToDate;

        public void Add(IndexState? state, bool isPrimary)
        {
            if (state is null) Silent++;
            else if (state is IndexState.Building or IndexState.NoMemory) Building++;
            else if (isPrimary) Primaries++;
            if (state == IndexState.UpToDate) UpToDate++;
        }
    }
}
