using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>
/// Judges the commands of one batch by what they did to the drafts, while voters are full (docs/design.md#inside-a-node).
/// </summary>
/// <remarks>
/// A script may release a lock, drain a queue or fill it. Only its effect shows which. A proposal that the voters would refuse must not be
/// made. It would stay in the proposer's slot, and block later ones.
/// </remarks>
internal sealed class GrowthLimit(Drafts drafts, Replica replica, bool hasReserve, RefusalReason refusal)
{
    // A value of the same size can have a longer dot.
    private const int RoundingBytes = 8;

    // A worker that takes a job from one key also writes a lock, an event and a result.
    private const int MoveBytesMax = 64 << 10;

    // The sizes of the keys that earlier commands of the batch have changed.
    private readonly Dictionary<Key, int> _sizes = [];

    /// <summary>Why a command is refused. If only this node is full, the next one can propose it.</summary>
    public RefusalReason Refusal => refusal;

    /// <summary>Null if there is room for anything.</summary>
    public static GrowthLimit? For(ConsensusParts parts, HostedReplica hosted, Drafts drafts)
    {
        var needsFull = parts.Room.NeedsFull(hosted);
        if (!parts.Shard.Rules.LimitsGrowth || !(needsFull || parts.Shard.Memory.IsFull)) return null;

        var hasReserve = !parts.Shard.Memory.IsExhausted && !parts.Room.NeedsExhausted(hosted);
        return new GrowthLimit(drafts, hosted.Replica, hasReserve, needsFull ? RefusalReason.MemoryFull : RefusalReason.NotSynced);
    }

    /// <summary>True if the changes since a savepoint may stay. Otherwise the caller takes them back.</summary>
    public bool TryAdmit(Operation operation, Savepoint start)
    {
        var keys = drafts.Deltas.Skip(start.DeltaCount).Select(delta => delta.Key).Where(key => !key.IsHidden).ToHashSet();
        var growths = keys.Select(key => (long)drafts.BytesOf(key) - SizeBefore(key)).ToList();
        var bytesMax = hasReserve && growths.Exists(bytes => bytes < 0) ? MoveBytesMax : RoundingBytes;
        if (growths.Sum() > bytesMax && (operation.AddsData || operation is ReturningOperation { HasUnknownEffect: true })) return false;

        foreach (var key in keys) _sizes[key] = drafts.BytesOf(key);
        return true;
    }

    private int SizeBefore(Key key) => _sizes.TryGetValue(key, out var bytes) ? bytes : replica.Durable.EntryOf(key).ByteCount;
}
