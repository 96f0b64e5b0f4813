using System.Globalization;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Records on disk for which ring each replica has synced, so that a restarted node need not start over.</summary>
/// <remarks>
/// One fact for each replica: name <c>synced/N-PARTITION</c>, value ring version as varint and one byte: 1 for "up to date", plus 2 for "ring-confirmed".
/// </remarks>
internal static class SyncedFacts
{
    private const string Prefix = "synced/";

    /// <summary>Reads the rings of all replicas from a node's facts. Facts that cannot be read count as missing.</summary>
    public static Dictionary<ReplicaAddress, SyncedRing> Read(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        var rings = new Dictionary<ReplicaAddress, SyncedRing>();
        foreach (var (name, value) in facts)
        {
            if (!name.StartsWith(Prefix, StringComparison.Ordinal)) continue;
            var parts = name[Prefix.Length..].Split('-');
            var reader = new WireReader(value.Span);
            var (version, flags) = (reader.ReadLong(), reader.ReadByte());
            var ring = new SyncedRing(version, IsUpToDate: (flags & 1) != 0, IsRingConfirmed: (flags & 2) != 0);
            if (parts.Length == 2 && int.TryParse(parts[0], CultureInfo.InvariantCulture, out var n) && int.TryParse(parts[1], CultureInfo.InvariantCulture, out var partition) && reader.AtEnd) rings[new ReplicaAddress(n, partition)] = ring;
        }

        return rings;
    }

    /// <summary>Writes the fact if the replica has synced since the last one.</summary>
    internal static void Note(ShardContext shard, HostedReplica hosted)
    {
        var synced = new SyncedRing(hosted.Protocol.Watermarks.RingVersion, hosted.Protocol.Role.IsUpToDate, hosted.Protocol.Role.IsRingConfirmed);
        if (hosted.Protocol.Role is { WasAlone: true, OtherMembers.Count: > 0 }) return; // It may turn out that it has not synced.
        if (!hosted.Protocol.Role.HasSynced || hosted.SyncedOnDisk == synced) return;
        hosted.SyncedOnDisk = synced;
        var value = new WireWriter(16);
        value.WriteVarint((ulong)synced.Version);
        value.WriteByte((byte)((synced.IsUpToDate ? 1 : 0) | (synced.IsRingConfirmed ? 2 : 0)));
        shard.Effects.PutFact(Prefix + hosted.Address, value.ToArray());
    }

    /// <summary>Deletes the fact of a former primary that has handed off all its data. What it holds from now on are hints.</summary>
    internal static void Forget(ShardContext shard, HostedReplica hosted)
    {
        // After a start, no replica is a primary until the ring is known.
        if (!shard.View.HasRing) return;
        if (!hosted.WasPrimary || !hosted.Replica.Clock.IsEmpty) return;
        hosted.SyncedOnDisk = SyncedRing.None;
        shard.Effects.PutFact(Prefix + hosted.Address, ReadOnlyMemory<byte>.Empty);
    }
}

/// <summary>What the disk records about a replica's syncs.</summary>
/// <param name="Version">The ring for which it had synced; -1 for none.</param>
/// <param name="IsUpToDate">Whether it had become an up-to-date replica in that ring.</param>
/// <param name="IsRingConfirmed">Whether it had become a ring-confirmed primary.</param>
public readonly record struct SyncedRing(long Version, bool IsUpToDate, bool IsRingConfirmed)
{
    /// <summary>The replica has never synced.</summary>
    public static readonly SyncedRing None = new(-1, false, false);
}
