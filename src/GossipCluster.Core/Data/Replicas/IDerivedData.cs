using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Something that a feature computes from the durable keys of a replica, such as an index. It is never stored or sent.</summary>
public interface IDerivedData
{
    /// <summary>The approximate memory that it takes.</summary>
    long Bytes { get; }

    /// <summary>A key is about to get these items. <see cref="DurableState.Keys"/> still has the old ones.</summary>
    void NoteChange(Key key, ItemTree tree);

    /// <summary>A transfer or an id compaction has gone through all keys.</summary>
    void NoteRewrite(Rewrite rewrite);

    /// <summary>Frees what nobody has asked for recently.</summary>
    void DropIdle(long now, bool isMemoryShort);

    /// <summary>The replica was emptied.</summary>
    void Clear();
}
