using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>All hints of this node that wait for one other node.</summary>
internal sealed record WaitingHints(ImmutableArray<HeldHints> Hints, bool IsPaused)
{
    /// <summary>The number of changes that the node is not known to have.</summary>
    public long Changes => Hints.Sum(held => held.Waiting);

    public bool IsReachable => Hints.Any(held => held.IsReachable);
}

/// <summary>Sorts the hints of all shards by the node for which they wait.</summary>
internal sealed class HintTargets(int shardCount)
{
    private readonly HintReport?[] _reports = new HintReport?[shardCount];

    /// <summary>Takes the report of a shard. Returns the nodes for which that shard holds hints, or held some before.</summary>
    public List<NodeName> Receive(HintReport report)
    {
        var before = _reports[report.Shard]?.Hints ?? [];
        _reports[report.Shard] = report;
        return [.. before.Concat(report.Hints).Select(held => held.Target).Distinct()];
    }

    public WaitingHints For(NodeName target)
    {
        // A shard without hints sends no further reports, so its last one may be from a pause that is over.
        var reports = _reports.OfType<HintReport>().Where(report => !report.Hints.IsEmpty).ToList();
        var hints = reports.SelectMany(report => report.Hints).Where(held => held.Target == target);
        return new WaitingHints([.. hints], reports.Exists(report => report.IsPaused));
    }
}

/// <summary>Where hints are delivered: offers them to one node when it is reachable. Pure: (state, input, now) -> effects.</summary>
/// <remarks>
/// The node answers an offer by fetching the hints, at the rate of its own repair budget. Offers are repeated until it has all, and less
/// often while nothing arrives.
/// </remarks>
internal sealed class HintDelivery(TimeSpan interval, ShardRules rules)
{
    private const int IntervalsMax = 8;

    private Dictionary<ReplicaAddress, HeldHints> _offered = [];
    private TimeSpan _wait;

    /// <summary>When <see cref="Repeat"/> is due; null while nothing can be offered.</summary>
    public TimeSpan? RepeatAt { get; private set; }

    /// <summary>Takes the present hints. Returns the offers of those that have just become deliverable.</summary>
    public List<RepairOrder.OfferHints> Update(WaitingHints waiting, TimeSpan now)
    {
        var before = _offered;
        _offered = waiting.Hints.Where(held => held.IsReachable && !waiting.IsPaused).ToDictionary(held => held.Replica);
        var hasProgress = before.Values.Any(held => _offered.GetValueOrDefault(held.Replica) is var current && HasMoved(held, current));
        if (hasProgress || before.Count == 0)
        {
            _wait = interval;
            if (RepeatAt is null || RepeatAt > now + _wait) RepeatAt = now + _wait;
        }

        if (_offered.Count == 0) RepeatAt = null;
        return OffersOf(_offered.Values.Where(held => !before.ContainsKey(held.Replica)));
    }

    /// <summary>Returns the offers of all hints that have not arrived, if it is time for them.</summary>
    public List<RepairOrder.OfferHints> Repeat(TimeSpan now)
    {
        if (RepeatAt is null || now < RepeatAt) return [];
        _wait = TimeSpan.FromTicks(Math.Min(2 * _wait.Ticks, IntervalsMax * interval.Ticks));
        RepeatAt = now + _wait;
        return rules.RepeatsOffers ? OffersOf(_offered.Values) : [];
    }

    /// <summary><paramref name="current"/> is empty if all hints of the replica have arrived.</summary>
    private static bool HasMoved(HeldHints before, HeldHints current) => current.Waiting == 0 || current.Delivered != before.Delivered;

    private static List<RepairOrder.OfferHints> OffersOf(IEnumerable<HeldHints> hints) =>
        [.. hints.Select(held => new RepairOrder.OfferHints(held.Replica, held.Target))];
}
