using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>A part of a replica's snapshot.</summary>
/// <param name="Index">The number of the part, from 0.</param>
/// <param name="Records">Its content.</param>
/// <param name="Position">The last position of the log whose effect the snapshot includes.</param>
/// <param name="IsLast">True if no more parts follow.</param>
public sealed record SnapshotPart(int Index, ImmutableArray<Record> Records, long Position, bool IsLast)
{
    /// <summary>True if the part has no content yet, because a large key is being encoded. Request it again after other inputs.</summary>
    public bool IsUnfinished => Records.IsEmpty;
}

/// <summary>
/// Snapshots of replicas for the disk. The content is fixed when a snapshot starts; later changes of the replica do not affect it.
/// </summary>
internal sealed class Snapshots(HostedReplicas replicas)
{
    private readonly Dictionary<ReplicaAddress, RunningSnapshot> _running = [];

    /// <summary>The last position of the log that is known to be durable.</summary>
    public long Position { get; set; }

    /// <summary>Starts a snapshot that replaces an earlier one.</summary>
    /// <param name="address">The replica.</param>
    /// <param name="set">The name of the snapshot.</param>
    /// <param name="partBytesMax">The size at which a part ends. A single record may be larger.</param>
    /// <returns>The first part; null if there is no such replica.</returns>
    public SnapshotPart? Begin(ReplicaAddress address, long set, int partBytesMax)
    {
        if (replicas.Find(address) is not { } hosted) return null;
        var records = hosted.Replica.Snapshots.InSlices(partBytesMax).GetEnumerator();
        _running[address] = new RunningSnapshot(set, partBytesMax, records, Position);
        return NextPart(address);
    }

    /// <summary>Returns the part after the one with this index; null if that was the last one or belonged to another snapshot.</summary>
    public SnapshotPart? Continue(ReplicaAddress address, long set, int index) =>
        _running.TryGetValue(address, out var running) && running.Set == set && running.Index == index + 1 ? NextPart(address) : null;

    public void Drop(ReplicaAddress address, long set)
    {
        if (_running.GetValueOrDefault(address)?.Set == set) _running.Remove(address);
    }

    private SnapshotPart NextPart(ReplicaAddress address)
    {
        var running = _running[address];
        while (running.Records.MoveNext())
        {
            if (running.Records.Current is not { } record) return new SnapshotPart(running.Index, [], running.Position, IsLast: false);
            var full = running.HasRoomFor(record) ? null : running.Take(isLast: false);
            running.Add(record);
            if (full is not null) return full;
        }

        _running.Remove(address);
        return running.Take(isLast: true);
    }
}

/// <summary>A snapshot that is being written to disk, and the records of its next part.</summary>
internal sealed record RunningSnapshot(long Set, int PartBytesMax, IEnumerator<Record?> Records, long Position)
{
    private readonly ImmutableArray<Record>.Builder _part = ImmutableArray.CreateBuilder<Record>();
    private int _bytes;

    /// <summary>The number of the next part.</summary>
    public int Index { get; private set; }

    public bool HasRoomFor(Record record) => _part.Count == 0 || _bytes + record.WireBytes <= PartBytesMax;

    public void Add(Record record)
    {
        _part.Add(record);
        _bytes += record.WireBytes;
    }

    public SnapshotPart Take(bool isLast)
    {
        _bytes = 0;
        return new SnapshotPart(Index++, _part.DrainToImmutable(), Position, isLast);
    }
}
