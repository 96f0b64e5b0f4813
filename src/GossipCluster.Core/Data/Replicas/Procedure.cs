using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>An operation that reads its key, chooses its changes from what it finds, and returns a result.</summary>
/// <remarks>It sees the plain writes of its client's region, even if another region decides it.</remarks>
public abstract record Procedure : ReturningOperation
{
    /// <summary>Creates one for keys of a data type.</summary>
    protected Procedure(DataType type)
        : base(type)
    {
    }

    /// <summary>True if its result may be the only copy of what it removes.</summary>
    public abstract bool ReturnsWhatItRemoves { get; }

    /// <summary>Runs on the staged items of a key, and leaves its changes in the delta that has begun.</summary>
    public abstract Sliced<StageResult> Stage(LocalWrites writes, Key key, ItemTree tree, in WriteContext context, Slicer slicer);

    /// <summary>Runs without changing anything. While it is paused, the replica may do anything.</summary>
    public abstract Sliced<StageResult> Read(LocalWrites writes, Key key, ItemTree tree, in WriteContext context, Slicer slicer);

    /// <summary>Adds to the result what is known only when the delta has its dots.</summary>
    public virtual Sliced<StageResult> Conclude(LocalWrites writes, Key key, Sliced<StageResult> staging, in WriteContext context) =>
        staging;

    /// <inheritdoc/>
    public sealed override Sliced<OperationError?> Stage(OperationStager stager) =>
        throw new InvalidOperationException("A procedure stages other operations.");
}

/// <summary>What a kind of <see cref="Procedure"/> keeps between its runs on one replica.</summary>
public interface IWorkspace
{
    /// <summary>Frees large buffers, at the end of a batch.</summary>
    void Release();

    /// <summary>Frees what it keeps for a key that was deleted.</summary>
    void Forget(Key key);

    /// <summary>Frees what it keeps for keys that were not used for a long time.</summary>
    void ForgetIdle(long now, Func<Key, ItemTree> treeOf);
}
