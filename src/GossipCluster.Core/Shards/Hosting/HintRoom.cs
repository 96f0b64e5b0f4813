namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Limits the size of the hints in a shard.</summary>
internal sealed class HintRoom(ShardContext shard)
{
    /// <summary>The approximate size of the hints. They are counted again at each check.</summary>
    public long Bytes { get; set; }

    /// <summary>Writes that were refused because there was no room for hints, since the start.</summary>
    public long Refused { get; private set; }

    public bool IsFull => shard.Rules.AreHintsFull(Bytes, BytesMax / shard.Count);

    /// <summary>Hints give way before the node's own data would be refused.</summary>
    private long BytesMax =>
        Math.Min(shard.Options.Repair.HintBytesMax, shard.Memory.ExcessBytes > 0 ? shard.Memory.QueueBytesMin : long.MaxValue);

    /// <summary>True if a fallback has no room for a write. A primary always accepts a write, because there it is not a hint.</summary>
    public bool Refuses(HostedReplica hosted, int bytes = 0)
    {
        if (hosted.Protocol.IsPrimary || !shard.View.HasRing) return false;
        var isFull = IsFull;
        if (isFull) Refused++;
        else Bytes += bytes;
        return isFull;
    }
}
