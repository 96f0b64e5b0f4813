using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Actors.Storage.Format;

/// <summary>One complete snapshot of a replica. Chunks without a manifest are ignored.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Set">The number of this snapshot.</param>
/// <param name="ChunkCount">How many chunks it has.</param>
/// <param name="Hash">See <see cref="SnapshotHash"/>.</param>
/// <param name="Position">The snapshot holds everything that the log has up to this position.</param>
/// <param name="Bytes">The size of all chunks.</param>
internal sealed record SnapshotManifest(ReplicaAddress Replica, long Set, int ChunkCount, ulong Hash, long Position, long Bytes);

/// <summary>The list of all complete snapshots, with the facts. A start reads it first. Each new snapshot writes a new list.</summary>
/// <param name="Position">The end of the log when the list was written. The facts include everything up to here.</param>
/// <param name="NeededFrom">The first position of the log that a start needs besides the snapshots. Earlier events may have been cut.</param>
/// <param name="LastSet">The highest number of any snapshot so far.</param>
/// <param name="Manifests">The snapshot of each replica that has one.</param>
/// <param name="Facts">All facts.</param>
internal sealed record SnapshotCatalogue(
    long Position,
    long NeededFrom,
    long LastSet,
    ImmutableDictionary<ReplicaAddress, SnapshotManifest> Manifests,
    ImmutableDictionary<string, ReadOnlyMemory<byte>> Facts)
{
    public static readonly SnapshotCatalogue Empty = new(
        0, 1, 0, ImmutableDictionary<ReplicaAddress, SnapshotManifest>.Empty, ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty);

    private static readonly Form<ReplicaAddress> Address = Fields(
        Number(0, ReplicaAddress.NMax, "n_val, up to 16"), Number(0, int.MaxValue, "a partition"),
        (n, partition) => new ReplicaAddress(n, partition), replica => (replica.N, replica.Partition));

    private static readonly Form<SnapshotManifest> Manifest = Fields(
        Address, Long, Number(0, int.MaxValue, "a count of chunks"), Fixed64, Long, Long,
        (replica, set, chunkCount, hash, position, bytes) => new SnapshotManifest(replica, set, chunkCount, hash, position, bytes),
        m => (m.Replica, m.Set, m.ChunkCount, m.Hash, m.Position, m.Bytes));

    private static readonly Form<KeyValuePair<string, ReadOnlyMemory<byte>>> Fact =
        Fields(Text(int.MaxValue), Bytes(int.MaxValue), KeyValuePair.Create, fact => (fact.Key, fact.Value));

    private static readonly Form<SnapshotCatalogue> Form = Versioned("a catalogue", 1, Fields(
        Long, Long, Long,
        ListOf(Manifest).As(list => Empty.Manifests.SetItems(list.Select(m => KeyValuePair.Create(m.Replica, m))), all => [.. all.Values]),
        ListOf(Fact).As(Empty.Facts.SetItems, all => [.. all]),
        (position, neededFrom, lastSet, manifests, facts) => new SnapshotCatalogue(position, neededFrom, lastSet, manifests, facts),
        c => (c.Position, c.NeededFrom, c.LastSet, c.Manifests, c.Facts)));

    public long SnapshotBytes => Manifests.Values.Sum(manifest => manifest.Bytes);

    public byte[] ToBytes()
    {
        var writer = new WireWriter(4 << 10);
        Form.Write(writer, this);
        return Checksum.Seal(writer);
    }

    public static bool TryRead(byte[] bytes, [NotNullWhen(true)] out SnapshotCatalogue? catalogue, out WireError error)
    {
        catalogue = null;
        return Checksum.TryStrip(bytes, out var body, out error) && Form.TryRead(body.Span, out catalogue, out error);
    }
}
