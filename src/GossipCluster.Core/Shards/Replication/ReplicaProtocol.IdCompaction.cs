using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>
/// Decides when this node's retired ids may be compacted into the current one (rule 6, replica ids), and applies compactions of other
/// nodes.
/// </summary>
public partial class ReplicaProtocol
{
    private readonly Dictionary<NodeName, Stamp> _heardForCompaction = [];
    private TimeSpan? _compactionAfter;
    private bool _compactionAsked;
    private DotSet _toCompaction = DotSet.Empty;

    /// <summary>
    /// Tries to compact retired ids. To be called periodically while there is little load. Asks every other ring member for its clock, and
    /// needs two checks with the lifetime of a message between them.
    /// </summary>
    /// <remarks>
    /// A compaction turns the counter shares of the retired ids into the current id's own, and the next increment adds them up. To count
    /// no share twice, every ring member must have the same changes of all retired ids (or none, if it is a fallback), and no message with
    /// others may be in transit. Whatever was sent before the first check has been delivered or lost by the second, and a member answers
    /// only when everything that had reached it is durable.
    /// </remarks>
    /// <param name="now">Monotonic time.</param>
    /// <param name="messageLifetimeMax">The time after which a message either was delivered or never will be.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <returns>True if the compaction begins now.</returns>
    public bool TryCompactIds(TimeSpan now, TimeSpan messageLifetimeMax, List<ReplicaEffect> effects)
    {
        var old = OldDots(Replica.Clock);
        if (!IsPrimary || !HasSynced || old.IsEmpty || _identity is { } wanted && wanted != Replica.Self)
        {
            _compactionAfter = null;
            return false;
        }

        if (_compactionAfter is null || !old.Equals(_toCompaction))
        {
            // Twice the lifetime: an answer that arrives after that was also sent after all messages of the first check were delivered or
            // lost.
            (_compactionAfter, _toCompaction, _compactionAsked) = (now + (2 * messageLifetimeMax), old, false);
            return false;
        }

        if (now < _compactionAfter) return false;
        if (!_compactionAsked) _heardForCompaction.Clear();
        _compactionAsked = true;
        if (AllAgreeToCompaction())
        {
            (_compactionAfter, _compactionAsked) = (null, false);
            StageAlone(_ => OldDots(Replica.Clock).Equals(old) && Replica.TryStageCompaction(), effects);
            return true;
        }

        foreach (var member in _otherMembers) effects.Add(new ReplicaEffect.Send(member, new PeerMessage.StampRequest(0)));
        return false;
    }

    /// <summary>True if every other ring member has reported the same changes of the retired ids, or, as a fallback, none.</summary>
    protected internal virtual bool AllAgreeToCompaction() => _otherMembers.All(member => _heardForCompaction.TryGetValue(member, out var stamp) && AgreesToCompaction(stamp));

    private bool AgreesToCompaction(Stamp stamp)
    {
        var theirs = OldDots(Replica.Resolve(stamp.Clock));
        return stamp.RingVersion == Watermarks.RingVersion && (theirs.Equals(_toCompaction) || (!stamp.IsPrimary && theirs.IsEmpty));
    }

    private DotSet OldDots(DotSet clock)
    {
        var old = new DotSet.Builder();
        foreach (var range in clock)
        {
            if (range.Replica.Node == Self && range.Replica != Replica.Self) old.Add(range.Replica, range.First, range.Last);
        }

        return old.ToSet();
    }

    private void NoteForCompaction(NodeName from, Stamp stamp)
    {
        if (_compactionAsked) _heardForCompaction[from] = stamp;
    }

    /// <summary>
    /// Applies compactions before the records that came with them, because those may use the new names. Each needs a batch of its own.
    /// </summary>
    /// <returns>False if the queue had no room for a compaction. Then the other records cannot be understood, and the message counts as
    /// lost.</returns>
    private bool LearnCompactions(IReadOnlyList<Record> records, List<ReplicaEffect> effects)
    {
        foreach (var record in records)
        {
            if (record.Kind != RecordKind.IdCompaction || Replica.KnowsCompaction(record)) continue;
            if (!StageAlone(_ => StageCompaction(record), effects)) return false;
        }

        return true;
    }

    private bool StageCompaction(Record record)
    {
        return !Replica.KnowsCompaction(record) && Replica.Stage(record, out _);
    }
}
