using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Limits;

internal static class Ledgers
{
    /// <summary>Adds up a limit, including what is staged. For the parameters see <see cref="LimitLedger.Of"/>.</summary>
    public static LimitLedger LedgerOf(this Replica replica, Key key, Tenure? tenure, bool withReceipts)
    {
        var tree = replica.Pending.TreeOf(key);
        return LimitLedger.Of(tree.GetEnumerator(), KeyNotes.Of(tree, replica.Table, replica.Now()), tenure, withReceipts);
    }
}
