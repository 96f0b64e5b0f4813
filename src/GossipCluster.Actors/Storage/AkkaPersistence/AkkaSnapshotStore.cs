using Akka.Actor;
using Akka.Persistence;

namespace GossipCluster.Actors.Storage.AkkaPersistence;

/// <summary>The snapshots of a node in the snapshot store of Akka.Persistence.Sql.</summary>
/// <param name="system">The actor system whose configuration has <see cref="PluginConfig"/>.</param>
/// <param name="database">The database.</param>
/// <param name="prefix">Comes before each name, for nodes that share a database.</param>
internal sealed class AkkaSnapshotStore(ActorSystem system, SqlDatabase database, string prefix) : ISnapshotStore
{
    private readonly Lazy<IActorRef> _store = new(() => Persistence.Instance.Apply(system).SnapshotStoreFor(PluginConfig.SnapshotPluginId));

    public async Task<SnapshotRow?> Load(string name, long numberMax)
    {
        var loaded = await Ask<LoadSnapshotResult>(new LoadSnapshot(prefix + name, new SnapshotSelectionCriteria(numberMax), numberMax));
        return loaded.Snapshot is { Snapshot: StoredRow row } found ? new SnapshotRow(found.Metadata.SequenceNr, row.Bytes) : null;
    }

    public Task Save(string name, SnapshotRow row) => Ask<SaveSnapshotSuccess>(new SaveSnapshot(
        new SnapshotMetadata(prefix + name, row.Number, DateTime.UtcNow),
        new StoredRow(name == Format.RowNames.Catalogue ? StoredRow.Catalogue : StoredRow.Chunk, row.Bytes)));

    public Task Delete(string name, long numberMax) => Ask<DeleteSnapshotsSuccess>(new DeleteSnapshots(prefix + name, new SnapshotSelectionCriteria(numberMax)));

    public Task<bool> Tidy(long freeBytesMax) => Task.Run(() => database.TidySnapshots(freeBytesMax));

    public Task Scrub() => Task.Run(database.ScrubSnapshots);

    private async Task<T> Ask<T>(object request) => await _store.Value.Ask<ISnapshotResponse>(request) switch
    {
        T response => response,
        LoadSnapshotFailed failed => throw failed.Cause,
        SaveSnapshotFailure failed => throw failed.Cause,
        DeleteSnapshotsFailure failed => throw failed.Cause,
        var other => throw new InvalidOperationException($"The snapshot store answered with {other.GetType().Name}."),
    };
}
