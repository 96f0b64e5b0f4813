using System.Buffers.Binary;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>The items with which one write has created an object of a document: its members, and last its marker.</summary>
/// <param name="Stamp">A hash of the write. It is the same for all its attempts, and after a compaction of ids.</param>
/// <param name="Marker">The dot of the marker.</param>
/// <param name="ItemCount">How many dots before the marker belong to the object.</param>
internal readonly record struct Creation(uint Stamp, Dot Marker, int ItemCount)
{
    public DotSet Dots => DotSet.Of(Marker.Replica, Marker.Counter - ItemCount, Marker.Counter);

    public static Creation Read(ref WireReader reader)
    {
        _ = BinaryPrimitives.TryReadUInt32LittleEndian(reader.ReadBytes(sizeof(uint)), out var stamp);
        var writer = ReplicaId.Read(ref reader);
        var counter = reader.ReadLong();
        var count = reader.ReadInt(int.MaxValue, "the number of items of an object");
        if (count >= counter || counter > DotSet.CounterMax) reader.Fail("the dots of an object");
        return reader.Failed ? default : new Creation(stamp, new Dot(writer, counter), count);
    }

    public void Write(WireWriter writer)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(writer.GetSpan(sizeof(uint)), Stamp);
        writer.Advance(sizeof(uint));
        Marker.Replica.Write(writer);
        writer.WriteVarint((ulong)Marker.Counter);
        writer.WriteCount(ItemCount);
    }

    /// <summary>True if both have the same dots, under their old or present names.</summary>
    public bool IsSameAs(Creation other, ReplicaTable table) => table.Resolve(Dots).Equals(table.Resolve(other.Dots));
}
