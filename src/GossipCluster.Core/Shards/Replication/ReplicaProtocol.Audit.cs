using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

public partial class ReplicaProtocol
{
    /// <summary>
    /// Applies a repair that an audit on this node or another one decided. Answered by <see cref="ReplicaEffect.Repaired"/>, unless the
    /// disk refuses the write.
    /// </summary>
    /// <param name="op">The caller's number for the repair.</param>
    /// <param name="repair">From <see cref="Core.Data.Replicas.Replica.RepairOf(Key, IReadOnlyList{Record}, out Wire.WireError)"/>.</param>
    /// <param name="expected">The key's state hash when it was compared.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Repair(ulong op, Record repair, UInt128 expected, List<ReplicaEffect> effects)
    {
        if (MustDefer)
        {
            if (!TryDefer(later => Repair(op, repair, expected, later))) effects.Add(new ReplicaEffect.Repaired(op, RepairResult.Changed));
            return;
        }

        var result = Replica.StageRepair(repair, expected);
        if (result == RepairResult.Staged) WhenDurable(new Waiting(WaitingKind.Repaired, op, default, null, false), effects);
        else effects.Add(new ReplicaEffect.Repaired(op, result));
        Persist(effects);
    }

    /// <summary>For tests: writes a key to disk as it is in memory, including damage.</summary>
    public void WriteAsIs(Key key, List<ReplicaEffect> effects)
    {
        if (Defers(later => WriteAsIs(key, later))) return;
        DamageInjector.StageAsIs(Replica, key);
        Persist(effects);
    }
}
