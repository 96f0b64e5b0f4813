using GossipCluster.Actors.Storage.Format;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>Decides when snapshots are written again because most of their data has been deleted.</summary>
/// <remarks>
/// A delete adds almost nothing to the log, so the length of the log does not call for a snapshot. A round of snapshots begins when
/// they are more than twice as large as the data in memory. It therefore frees more than it writes.
/// </remarks>
/// <param name="slackBytes">How much more the snapshots may hold. It is not worth a round.</param>
internal sealed class SnapshotRenewal(long slackBytes)
{
    private readonly Dictionary<int, long> _heldBytes = [];

    // The round replaces the snapshots up to this number; 0 between rounds.
    private long _lastOldSet;
    private long _roundHeldBytesMax;

    // Bytes that the last round could not free, such as those of a running transfer. They do not start another round.
    private long _unfreedBytes;

    /// <summary>Takes the size of a shard's data, and begins or ends a round.</summary>
    /// <param name="measured">The size.</param>
    /// <param name="catalogue">The complete snapshots.</param>
    /// <param name="lastSet">The newest snapshot, complete or not. One that is under way may still hold the deleted data.</param>
    public void Measure(StorageProtocol.ShardMeasured measured, SnapshotCatalogue catalogue, long lastSet)
    {
        _heldBytes[measured.Shard] = measured.HeldBytes;
        if (_heldBytes.Count < measured.ShardCount) return;
        var held = _heldBytes.Values.Sum();
        if (_lastOldSet > 0)
        {
            _roundHeldBytesMax = Math.Max(_roundHeldBytesMax, held);
            if (Due(catalogue).Any()) return;
            (_lastOldSet, _unfreedBytes) = (0, Surplus(catalogue, _roundHeldBytesMax));
        }

        var surplus = Surplus(catalogue, held);
        _unfreedBytes = Math.Min(_unfreedBytes, surplus);
        if (surplus > _unfreedBytes + slackBytes) (_lastOldSet, _roundHeldBytesMax) = (lastSet, held);
    }

    /// <summary>The replicas that still need a new snapshot in this round, the largest first.</summary>
    public IEnumerable<ReplicaAddress> Due(SnapshotCatalogue catalogue) => _lastOldSet == 0
        ? []
        : catalogue.Manifests.Values.Where(old => old.Set <= _lastOldSet).OrderByDescending(old => old.Bytes).Select(old => old.Replica);

    private static long Surplus(SnapshotCatalogue catalogue, long heldBytes) => Math.Max(0, catalogue.SnapshotBytes - (2 * heldBytes));
}
