using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>The rules by which writes keep counts exact (docs/design.md#0051).</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class ShareRules
{
    /// <summary>The unbroken rules.</summary>
    public static readonly ShareRules Default = new();

    /// <summary>A reset notes what it has seen of each chain.</summary>
    public virtual bool NotesChains => true;

    /// <summary>A reset hides the folds that are made at the same time.</summary>
    public virtual bool NotesFolds => true;

    /// <summary>A replica that was emptied begins a new chain, because it no longer knows the total of its last one.</summary>
    public virtual Chain ChainOf(ReplicaId self, long ownSince) => new(self.Generation, 2 * ownSince);

    /// <summary>A share stays in the chain of the one before it, also after a reset.</summary>
    /// <param name="next">The share with the position of the write, before the increment is added.</param>
    /// <param name="isReset">True if a reset has changed the base since the last share.</param>
    public virtual Share Continue(Share next, bool isReset) => next;
}
