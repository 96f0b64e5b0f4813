using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>An operation that reads its key, chooses its changes from what it finds, and returns a result.</summary>
public abstract record Procedure : Operation
{
    private protected Procedure(DataType type)
        : base(type)
    {
    }

    internal override bool StandsAlone => true;

    /// <summary>Runs on the staged items of a key, and leaves its changes in the delta that has begun.</summary>
    internal abstract Sliced<StageResult> Stage(LocalWrites writes, Key key, ItemTree tree, in WriteContext context, Slicer slicer);

    /// <summary>Runs without changing anything. While it is paused, the replica may do anything.</summary>
    internal abstract Sliced<StageResult> Read(LocalWrites writes, Key key, ItemTree tree, in WriteContext context, Slicer slicer);

    /// <summary>Adds to the result what is known only when the delta has its dots.</summary>
    internal virtual Sliced<StageResult> Conclude(LocalWrites writes, Key key, Sliced<StageResult> staging, in WriteContext context) =>
        staging;

    internal sealed override Sliced<OperationError?> Stage(OperationStager stager) =>
        throw new InvalidOperationException("A procedure stages other operations.");
}

/// <summary>What a kind of <see cref="Procedure"/> keeps between its runs on one replica.</summary>
internal interface IWorkspace
{
    /// <summary>Frees large buffers, at the end of a batch.</summary>
    void Release();

    /// <summary>Frees what it keeps for a key that was deleted.</summary>
    void Forget(Key key);

    /// <summary>Frees what it keeps for keys that were not used for a long time.</summary>
    void ForgetIdle(long now, Func<Key, ItemTree> treeOf);
}
