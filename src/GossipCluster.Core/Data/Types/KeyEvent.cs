using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Something has happened to a key. The kernel names expiries and evictions, and an operation names its own events.</summary>
/// <param name="Key">The name under which clients see the key.</param>
/// <param name="Name">The kind of event.</param>
/// <param name="Moment">0 for a write. Several nodes may report one expiry or eviction, and all of them give the same time here.</param>
public readonly record struct KeyEvent(Key Key, string Name, long Moment = 0)
{
    /// <summary>The time of the key has ended, at the <see cref="Moment"/>.</summary>
    public const string Expired = "expired";

    /// <summary>A node has deleted the key to free memory. The <see cref="Moment"/> is when the key was created.</summary>
    public const string Evicted = "evicted";
}

/// <summary>Takes the events of a node's shards, if it is among the features of their replicas.</summary>
/// <remarks>
/// All shards call it. It must neither block nor call them back. Commands name their events while they run, because the change feed joins
/// writes and does not know their commands. Events inside replies would miss the moves that waited. A coordinator reports the events when
/// it answers a write that it has stored, even without a quorum, and a proposer when its proposal is chosen.
/// <para>Events are not stored, so they are lost with their node. Each one goes to all nodes, whether or not they have subscribers.</para>
/// </remarks>
public interface IKeyEventSink
{
    /// <summary>True if operations shall describe their writes to this key.</summary>
    bool WantsWrites(Key key);

    /// <summary>True if the expiry or eviction of this key shall be reported.</summary>
    bool WantsEnd(Key key);

    /// <summary>These events have taken effect, in this order.</summary>
    void Report(IReadOnlyList<KeyEvent> events);

    /// <summary>True if this expiry is wanted, and this node has heard no report of it.</summary>
    bool Awaits(KeyEvent expiry);

    /// <summary>A replica has given up an awaited expiry, because no majority confirmed it in time, or too many waited.</summary>
    void CountDropped();
}
