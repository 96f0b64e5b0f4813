using Akka.Actor;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>A snapshot under way.</summary>
internal sealed class SnapshotInProgress(ReplicaAddress replica, long set, IActorRef owner)
{
    private readonly SnapshotHash _hash = new();

    public ReplicaAddress Replica { get; } = replica;

    public long Set { get; } = set;

    /// <summary>The shard that sends the chunks.</summary>
    public IActorRef Owner { get; private set; } = owner;

    /// <summary>When the next chunk is overdue; null while none is expected.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>When the next chunk may be requested at the latest; null while one is expected or being saved.</summary>
    public TimeSpan? NextChunkFrom { get; set; }

    public int NextIndex { get; private set; }

    /// <summary>The snapshot holds everything that the log has up to this position.</summary>
    public long Position { get; private set; }

    public long Bytes { get; private set; }

    public bool HasAllChunks { get; private set; }

    /// <summary>True if it frees memory. Writes then need it, so it does not pause for them.</summary>
    public bool HasRows { get; set; }

    /// <summary>The row that is being saved.</summary>
    public SnapshotRow? Row { get; set; }

    /// <summary>The list of snapshots with this one; null before all chunks are on disk.</summary>
    public SnapshotCatalogue? Catalogue { get; set; }

    public void Expect(TimeSpan deadline) => (Deadline, NextChunkFrom) = (deadline, null);

    public SnapshotRow Take(StorageProtocol.SnapshotChunk chunk, IActorRef sender)
    {
        var bytes = SnapshotChunks.Write(chunk);
        StorageMetrics.SnapshotBytes.Add(bytes.Length);
        if (chunk.Index == 0) Position = chunk.Position;
        _hash.Add(bytes);
        Bytes += bytes.Length;
        NextIndex++;
        HasAllChunks = chunk.IsLast;
        Owner = sender;
        Deadline = null;
        return Row = new SnapshotRow(RowNames.Chunk(Set, chunk.Index), bytes);
    }

    public SnapshotManifest ToManifest() => new(Replica, Set, NextIndex, _hash.Value, Position, Bytes);
}
