using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>For a data type whose live items can keep removed data. A purge rewrites such keys (see <c>PurgeStep</c>).</summary>
public interface IRewriter
{
    /// <summary>Sets a key to the value that it shows.</summary>
    Operation Rewrite { get; }

    /// <summary>True for <see cref="Rewrite"/>, also if it has come from another node.</summary>
    bool IsRewrite(Operation operation);

    /// <summary>True if an item of the key has something that its value does not show.</summary>
    Sliced<bool> IsNeededBy(ItemTree tree, Slicer slicer);
}
