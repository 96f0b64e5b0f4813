using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What tests do with a replica and the product does not.</summary>
internal static class ReplicaShortcuts
{
    extension(Replica replica)
    {
        public UInt128 DigestOf(Key key) => replica.SnapshotOf(key).Digest;

        /// <summary>The records that a new replica must stage and commit, each in its own batch, to get the same state.</summary>
        public IEnumerable<Items.Record> Snapshot(int bytesMax) => replica.Snapshots.InSlices(bytesMax).OfType<Items.Record>();

        /// <summary>Adds dots to the clock without their effects, which violates rule 2 (clock = effect).</summary>
        public void DamageClock(DotSet dots)
        {
            foreach (var clock in (DotSet.Builder[])[replica.Durable.Clock, replica.Pending.Clock, replica.Log.Unlogged]) clock.Add(dots);
        }
    }

    extension(ReplicaSnapshots snapshots)
    {
        public Sliced<FrozenReplica> FreezeVisible(ulong transfer, IReadOnlySet<int> leaves, Slicer slicer) =>
            snapshots.ForBackup().Select(transfer, leaves, slicer);
    }

    extension(FrozenReplica frozen)
    {
        public Items.Record Chunk(int from, int bytesMax, out int next)
        {
            (var chunk, next) = frozen.Chunk(from, bytesMax, Slicer.Unlimited).GetResult();
            return chunk;
        }
    }

    extension(KeyReader reader)
    {
        public bool TryJoin(Items.Record state, out WireError error) => reader.TryJoin(state, DotSet.Empty, out error);

        public bool Covers(DotSet token) => reader.Covers(reader.Clock, token);

        public DotSet LiveDots
        {
            get
            {
                var (dots, (items, table)) = (new DotSet.Builder(), reader.Joined);
                foreach (ref readonly var item in items) dots.Add(table[item.Slot], item.Counter, item.Counter);
                return dots.ToSet();
            }
        }
    }

    extension(StageResult result)
    {
        public bool IsUnchanged => result.Delta is null && result.Error is null;
    }
}
