using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>A purge may skip no key, so it waits for a failing disk and for the repair of a lost row.</summary>
internal static class PatientLoads
{
    /// <summary>Returns the items of an entry, or later ones. They do not enter the cache.</summary>
    public static async Sliced<ItemTree> LoadAtLast(this Replica replica, KeyEntry entry, Slicer slicer)
    {
        if (!entry.IsCold) return entry.Value;

        for (; ; entry = replica.Durable.EntryOf(entry.Key))
        {
            if (await new RowsAhead(replica.Durable.Cold).ItemsOf(entry, slicer) is { } items) return items;
            await slicer.EndSlice();
        }
    }
}
