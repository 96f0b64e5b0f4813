using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Detection;

/// <summary>Chooses the members to probe when nothing else concerns them: one of all in each turn, and a few unreachable ones.</summary>
internal sealed class ProbeSchedule(LinkTerms terms)
{
    // A prime above the size of any ring. Members whose names are neighbours often fail together, and must not probe only each other.
    private const int Stride = 7_919;

    private const int RetriesInTick = 2;

    // So the end of a split takes a few ticks, however many members are on the other side.
    private const int RetriesForReturn = 8;

    private readonly PriorityQueue<Outage, TimeSpan> _retries = new();
    private readonly Dictionary<Link, Outage> _outages = [];
    private long _turn = -1;
    private int _hurried;

    /// <summary>Returns the member whose turn has come; null if this turn has had its probe.</summary>
    /// <remarks>All nodes count turns by the time of day, so each member gets exactly one probe in each turn.</remarks>
    /// <param name="members">Sorted by name, with this node.</param>
    /// <param name="ownPlace">The index of this node.</param>
    /// <param name="wallClock">The time of day.</param>
    public NodeName? TakeTurn(IReadOnlyList<NodeName> members, int ownPlace, DateTimeOffset wallClock)
    {
        var turn = wallClock.UtcTicks / terms.ProbeInterval.Ticks;
        if (turn == _turn || members.Count < 2) return null;
        _turn = turn;
        var others = members.Count - 1;
        var distance = 1 + (int)(turn % others * Stride % others);
        return members[(ownPlace + distance) % members.Count];
    }

    /// <summary>The peer of a closed link is unreachable.</summary>
    public void NoteLost(Link link, TimeSpan now)
    {
        if (_outages.ContainsKey(link)) return;
        var outage = new Outage(link, now);
        _outages.Add(link, outage);
        _retries.Enqueue(outage, now + terms.HeartbeatInterval);
    }

    /// <summary>A peer needs no more retries. Returns false if it had none.</summary>
    public bool EndOutage(Link link) => _outages.Remove(link);

    /// <summary>A member that was unreachable has answered, so others may be back too.</summary>
    public void Hurry() => _hurried += RetriesForReturn;

    /// <summary>Returns the unreachable members to probe now. The pauses grow with the time for which a member has been away.</summary>
    public IReadOnlyList<Link> TakeRetries(TimeSpan now)
    {
        var hurried = _hurried;
        _hurried = 0;
        if (_retries.Count == 0) return [];

        List<Outage> due = [];
        while (_retries.TryPeek(out var outage, out var at) && (due.Count < hurried || (at <= now && due.Count < RetriesInTick)))
        {
            _retries.Dequeue();
            if (_outages.GetValueOrDefault(outage.Link) == outage) due.Add(outage);
        }

        foreach (var outage in due)
        {
            var pause = Math.Clamp((now - outage.Since).Ticks / 4, terms.HeartbeatInterval.Ticks, terms.RetryPauseMax.Ticks);
            _retries.Enqueue(outage, now + TimeSpan.FromTicks(pause));
        }

        return due.ConvertAll(outage => outage.Link);
    }

    private sealed record Outage(Link Link, TimeSpan Since);
}
