using Akka.Actor;
using GossipCluster.Actors.Storage.Sqlite;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>Carries out <see cref="StorageProtocol.RewriteFiles"/>, one request after the other.</summary>
/// <remarks>
/// <code>
///   a new snapshot of each replica --> cut the log and scrub its file --> scrub the files of snapshots and rows
/// </code>
/// </remarks>
internal sealed class FileRewrite(StorageEngine engine, SqliteRowFile? rowFile, SnapshotWriter snapshots, IActorRef storage)
{
    private readonly Queue<IActorRef> _requesters = [];
    private Phase _phase;

    private enum Phase
    {
        None,
        Snapshots,
        LogIsDue,
        ScrubbingLog,
        ScrubbingSnapshots,
    }

    /// <summary>True while no snapshot may begin.</summary>
    public bool HoldsSnapshots => _phase > Phase.Snapshots;

    /// <summary>True while no event may be written. The log is short then.</summary>
    public bool HoldsLog => _phase == Phase.ScrubbingLog;

    public void Add(IActorRef requester) => _requesters.Enqueue(requester);

    /// <summary>Begins the next request, or notices that its snapshots are complete.</summary>
    public void Proceed()
    {
        if (_phase == Phase.None && _requesters.Count > 0)
        {
            snapshots.RenewAll();
            _phase = Phase.Snapshots;
        }

        if (_phase == Phase.Snapshots && snapshots.HasRenewedAll) _phase = Phase.LogIsDue;
    }

    /// <summary>To be called between two events. Returns false if the log is not due.</summary>
    public bool TryScrubLog()
    {
        if (_phase != Phase.LogIsDue) return false;

        _phase = Phase.ScrubbingLog;
        ScrubLog(snapshots.NeededFrom - 1).ReportTo(storage, cause => new Scrubbed(cause));
        return true;
    }

    public void End(Scrubbed scrubbed)
    {
        if (_phase == Phase.ScrubbingSnapshots || scrubbed.Cause is not null)
        {
            Answer(scrubbed.Cause);
            return;
        }

        _phase = Phase.ScrubbingSnapshots;
        ScrubSnapshots().ReportTo(storage, cause => new Scrubbed(cause));
    }

    /// <summary>An old snapshot or row that could not be deleted would survive the scrub.</summary>
    public void NoteDeletion(Exception? cause)
    {
        if (_phase == Phase.Snapshots && cause is not null) Answer(cause);
    }

    private async Task ScrubSnapshots()
    {
        await engine.Snapshots.Scrub();
        if (rowFile is not null) await Task.Run(rowFile.Scrub);
    }

    private async Task ScrubLog(long cutTo)
    {
        if (cutTo > 0) await engine.Log.Cut(cutTo);
        await engine.Log.Scrub();
    }

    private void Answer(Exception? cause)
    {
        _phase = Phase.None;
        _requesters.Dequeue().Tell(new StorageProtocol.FilesRewritten(cause?.Reason()));
    }

    /// <summary>To the storage: a file is scrubbed, or could not be.</summary>
    public sealed record Scrubbed(Exception? Cause) : INoSerializationVerificationNeeded;
}
