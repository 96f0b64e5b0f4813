using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Indexes;

/// <summary>A <see cref="ReplicaIndex"/> in a snapshot, or a part of one.</summary>
/// <remarks>
/// <code>
/// record := form(1) type n name sums long-arrays times(1) prefixed(may lack) varint(count) prefixed(leaf)... varint(count) hash(8)...
/// </code>
/// </remarks>
/// <param name="Definition">The index.</param>
/// <param name="Leaves">Its entries, in the form of <see cref="SortedLeaf"/>.</param>
/// <param name="NeedingRead">The hashes of the keys whose entries are not enough for a match.</param>
internal sealed record StoredIndex(IndexDefinition Definition, List<ReadOnlyMemory<byte>> Leaves, List<ulong> NeedingRead)
{
    /// <summary>Give it a new number whenever a document would get other entries. Nodes then build their indexes again.</summary>
    public const byte Form = 1;

    public required int SumCount { get; init; }

    public required int LongArrayCount { get; init; }

    public required bool MayHaveTimes { get; init; }

    public required bool[] MayLack { get; init; }

    /// <summary>Reads a record after its first byte.</summary>
    public static StoredIndex Read(ref WireReader reader)
    {
        var type = Encoding.UTF8.GetString(reader.ReadPrefixed());
        var n = reader.ReadInt(int.MaxValue, "n_val");
        var definition = new IndexDefinition(type, n, Encoding.UTF8.GetString(reader.ReadPrefixed()));
        var part = new StoredIndex(definition, [], [])
        {
            SumCount = reader.ReadInt(int.MaxValue, "a count of sums"),
            LongArrayCount = reader.ReadInt(int.MaxValue, "a count of long arrays"),
            MayHaveTimes = reader.ReadByte() != 0,
            MayLack = Array.ConvertAll(reader.ReadPrefixed(IndexShape.PartsMax).ToArray(), flag => flag != 0),
        };

        for (var left = reader.ReadCount(2); left > 0; left--) part.Leaves.Add(reader.ReadPrefixed().ToArray());
        for (var left = reader.ReadCount(sizeof(ulong)); left > 0; left--) part.NeedingRead.Add(reader.ReadUInt64());
        return part;
    }

    /// <summary>Returns at least one record. Each is encoded when it is requested.</summary>
    public IEnumerable<Record> ToRecords(int bytesMax)
    {
        var first = 0;
        var bytes = 0;
        for (var next = 0; next < Leaves.Count; next++)
        {
            bytes += Leaves[next].Length;
            if (bytes < bytesMax) continue;

            yield return RecordOf(Leaves[first..(next + 1)], []);
            first = next + 1;
            bytes = 0;
        }

        yield return RecordOf(Leaves[first..], []);
        foreach (var hashes in NeedingRead.Chunk(1 + (bytesMax / sizeof(ulong)))) yield return RecordOf([], hashes);
    }

    private Record RecordOf(List<ReadOnlyMemory<byte>> leaves, ulong[] hashes)
    {
        var writer = new WireWriter(256 + leaves.Sum(leaf => leaf.Length + 2) + (hashes.Length * sizeof(ulong)));
        writer.WriteByte(Form);
        writer.WritePrefixed(Encoding.UTF8.GetBytes(Definition.Type));
        writer.WriteCount(Definition.N);
        writer.WritePrefixed(Encoding.UTF8.GetBytes(Definition.Name));
        writer.WriteCount(SumCount);
        writer.WriteCount(LongArrayCount);
        writer.WriteByte(MayHaveTimes ? (byte)1 : (byte)0);
        writer.WritePrefixed(Array.ConvertAll(MayLack, flag => flag ? (byte)1 : (byte)0));

        writer.WriteCount(leaves.Count);
        foreach (var leaf in leaves) writer.WritePrefixed(leaf.Span);
        writer.WriteCount(hashes.Length);
        foreach (var hash in hashes) writer.WriteUInt64(hash);
        return new Record(RecordKind.Derived, writer.From(0));
    }
}
