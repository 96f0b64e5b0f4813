using Akka.Event;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Decides whether an entry from a peer may enter this node's table.</summary>
internal sealed class EntryAdmission(OwnCluster cluster, StagedTable table, ILoggingAdapter log)
{
    // Far more changes than a node can miss. An entry with the greatest epoch could never be changed again.
    private const long EpochStepMax = 1L << 20;

    public bool Admits(MetadataEntry entry)
    {
        if (entry.Epoch - (table.Staged.Find(entry.Name)?.Epoch ?? 0) > EpochStepMax)
        {
            log.Warning("Ignored a metadata entry of {Node}: '{Name}' cannot have been changed {Epoch} times", entry.Author, entry.Name, entry.Epoch);
            return false;
        }

        if (entry.Name != MetadataName.Cluster) return true;
        if (ClusterFacts.FromValue(entry.Value.Span)?.Identity != cluster.Identity) return false;
        if (table.Durable.Find(entry.Name) is not null && entry.Beats(table.Staged.Find(entry.Name)))
            log.Warning(
                "Two clusters named {Cluster} have met and are one now. "
                + "If you did not want that, give each its own cluster-name and restore one of them from a backup", cluster.Identity.Name);
        return true;
    }
}
