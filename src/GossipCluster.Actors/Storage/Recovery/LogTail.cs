using Akka.Actor;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Recovery;

/// <summary>The part of the log that the next start has to read: its size, and the first position that each replica needs.</summary>
/// <param name="stretchBytes">The size of a stretch. The log is cut between two stretches.</param>
internal sealed class LogTail(long stretchBytes)
{
    // Reading a row takes as long as applying this many bytes of small writes.
    private const int EventCostBytes = 256;

    private readonly Queue<Stretch> _stretches = new();
    private readonly Dictionary<ReplicaAddress, ReplicaTail> _replicas = [];
    private readonly Dictionary<ReplicaAddress, long> _compactedAt = [];
    private Stretch? _newest;

    /// <summary>Bytes of events that are not cut.</summary>
    public long Bytes { get; private set; }

    /// <summary>Events that are not cut.</summary>
    public long Events { get; private set; }

    /// <summary>The cost of the log for the next start, in bytes: the size of the events, and a constant for each row.</summary>
    public long BytesToReplay => Bytes + (Events * EventCostBytes);

    /// <summary>Like <see cref="BytesToReplay"/>, including the events that were cut since the start.</summary>
    public long BytesEver { get; private set; }

    /// <summary>The last position of the log; 0 if nothing was ever logged.</summary>
    public long Last { get; private set; }

    /// <summary>The replicas that need a part of the log, the one with the oldest part first: after a snapshot of it, the log can be cut.</summary>
    public IEnumerable<(ReplicaAddress Replica, IActorRef? Owner)> OldestFirst =>
        _replicas.Where(entry => entry.Value.NeededFrom > 0).OrderBy(entry => entry.Value.NeededFrom).Select(entry => (entry.Key, entry.Value.Owner));

    /// <summary>The replicas for which a start would repeat a compaction of ids, which rewrites all their keys.</summary>
    public IReadOnlyCollection<ReplicaAddress> Compacted => _compactedAt.Keys;

    /// <summary>Few stretches, because a cut has a high fixed cost.</summary>
    public static LogTail For(StorageOptions options) => new(Math.Clamp(options.TailBytesMax / 16, 4 << 10, options.CutBytesMax));

    /// <summary>The replicas that need an event up to a position.</summary>
    public IEnumerable<ReplicaAddress> Needing(long position) =>
        _replicas.Where(entry => entry.Value.NeededFrom > 0 && entry.Value.NeededFrom <= position).Select(entry => entry.Key);

    /// <summary>The log ends here, even if there was no event to read.</summary>
    public void EndsAt(long last) => Last = Math.Max(Last, last);

    /// <summary>An event is in the log.</summary>
    public void Add(long position, int bytes)
    {
        Last = position;
        Bytes += bytes;
        Events++;
        BytesEver += bytes + EventCostBytes;
        if (_newest is null || _newest.Bytes >= stretchBytes) _stretches.Enqueue(_newest = new Stretch());
        _newest.Add(position, bytes);
    }

    /// <summary>The event at this position has a batch of the replica.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="position">The event's position.</param>
    /// <param name="owner">The shard that sent the batch, if it is known.</param>
    public void Needs(ReplicaAddress replica, long position, IActorRef? owner = null)
    {
        if (!_replicas.TryGetValue(replica, out var tail)) _replicas[replica] = tail = new ReplicaTail();
        if (tail.NeededFrom == 0) tail.NeededFrom = position;
        tail.Last = position;
        tail.Owner = owner ?? tail.Owner;
    }

    /// <summary>The event at this position compacts ids of the replica.</summary>
    public void NoteCompaction(ReplicaAddress replica, long position) => _compactedAt[replica] = position;

    /// <summary>A complete snapshot of the replica holds everything up to a position.</summary>
    public void Covered(ReplicaAddress replica, long position)
    {
        if (_replicas.TryGetValue(replica, out var tail)) tail.NeededFrom = tail.NeededFromAfter(position);
        if (_compactedAt.GetValueOrDefault(replica) <= position) _compactedAt.Remove(replica);
    }

    /// <summary>The first position that any replica needs, once a snapshot of this one up to a position is complete.</summary>
    public long NeededFromWith(ReplicaAddress replica, long position)
    {
        var from = Last + 1;
        foreach (var (address, tail) in _replicas)
        {
            var own = address == replica ? tail.NeededFromAfter(position) : tail.NeededFrom;
            if (own > 0) from = Math.Min(from, own);
        }

        return from;
    }

    /// <summary>The last position of the next cut: whole stretches, up to a number of bytes, and nothing that is still needed. Null if there is nothing to cut.</summary>
    public long? NextCut(long neededFrom, long cutBytesMax)
    {
        var bytes = 0L;
        long? to = null;
        foreach (var stretch in _stretches)
        {
            if (stretch.Last >= neededFrom || (bytes > 0 && bytes + stretch.Bytes > cutBytesMax)) break;
            bytes += stretch.Bytes;
            to = stretch.Last;
        }

        return to;
    }

    /// <summary>The log was cut up to a position. Returns how many bytes were cut.</summary>
    public long Cut(long to)
    {
        var before = Bytes;
        while (_stretches.TryPeek(out var oldest) && oldest.Last <= to)
        {
            Bytes -= oldest.Bytes;
            Events -= oldest.Events;
            if (ReferenceEquals(_stretches.Dequeue(), _newest)) _newest = null;
        }

        return before - Bytes;
    }

    private sealed class Stretch
    {
        public long Last { get; private set; }

        public long Bytes { get; private set; }

        public int Events { get; private set; }

        public void Add(long position, int bytes)
        {
            Last = position;
            Bytes += bytes;
            Events++;
        }
    }

    private sealed class ReplicaTail
    {
        /// <summary>0 if nothing of the log is needed.</summary>
        public long NeededFrom { get; set; }

        public long Last { get; set; }

        public IActorRef? Owner { get; set; }

        public long NeededFromAfter(long position) => Last <= position ? 0 : Math.Max(NeededFrom, position + 1);
    }
}
