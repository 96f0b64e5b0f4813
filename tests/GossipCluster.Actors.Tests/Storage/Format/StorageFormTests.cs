using System.Collections.Immutable;
using System.Text;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Actors.Tests.Storage.Format;

/// <summary>The data on disk, byte for byte. Never change these bytes to make a test pass (docs/testing.md).</summary>
public sealed class StorageFormTests
{
    private const string GoldenEvent = "01887766554433221107050103AC020F0101070B0101610807060504030201020472696E67027631D502816EA8F18CCE";
    private const string GoldenChunk = "0109020105020105F876FF3C9F7E672F";
    private const string GoldenCatalogue = "019503FC020A0103AC020903112233445566778890038827010472696E67027631A9582EF2F4A25C4D";

    [Fact]
    public void An_event_has_these_bytes()
    {
        var bytes = Event(7, 5);

        Assert.Equal(GoldenEvent, Convert.ToHexString(bytes));
        Assert.True(CommitLogEventReader.TryOpen(bytes, out var reader, out _));
        Assert.Equal((0x1122334455667788UL, 7L, 5L), (reader.Incarnation, reader.Number, reader.Previous));
        Assert.True(reader.TryRead(out var kind, out var replica, out _, out var batch));
        Assert.Equal((CommitLogEntryKind.Batch, new ReplicaAddress(3, 300)), (kind, replica));
        Assert.True(Batch.TryRead(batch.Span, out var records, out _));
        Assert.Equal(RecordKind.Identity, Assert.Single(records).Kind);
        Assert.True(reader.TryRead(out kind, out _, out var name, out var value));
        Assert.Equal((CommitLogEntryKind.Fact, "ring", "v1"), (kind, name, Encoding.UTF8.GetString(value.Span)));
        Assert.False(reader.TryRead(out _, out _, out _, out _));
        Assert.False(reader.Failed);
    }

    [Fact]
    public void A_chunk_has_these_bytes()
    {
        var bytes = SnapshotChunks.Write(new StorageProtocol.SnapshotChunk(new ReplicaAddress(3, 300), 9, 2, [new Record(RecordKind.Emptied, new byte[] { 1, 5 })], 11, true));

        Assert.Equal(GoldenChunk, Convert.ToHexString(bytes));
        Assert.True(SnapshotChunks.TryRead(bytes, 9, 2, out var records, out _));
        Assert.Equal("0105", Convert.ToHexString(Assert.Single(records).Bytes.Span));
        Assert.False(SnapshotChunks.TryRead(bytes, 9, 1, out _, out _));
        Assert.False(SnapshotChunks.TryRead(bytes, 8, 2, out _, out _));
    }

    [Fact]
    public void A_catalogue_has_these_bytes()
    {
        var replica = new ReplicaAddress(3, 300);
        var manifest = new SnapshotManifest(replica, 9, 3, 0x8877665544332211, 400, 5000);
        var catalogue = new SnapshotCatalogue(
            405, 380, 10, ImmutableDictionary<ReplicaAddress, SnapshotManifest>.Empty.Add(replica, manifest),
            ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty.Add("ring", "v1"u8.ToArray()));

        var bytes = catalogue.ToBytes();

        Assert.Equal(GoldenCatalogue, Convert.ToHexString(bytes));
        Assert.True(SnapshotCatalogue.TryRead(bytes, out var read, out _));
        Assert.Equal((405L, 380L, 10L, manifest), (read.Position, read.NeededFrom, read.LastSet, read.Manifests[replica]));
        Assert.Equal("v1", Encoding.UTF8.GetString(read.Facts["ring"].Span));
    }

    [Fact]
    public void Damage_to_any_byte_is_detected()
    {
        var whole = Event(7, 5);
        for (var i = 0; i < whole.Length; i++)
        {
            var damaged = whole.ToArray();
            damaged[i] ^= 0x10;
            Assert.False(CommitLogEventReader.TryOpen(damaged, out _, out _));
            Assert.False(CommitLogEventReader.TryOpen(whole[..i], out _, out _));
        }
    }

    internal static byte[] Event(long number, long previous)
    {
        var replica = new Replica(new ReplicaId(NodeName.Of("nobody"), 1));
        replica.OwnRecords.StageIdentity(new ReplicaId(NodeName.Of("a"), 0x0102030405060708));
        var builder = new CommitLogEventBuilder(0x1122334455667788);
        builder.Start(number, previous);
        builder.Add(new StagedBatch(new ReplicaAddress(3, 300), replica.Seal()));
        builder.Add("ring", "v1"u8);
        return builder.Build().ToArray();
    }
}
