using System.Collections.Immutable;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>What a node tells the others about its memory: the input of <see cref="MemoryEstimator"/>.</summary>
/// <remarks>
/// Binary form: version byte, then varints: the three sizes, the number of replicas, and the members of each replica in their order.
/// Version 2 is sent while a bucket type is on disk. It adds the room on the disk after the sizes, and the disk bytes of each replica.
/// </remarks>
/// <param name="LimitBytes">The memory that it may use; at least 1.</param>
/// <param name="UsedBytes">The memory that it uses.</param>
/// <param name="FixedBytes">The part of that which it would also use without keys.</param>
/// <param name="Replicas">Its replicas. At most <see cref="ReplicasMax"/> of them are sent.</param>
public sealed record MemoryReport(long LimitBytes, long UsedBytes, long FixedBytes, ImmutableArray<ReplicaSize> Replicas)
{
    /// <summary>So many replicas fit into one message. The largest are sent, and the others are assumed to have their mean size.</summary>
    public const int ReplicasMax = 3_000;

    private const byte Version = 1;
    private const byte DiskVersion = 2;

    // A replica takes up to 25 bytes in that version, instead of 18.
    private const int ReplicasWithDiskMax = ReplicasMax * 18 / 25;

    // More than a machine has, and small enough that sums over all replicas do not overflow.
    private const long BytesMax = 1L << 44;

    /// <summary>The free space of its disk beyond the reserve; null if it keeps all values in memory.</summary>
    public long? DiskRoomBytes { get; init; }

    /// <summary>Reads the binary form; null if the bytes are anything else.</summary>
    public static MemoryReport? FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var version = reader.ReadByte();
        if (version is not (Version or DiskVersion)) reader.Fail("a memory report of version 1 or 2");
        var limit = ReadSize(ref reader);
        var used = ReadSize(ref reader);
        var fixedBytes = ReadSize(ref reader);
        long? room = version == DiskVersion ? ReadSize(ref reader) : null;
        var replicas = new ReplicaSize[reader.ReadInt(ReplicasMax, "a number of replicas")];
        for (var index = 0; index < replicas.Length; index++) replicas[index] = ReadReplica(ref reader, hasDisk: room is not null);
        var isValid = reader.AtEnd && limit > 0 && Array.TrueForAll(replicas, replica => replica.N > 0);
        return isValid ? new MemoryReport(limit, used, fixedBytes, [.. replicas]) { DiskRoomBytes = room } : null;
    }

    /// <summary>The binary form.</summary>
    public byte[] ToBytes()
    {
        var countMax = DiskRoomBytes is null ? ReplicasMax : ReplicasWithDiskMax;
        var sent = Replicas.OrderByDescending(replica => replica.AllBytes).Take(countMax).ToList();
        var writer = new WireWriter();
        writer.WriteByte(DiskRoomBytes is null ? Version : DiskVersion);
        WriteSize(writer, LimitBytes);
        WriteSize(writer, UsedBytes);
        WriteSize(writer, FixedBytes);
        if (DiskRoomBytes is { } room) WriteSize(writer, room);
        writer.WriteCount(sent.Count);
        foreach (var replica in sent)
        {
            writer.WriteCount(replica.N);
            writer.WriteCount(replica.Partition);
            writer.WriteCount(replica.IsComplete ? 1 : 0);
            WriteSize(writer, replica.Bytes);
            WriteSize(writer, replica.EvictableBytes);
            if (DiskRoomBytes is not null) WriteSize(writer, replica.DiskBytes);
        }

        return writer.ToArray();
    }

    private static ReplicaSize ReadReplica(ref WireReader reader, bool hasDisk)
    {
        var n = reader.ReadInt(Ring.MembersMax, "an n_val");
        var partition = reader.ReadInt(Partitions.CountMax - 1, "a partition");
        var isComplete = reader.ReadInt(1, "0 or 1") == 1;
        var bytes = ReadSize(ref reader);
        var evictable = ReadSize(ref reader);
        var onDisk = hasDisk ? ReadSize(ref reader) : 0;
        return new ReplicaSize(n, partition, isComplete, bytes, Math.Min(bytes, evictable)) { DiskBytes = onDisk };
    }

    private static long ReadSize(ref WireReader reader) => Math.Min(reader.ReadLong(), BytesMax);

    private static void WriteSize(WireWriter writer, long bytes) => writer.WriteVarint((ulong)Math.Clamp(bytes, 0, BytesMax));
}

/// <summary>The memory that the keys of one replica take.</summary>
/// <param name="N">The n_val of its keys.</param>
/// <param name="Partition">Its partition.</param>
/// <param name="IsComplete">True for a primary that has received its data. False for hints, and for a replica that moves.</param>
/// <param name="Bytes">The size of all its keys, without <see cref="DiskBytes"/>.</param>
/// <param name="EvictableBytes">The part of that which a node evicts if its memory is short.</param>
public readonly record struct ReplicaSize(int N, int Partition, bool IsComplete, long Bytes, long EvictableBytes = 0)
{
    /// <summary>The size of the values that are on disk, or go there when their memory is needed.</summary>
    public long DiskBytes { get; init; }

    internal long AllBytes => Bytes + DiskBytes;
}
