using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>What the other primaries of a partition are known to have. Permits trimming logs and emptying fallbacks.</summary>
/// <remarks>
/// Rule 7 (ring version): a peer's clock counts only if the peer reports that it is a primary in the same ring that this node sees, and
/// a new ring starts empty. Otherwise two nodes that see different rings could each rely on the other to keep the data, and both delete
/// it. A primary deletes no data, so it keeps what it knows while the primaries stay the same.
/// </remarks>
public sealed class Watermarks
{
    private readonly Dictionary<NodeName, DotSet> _known = [];

    // The clocks of former primaries and fallbacks. They keep these changes until the primaries have them.
    private readonly Dictionary<NodeName, DotSet> _held = [];
    private IReadOnlyList<NodeName> _others = [];

    /// <summary>The version of the ring for which reports count.</summary>
    public long RingVersion { get; private set; } = -1;

    /// <summary>True if this node is a primary of the partition in that ring.</summary>
    public bool IsPrimary { get; private set; }

    /// <summary>The primaries of the partition in that ring, other than this node.</summary>
    public IReadOnlyList<NodeName> OtherPrimaries => _others;

    /// <summary>This node sees a new ring. Forgets what was known about peers, unless this primary keeps its fellows.</summary>
    public void ChangeRing(long ringVersion, NodeName self, IReadOnlyList<NodeName> primaries)
    {
        if (ringVersion == RingVersion) return;
        var staysPrimary = IsPrimary && primaries.Contains(self);
        var keepsFellows = staysPrimary && primaries.Count == _others.Count + 1 && _others.All(primaries.Contains);
        RingVersion = ringVersion;
        IsPrimary = primaries.Contains(self);
        _others = [.. primaries.Where(primary => primary != self)];
        if (!keepsFellows) _known.Clear();
        _held.Clear();
    }

    /// <summary>A peer has reported its durable clock.</summary>
    /// <returns>True if the report counts.</returns>
    public bool Learn(NodeName peer, DotSet clock, long ringVersion, bool isPrimary)
    {
        if (ringVersion != RingVersion || !isPrimary || !_others.Contains(peer)) return false;
        _known[peer] = clock;
        return true;
    }

    /// <summary>A peer has reported its state. Its clock is kept if it is no primary in this ring.</summary>
    internal void NoteHolder(NodeName peer, Stamp stamp)
    {
        if (stamp.IsPrimary || stamp.RingVersion != RingVersion) return;
        if (stamp.Clock.IsEmpty) _held.Remove(peer);
        else _held[peer] = stamp.Clock;
    }

    /// <summary>A peer is unreachable, and may return without its disk.</summary>
    internal void ForgetHolder(NodeName peer) => _held.Remove(peer);

    /// <summary>What at least one other node is known to have, under the names that the nodes have reported.</summary>
    internal DotSet KnownToAny() => _held.Values.Concat(_known.Values).Aggregate(DotSet.Empty, (all, known) => all.Union(known));

    /// <summary>True if <see cref="KnownToAny"/> includes a clock of this node.</summary>
    internal bool HasReportOf(NodeName peer) => _known.ContainsKey(peer) || _held.ContainsKey(peer);

    /// <summary>Forgets what a peer was known to have.</summary>
    public void Forget(NodeName peer) => _known.Remove(peer);

    /// <summary>Replaces old names of changes by their new names.</summary>
    public void Resolve(Func<DotSet, DotSet> resolve)
    {
        foreach (var peer in _known.Keys.ToArray()) _known[peer] = resolve(_known[peer]);
    }

    /// <summary>What a peer is known to have; empty if its reports do not count.</summary>
    public DotSet KnownTo(NodeName peer) => _known.GetValueOrDefault(peer, DotSet.Empty);

    /// <summary>
    /// What every other primary is known to have; null if there is no other primary, so that nothing must be kept for others.
    /// </summary>
    public DotSet? KnownToAll()
    {
        if (_others.Count == 0) return null;
        DotSet? all = null;
        foreach (var other in _others)
        {
            var known = KnownTo(other);
            all = all is null ? known : all.Intersect(known);
            if (all.IsEmpty) break;
        }

        return all;
    }

    /// <summary>The other primaries that are not known to have all of these changes.</summary>
    public IEnumerable<NodeName> Lacking(DotSet dots) => _others.Where(other => !KnownTo(other).Dominates(dots));

    /// <summary>How many other primaries have reported a clock that counts.</summary>
    public int NamedCount => _known.Count;

    /// <summary>How many of some primaries are known to have all of these changes.</summary>
    public int CountHaving(DotSet dots, IReadOnlyList<NodeName> among) => among.Count(other => KnownTo(other).Dominates(dots));
}
