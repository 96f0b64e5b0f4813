using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>All that the kernel knows about a data type. <see cref="Catalog"/> lists the types.</summary>
internal abstract class TypeDefinition(DataType type) : ItemLayout(type)
{
    private static readonly TypeDefinition?[] ByNumber =
        [.. Enumerable.Range(0, byte.MaxValue + 1).Select(number => ItemLayout.Of((DataType)number) as TypeDefinition)];

    /// <summary>True if a write waits until its replica has the changes of a majority and of the client's context.</summary>
    public virtual bool WritesAfterBarrier => false;

    /// <summary>True if clients read long values between small writes. A read then waits briefly for a write that is on its way.</summary>
    public virtual bool ReadsAwaitWrites => false;

    /// <summary>True if a remove with a context can run on a replica that lacks a part of the key.</summary>
    public virtual bool RemovesByContext => !WritesAfterBarrier;

    /// <summary>True if peers may get a write before it is durable on its coordinator (docs/design.md#0046).</summary>
    public virtual bool AllowsEarlyCopies => true;

    /// <summary>True if the value is a sum of its items. Without the notes about its removes, it would be wrong.</summary>
    public virtual bool IsSum => false;

    /// <summary>True if a key can have an <see cref="IdRun"/>.</summary>
    public virtual bool HasIncrements => false;

    /// <summary>True for a type whose writers must agree on who the primaries are, so that it needs a census after each new ring.</summary>
    public virtual bool NeedsCensus => false;

    /// <summary>Null if every item that no note hides is a part of the value.</summary>
    public virtual ISweeper? Sweeper => null;

    /// <summary>The largest key for <see cref="TryReadAtOnce"/>.</summary>
    public virtual int ReadAtOnceBytesMax => 0;

    public static new TypeDefinition Of(DataType type) => ByNumber[(byte)type] ?? throw new UnreachableException($"No type {type}.");

    /// <summary>Creates an empty value builder.</summary>
    public abstract ValueBuilder NewValue();

    /// <summary>A faster way to the value of a small key, from all items that count. Null if the builder must compute it.</summary>
    public virtual DataValue? TryReadAtOnce(ReadOnlySpan<ItemView> items, ReplicaTable table, KeyNotes? notes) => null;

    /// <summary>The same from the bytes of a key with one leaf. It must return null if the key has notes or times.</summary>
    public virtual DataValue? TryReadLeaf(byte[] leaf) => null;

    /// <summary>Reads what <see cref="Operation.Write"/> wrote. The result is void if the reader has failed.</summary>
    public abstract Operation ReadOperation(ref WireReader reader, int depth);

    /// <summary>Adds a value of this type to its <see cref="ValueTag"/>.</summary>
    public abstract Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer);

    /// <summary>False if neither the item at this path nor a later one makes its key exist.</summary>
    public virtual bool CanMakeKeyExist(ReadOnlySpan<byte> path) => true;

    /// <summary>True if the counter with this increment may have the same ids as another. It then has no <see cref="IdRun"/>.</summary>
    public virtual bool MayShareIncrements(ItemTree tree, ReadOnlySpan<byte> path) => false;

    /// <summary>The dots that the removes of a write may supersede; null for all that the replica has.</summary>
    public virtual DotSet? LimitOfRemoves(DotSet? observed, OperationStager stager) => observed;

    /// <summary>Writes the <see cref="OwnNotes"/> for the removes of one write; null if the type has none.</summary>
    public virtual IRemoveNotes? NewRemoveNotes(OperationStager stager, DeltaBuilder delta, DotSet.Builder stagedClock) => null;

    /// <summary>Adds the dots that must be superseded together with an item, if its whole key is dropped.</summary>
    public virtual void AddOwners(in ItemView item, DotSet.Builder owners)
    {
    }
}
