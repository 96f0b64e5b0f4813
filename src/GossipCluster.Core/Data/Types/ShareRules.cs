using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>The rules by which writes keep counts exact.</summary>
/// <remarks>
/// A counter is the sum of its <i>shares</i>. A share is the running total of one writer, and each increment replaces it. One item for each
/// increment would be exact too, but would grow without a bound. The successive shares of a writer form a numbered <i>chain</i>. A
/// <i>reset</i> is any write that removes or overwrites the number. A share that is made at the same time includes what the reset removed,
/// so these rules are needed:
/// <list type="number">
/// <item>Of each chain, only the newest share counts. So a replica that misses a share counts nothing twice.</item>
/// <item>
/// A reset supersedes the shares that it sees. For each, it leaves a <i>note</i> with the chain, the share's number, and its total.
/// </item>
/// <item>
/// A share counts its total minus its <i>base</i>: the total in the newest note of its chain. It is hidden if that note is as new as the
/// share.
/// </item>
/// <item>The writer's next share stores the base and supersedes the note. If its share is gone, it starts at 0 in the same chain.</item>
/// <item>A note that no share needs is deleted once all members have had it for a <c>retry_window</c>.</item>
/// </list>
/// <para>
/// For example, A's share is 5. B resets the counter, while A adds 2 and replaces its share with 7. The merged counter has the share of 7
/// and the note of 5, so its value is 2. The rules cost about 20 bytes for each share, and as many in a context.
/// </para>
/// <para>
/// A replica that has missed a write can show an increment that was reset. Suppose that C has an increment, but misses the write that folds
/// it into a sum. A reset then supersedes only that sum, and reaches C without its past. C shows the increment until its next sync. To
/// exclude this, C would have to refuse each write whose past it lacks. A node that is behind would then store no copies, unless every
/// write carried its whole past.
/// </para>
/// <para>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</para>
/// </remarks>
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
