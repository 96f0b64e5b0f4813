namespace GossipCluster.Core.Data.Items;

/// <summary>How a shard has got the items of cold keys, since its start.</summary>
internal sealed class RowCounts
{
    /// <summary>Requests for one key, cold or not, that its replicas have served for clients or peers.</summary>
    public long Requests { get; set; }

    /// <summary>Requests for one key that have waited for its row.</summary>
    public long Waits { get; set; }

    /// <summary>Rows that were requested from the disk, also by queries, repairs and backups.</summary>
    public long Reads { get; set; }

    /// <summary>Those of them for which the whole shard has waited.</summary>
    public long Blocked { get; set; }

    /// <summary>Those of them that were late, missing or damaged.</summary>
    public long Failed { get; set; }

    /// <summary>Those of them that were missing or damaged.</summary>
    public long Lost { get; set; }
}
