using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>What a feature adds to a survey of sizes. It gets the keys of one replica after another.</summary>
public abstract class FeatureSurvey
{
    /// <summary>What is near a limit, after the last replica.</summary>
    public virtual IEnumerable<CapacityUse> NearLimits => [];

    /// <summary>Notes a key that clients can see.</summary>
    public virtual void AddKey(ReadOnlySpan<byte> bucketPrefix)
    {
    }

    /// <summary>Notes a key that no client can name.</summary>
    public virtual void AddHidden(Key key)
    {
    }

    /// <summary>Measures the parts of a large key; null if the feature does not know them.</summary>
    public virtual Sliced<List<CapacityUse>?> MeasureParts(Replica replica, Key key, Slicer slicer) => (List<CapacityUse>?)null;

    /// <summary>All keys of a replica were noted.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="isFirstPrimary">True on the one node that counts the keys of this partition.</param>
    /// <param name="derived">Gets the memory that the feature derives from keys, with bytes that begin with bucket type and bucket.</param>
    /// <param name="slicer">Pauses the work.</param>
    public abstract Sliced EndReplica(Replica replica, bool isFirstPrimary, EntrySize derived, Slicer slicer);
}
