using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Something that a feature computes from the durable keys of a replica, such as an index. It is never sent.</summary>
public interface IDerivedData
{
    /// <summary>The approximate memory that it takes.</summary>
    long Bytes { get; }

    /// <summary>A key is about to get these items. <see cref="DurableState.Keys"/> still has the old ones.</summary>
    void NoteChange(Key key, ItemTree tree);

    /// <summary>A transfer or an id compaction has gone through all keys.</summary>
    void NoteRewrite(Rewrite rewrite);

    /// <summary>For a snapshot: records of the kind <see cref="RecordKind.Derived"/> with the state at the time of this call.</summary>
    /// <remarks>What has no records is computed again after a start.</remarks>
    /// <param name="bytesMax">The size at which a record ends.</param>
    IEnumerable<Record> Freeze(int bytesMax) => [];

    /// <summary>Frees what nobody has asked for recently.</summary>
    void DropIdle(long now, bool isMemoryShort);

    /// <summary>The replica was emptied.</summary>
    void Clear();
}
