using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>Deletes the rows that no snapshot needs any more, for one replica at a time.</summary>
/// <param name="file">Null if the node keeps all values in memory.</param>
/// <param name="storage">Gets <see cref="Ended"/>.</param>
/// <param name="log">Gets failures.</param>
internal sealed class RowSweeps(SqliteRowFile? file, IActorRef storage, ILoggingAdapter log)
{
    // The replicas whose shard has not yet said which rows their last snapshot needs. A backup can delay that.
    private readonly Dictionary<ReplicaAddress, long> _expected = [];

    // A later sweep of a replica includes the earlier one.
    private readonly Dictionary<ReplicaAddress, StorageProtocol.SweepRows> _waiting = [];
    private bool _isRunning;

    /// <summary>True if no row that a complete snapshot has left out still waits for its deletion.</summary>
    public bool IsDone => _expected.Count == 0 && _waiting.Count == 0 && !_isRunning;

    /// <summary>The replicas whose sweep has not been asked for.</summary>
    public IReadOnlyCollection<ReplicaAddress> Expected => _expected.Keys;

    /// <summary>A snapshot is complete.</summary>
    public void Expect(ReplicaAddress replica, long set)
    {
        if (file is { Exists: true }) _expected[replica] = set;
    }

    public void Add(StorageProtocol.SweepRows sweep)
    {
        if (!_expected.TryGetValue(sweep.Replica, out var set) || set != sweep.Set) return;

        _expected.Remove(sweep.Replica);
        _waiting[sweep.Replica] = sweep;
    }

    /// <summary>Begins the next sweep. No replica may be being read back, because an earlier snapshot needs other rows.</summary>
    public void Proceed()
    {
        if (_isRunning || _waiting.Count == 0) return;

        var sweep = _waiting.Values.MinBy(next => next.Set)!;
        _waiting.Remove(sweep.Replica);
        _isRunning = true;
        Task.Run(() => file!.Sweep(sweep.Replica, sweep.Needed, SnapshotRows.EndOf(sweep.Set)))
            .ReportTo(storage, cause => new Ended(cause));
    }

    public void End(Ended ended)
    {
        _isRunning = false;
        if (ended.Cause is null) return;

        log.Warning(
            "Old values could not be deleted from {File} ({Reason}). The next snapshot deletes them. If this continues, check the disk",
            file!.FullName, ended.Cause.Reason());
    }

    /// <summary>To the storage: a sweep has ended.</summary>
    public sealed record Ended(Exception? Cause) : INoSerializationVerificationNeeded;
}
