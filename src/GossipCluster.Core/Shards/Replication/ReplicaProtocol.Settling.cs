using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Finds out which writes with ids are settled: no node accepts them any more, and this replica has everything that they did (docs/decisions/0034).</summary>
public partial class ReplicaProtocol
{
    // How many keys with notes one step looks at. The keys are spread over the steps between two calls of TrySettle.
    private const int NotesPerStepMin = 20;
    private const int NotesPerStepMax = 200;
    private const int StepsPerRound = 30;

    private readonly HashSet<NodeName> _settlingOpen = [];
    private ulong _settlingNumber;
    private long _settlingUpTo;
    private DotSet _settlingClock = DotSet.Empty;
    private DotSet _settlingSince = DotSet.Empty;
    private IReadOnlyList<NodeName> _primaries = [];
    private bool _deletesNotes;
    private int _notesToCheck;

    /// <summary>
    /// This node refuses writes with ids from before then (<see cref="WriteId.MadeAt"/>). Never decreases, although a node's clock may go back.
    /// </summary>
    public Func<long> RefusedUpTo { get; set; } = () => 0;

    /// <summary>When the oldest id was made that a node has given to a write which still runs on this one. Such ids do not expire.</summary>
    public Func<long> OldestRunningId { get; set; } = () => long.MaxValue;

    /// <summary>This node starts no more attempts of writes with ids up to then.</summary>
    private long FinishedUpTo => Math.Min(RefusedUpTo(), Math.Max(0, OldestRunningId() - 1));

    /// <summary>Returns the nodes that were removed from the ring, and from which data may still arrive.</summary>
    public Func<IEnumerable<NodeName>> FindDeparted { get; set; } = () => [];

    /// <summary>True if nobody waits for a node any more before expired data is deleted.</summary>
    public Func<NodeName, bool> IsLongAway { get; set; } = _ => false;

    /// <summary>
    /// Asks every other node that may have data which writes it refuses, and what it has. To be called periodically. Does nothing if no write has an id.
    /// </summary>
    public void TrySettle(List<ReplicaEffect> effects)
    {
        if (!IsPrimary || !HasSynced) return;
        Settle();
        DeleteNotes(effects);
        if (!Replica.HasUnsettled && !Replica.HasNotes) return;
        (_settlingNumber, _settlingUpTo, _settlingClock, _settlingSince) = (_random(), FinishedUpTo, DotSet.Empty, Replica.Clock);
        _settlingOpen.Clear();
        _settlingOpen.UnionWith(_otherMembers);
        _settlingOpen.UnionWith(FindDeparted());
        foreach (var member in _settlingOpen) effects.Add(new ReplicaEffect.Send(member, new PeerMessage.StampRequest(_settlingNumber)));
        Settle();
    }

    /// <summary>
    /// Deletes some of the notes about settled writes. To be called periodically, more often than <see cref="TrySettle"/>. The first primary that answers deletes them, and the others see that
    /// they are gone. If two do it, nothing is lost.
    /// </summary>
    public void DeleteNotes(List<ReplicaEffect> effects)
    {
        if (_notesToCheck <= 0 || Defers(DeleteNotes)) return;
        var step = Math.Clamp(Replica.NoteCount / StepsPerRound, NotesPerStepMin, NotesPerStepMax);
        _notesToCheck -= step;
        Replica.StageSettled(step, deletes: _deletesNotes);
        Persist(effects);
    }

    /// <summary>True if this replica has everything that the other members had when they refused the writes.</summary>
    protected internal virtual bool HasAllOf(DotSet members) => Replica.Clock.Dominates(Replica.Resolve(members));

    /// <summary>True if the write may no longer be applied.</summary>
    protected internal virtual bool IsExpired(WriteId id) => !id.IsOfNode && id.MadeAt <= RefusedUpTo();

    private void NoteForSettling(NodeName from, PeerMessage.StampReply told)
    {
        if (told.Number != _settlingNumber || told.Stamp.RingVersion != Watermarks.RingVersion || !_settlingOpen.Remove(from)) return;
        _settlingUpTo = Math.Min(_settlingUpTo, told.RefusedUpTo);
        _settlingClock = _settlingClock.Union(told.Stamp.Clock);
        Settle();
    }

    private void Settle()
    {
        if (_settlingNumber == 0 || !_settlingOpen.All(IsLongAway) || !HasAllOf(_settlingClock)) return;
        _deletesNotes = _primaries.FirstOrDefault(primary => !_settlingOpen.Contains(primary)) == Self;
        Replica.ExpiredUpTo = Math.Max(Replica.ExpiredUpTo, _settlingUpTo);
        _notesToCheck = Replica.NoteCount;
        if (_settlingOpen.Count > 0) return;
        _settlingNumber = 0;
        Replica.SettledUpTo = Math.Max(Replica.SettledUpTo, _settlingUpTo);
        Replica.CompleteSince = _settlingSince;
    }
}
