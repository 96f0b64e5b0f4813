using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The id and the counter with which a replica assigns dots. No dot is assigned twice: rule 1 (own dots).</summary>
internal sealed class OwnDots(DurableState durable, ReplicaId id)
{
    public int Slot { get; private set; } = durable.Table.SlotOf(id);

    public ReplicaId Id => durable.Table[Slot];

    /// <summary>The least counter that the next dot can have.</summary>
    public long Next { get; private set; } = 1;

    /// <summary>
    /// The last counter when the replica was last emptied or dropped hints. It is durable, although the clock may no longer contain it.
    /// The replica must not supersede its own items up to this counter.
    /// </summary>
    public long Floor { get; set; }

    /// <summary>Dots of aborted batches. They are never used, and the next write adds them to the clock, so that no gap remains.</summary>
    public DotSet Void { get; set; } = DotSet.Empty;

    /// <summary>The last counter of this id that is durable, even if the clock no longer contains it.</summary>
    public long LastDurable => Math.Max(durable.Clock.ToSet().LastOf(Id), Floor);

    public DotSource Source => new(Slot, Floor, Next);

    /// <summary>Makes sure that the counters up to this one are not assigned again.</summary>
    public void Use(long last) => Next = Math.Max(Next, last + 1);

    /// <summary>Takes back dots of drafts that were discarded before anything else saw them.</summary>
    public void Rewind(long next, DotSet voidDots)
    {
        Next = next;
        Void = voidDots;
    }

    public void Assume(ReplicaId other)
    {
        if (other == Id) return;
        (Slot, Floor) = (durable.Table.SlotOf(other), durable.Clock.ToSet().LastOf(other));

        // Peers may have got the aborted dots early. They must not be superseded without their items.
        (Next, Void) = (Floor + 1, DotSet.Empty);
    }

    /// <summary>Gives the replica the slots of a snapshot. Its id stays.</summary>
    public void Renumber(ReplicaTable names)
    {
        var own = Id;
        durable.Table.Become(names);
        Slot = durable.Table.SlotOf(own);
    }

    public void Abort()
    {
        if (LastDurable + 1 < Next) Void = Void.Union(DotSet.Of(Id, LastDurable + 1, Next - 1));
    }
}
