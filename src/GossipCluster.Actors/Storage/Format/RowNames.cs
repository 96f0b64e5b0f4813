using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Format;

/// <summary>Names and numbers of the rows in the snapshot store. They are on disk: they never change.</summary>
internal static class RowNames
{
    /// <summary>The list of snapshots. Its number counts how often it was written.</summary>
    public const string Catalogue = "catalogue";

    private const long ChunkCountMax = 1 << 20;

    /// <summary>The chunks of a replica's snapshots.</summary>
    public static string Replica(ReplicaAddress replica) => $"replica/{replica}";

    /// <summary>The number of a chunk. Chunks of a later snapshot have higher numbers.</summary>
    public static long Chunk(long set, int index) =>
        index < ChunkCountMax ? checked((set * ChunkCountMax) + index) : throw new InvalidOperationException($"A snapshot has more than {ChunkCountMax} chunks: raise {nameof(StorageOptions.SnapshotChunkBytesMax)}.");
}
