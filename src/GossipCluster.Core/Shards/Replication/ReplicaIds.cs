using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>
/// Takes a new id at every start (rule 6, replica ids), decides when the retired ones may be compacted, and applies the
/// compactions of other nodes.
/// </summary>
/// <remarks>
/// A replica id is <i>retired</i> when its node has taken a new one. Each restart adds an id to clocks and contexts, until about a minute
/// after all members have its changes. The node then renames its dots with an <see cref="IdCompaction"/>.
/// </remarks>
internal sealed class ReplicaIds(Replica replica, ReplicaRole role, GroupCommit commit, IReplicaHost host, ReplicaRules rules)
{
    private readonly Dictionary<NodeName, Stamp> _reports = [];
    private ReplicaId? _wanted;
    private DotSet _toCompact = DotSet.Empty;
    private TimeSpan? _compactAfter;
    private bool _hasRequested;

    /// <summary>True if changes are named with the id that was assumed last. False until a start has chosen the id and it is durable.</summary>
    public bool HasIdentity => _wanted == replica.Self;

    /// <summary>From now on changes are named with this id.</summary>
    public void Assume(ReplicaId id)
    {
        _wanted = id;
        StageIdentity();
    }

    /// <summary>Writes the id to disk, unless it is there already.</summary>
    public void StageIdentity() => commit.StageAlone(() =>
    {
        if (_wanted is { } id && id != replica.Self) replica.OwnRecords.StageIdentity(id);
    });

    /// <summary>
    /// Tries to compact retired ids. To be called periodically while there is little load. Asks every other ring member for its clock, and
    /// needs two checks with the lifetime of a message between them.
    /// </summary>
    /// <remarks>
    /// A compaction turns the counter shares of the retired ids into the current id's own, and a later increment adds them up. To count
    /// no share twice, every ring member must have the same changes of all retired ids (or none, if it is a fallback), and no message with
    /// others may be in transit. Whatever was sent before the first check has been delivered or lost by the second, and a member answers
    /// only when everything that had reached it is durable.
    /// </remarks>
    /// <param name="now">Monotonic time.</param>
    /// <param name="messageLifetimeMax">The time after which a message either was delivered or never will be.</param>
    /// <returns>True if the compaction begins now.</returns>
    public bool TryCompact(TimeSpan now, TimeSpan messageLifetimeMax)
    {
        var retired = RetiredDots(replica.Clock);
        if (!role.IsPrimary || !role.HasSynced || retired.IsEmpty || (_wanted is not null && !HasIdentity))
        {
            _compactAfter = null;
            return false;
        }

        if (_compactAfter is null || !retired.Equals(_toCompact))
        {
            // Twice the lifetime: an answer that arrives after that was also sent after all messages of the first check were delivered or
            // lost.
            (_compactAfter, _toCompact, _hasRequested) = (now + (2 * messageLifetimeMax), retired, false);
            return false;
        }

        if (now < _compactAfter) return false;
        if (!_hasRequested) _reports.Clear();
        _hasRequested = true;
        if (rules.MayCompact(role.OtherMembers.All(Agrees)))
        {
            (_compactAfter, _hasRequested) = (null, false);
            commit.TryStageAlone(() => StageOwn(retired));
            return true;
        }

        var open = role.OtherMembers.Where(member => host.Reaches(member) && !AgreesForGood(member));
        foreach (var member in open) host.Send(member, new PeerMessage.StampRequest(0));
        return false;
    }

    /// <summary>The retired ids may still get dots, so the checks start again.</summary>
    public void Postpone() => _compactAfter = null;

    /// <summary>A member has answered a request for its state.</summary>
    public void NoteReport(NodeName from, Stamp stamp)
    {
        if (_hasRequested) _reports[from] = stamp;
    }

    /// <summary>
    /// Applies compactions before the records that came with them, because those may use the new names. Each needs a batch of its own.
    /// </summary>
    /// <returns>False if the queue had no room for a compaction. Then the other records cannot be understood, and the message counts as
    /// lost.</returns>
    public bool TryLearn(IReadOnlyList<Record> records)
    {
        for (var i = 0; i < records.Count; i++)
        {
            if (records[i].Kind == RecordKind.IdCompaction && !replica.Compactions.Knows(records[i]) && !TryLearn(records[i])) return false;
        }

        return true;
    }

    private bool TryLearn(Record compaction) => commit.TryStageAlone(() =>
    {
        if (!replica.Compactions.Knows(compaction)) Stage(compaction);
    });

    private void StageOwn(DotSet agreed)
    {
        if (RetiredDots(replica.Clock).Equals(agreed) && replica.Compactions.OfRetiredIds() is { } compaction) Stage(compaction);
    }

    private void Stage(Record compaction) => commit.Finish(replica.Stage(compaction, commit.StartSlices()));

    /// <summary>True if a member has reported the same changes of the retired ids, or, as a fallback, none.</summary>
    private bool Agrees(NodeName member)
    {
        if (!_reports.TryGetValue(member, out var stamp)) return false;
        var theirs = RetiredDots(replica.Resolve(stamp.Clock));
        return stamp.RingVersion == role.Watermarks.RingVersion && (theirs.Equals(_toCompact) || (!stamp.IsPrimary && theirs.IsEmpty));
    }

    /// <summary>A primary may get more changes from a member that has not answered yet. An empty fallback gets none.</summary>
    private bool AgreesForGood(NodeName member) => Agrees(member) && _reports[member] is { IsPrimary: false, Clock.IsEmpty: true };

    private DotSet RetiredDots(DotSet clock)
    {
        var retired = new DotSet.Builder();
        foreach (var range in clock)
        {
            if (replica.Compactions.IsRetired(range.Replica)) retired.Add(range.Replica, range.First, range.Last);
        }

        return retired.ToSet();
    }
}
