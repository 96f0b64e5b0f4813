using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>A part of a replica's snapshot.</summary>
/// <param name="Index">The number of the part, from 0.</param>
/// <param name="Records">Its content. Records of the kind <see cref="RecordKind.Row"/> must be durable before the snapshot counts.</param>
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
internal sealed class Snapshots(HostedReplicas replicas, ColdKeys cold)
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
        var rows = cold.Begin(hosted, set);
        var records = hosted.Replica.Snapshots.InSlices(partBytesMax, rows).GetEnumerator();
        _running[address] = new RunningSnapshot(set, partBytesMax, records, Position) { Rows = rows };
        return NextPart(address);
    }

    /// <summary>The part with this index is on disk. Returns the next one; null after the last, and for another snapshot.</summary>
    /// <remarks>For the last part, call it only when a start would read this snapshot.</remarks>
    public SnapshotPart? Continue(ReplicaAddress address, long set, int index)
    {
        if (!_running.TryGetValue(address, out var running) || running.Set != set || running.Index != index + 1) return null;
        if (!running.HasEnded) return NextPart(address);

        _running.Remove(address);
        if (running.Rows is { } rows) cold.Complete(replicas[address], rows);
        return null;
    }

    public void Drop(ReplicaAddress address, long set)
    {
        if (_running.GetValueOrDefault(address)?.Set != set) return;

        _running.Remove(address);
        cold.Drop(replicas[address]);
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

    /// <summary>Null if the node has no file for rows.</summary>
    public SnapshotRows? Rows { get; init; }

    /// <summary>True once the last part was taken.</summary>
    public bool HasEnded { get; private set; }

    public bool HasRoomFor(Record record) => _part.Count == 0 || _bytes + record.WireBytes <= PartBytesMax;

    public void Add(Record record)
    {
        _part.Add(record);
        _bytes += record.WireBytes;
    }

    public SnapshotPart Take(bool isLast)
    {
        _bytes = 0;
        HasEnded = isLast;
        return new SnapshotPart(Index++, _part.DrainToImmutable(), Position, isLast);
    }
}
