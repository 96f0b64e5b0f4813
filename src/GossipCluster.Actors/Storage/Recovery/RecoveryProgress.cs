using System.Globalization;

namespace GossipCluster.Actors.Storage.Recovery;

/// <summary>Reports each further percent of the stored bytes that a start has read. Thread-safe.</summary>
/// <remarks>Only the number of events in the log is known. Their size is estimated from those that were fetched.</remarks>
internal sealed class RecoveryProgress(long snapshotBytes, long eventCount, Action<StorageProtocol.Progress> report)
{
    private readonly Lock _gate = new();
    private long _fetchedEvents;
    private long _fetchedBytes;
    private long _appliedBytes;
    private int _percent;

    /// <summary>Events of the log are in memory, but not applied yet.</summary>
    public void NoteFetched(int events, long bytes)
    {
        lock (_gate)
        {
            _fetchedEvents += events;
            _fetchedBytes += bytes;
        }
    }

    /// <summary>So many more bytes of snapshots or events are applied.</summary>
    public void NoteApplied(long bytes)
    {
        lock (_gate)
        {
            _appliedBytes += bytes;
            var logBytes = (long)((double)_fetchedBytes / Math.Max(1, _fetchedEvents) * eventCount);
            var totalBytes = Math.Max(_appliedBytes, snapshotBytes + logBytes);
            var percent = (int)(100 * _appliedBytes / Math.Max(1, totalBytes));
            if (percent <= _percent) return;

            _percent = percent;
            var mebibytes = Math.Max(1, totalBytes >> 20);
            var sentence = string.Create(CultureInfo.InvariantCulture, $"Recovering data from disk: {percent} % of about {mebibytes} MiB.");
            report(new StorageProtocol.Progress(percent / 100.0, sentence));
        }
    }
}
