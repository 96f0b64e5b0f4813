using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class PackedRecordsTests
{
    // One block with the record 01 01 AB, which Brotli has stored as it is.
    private const string Golden = "01" + "FF08" + "03" + "0B01800101AB03";

    [Slow]
    [Fact]
    public void Many_similar_records_take_a_fraction_of_their_bytes_and_keep_their_order()
    {
        List<Record> records = [.. Enumerable.Range(0, 200_000).Select(number => DeltaOf($"redis-atomic/16/bull:mail:{number}/n1-5c1f"))];
        records.Insert(150_000, DeltaOf(new string('x', 100_000)));
        var packer = new RecordPacker();
        records.ForEach(packer.Add);
        var bytesMax = packer.WireBytes + sizeof(int);

        var written = Write(new PackedRecords(records, packer.End()));

        Assert.InRange(written.Length, 1, Math.Min(bytesMax, packer.Bytes / 4));
        Assert.True(PackedRecords.Form.TryRead(written, out var read, out _));
        Assert.Equal(records.Select(TextOf), read.Select(TextOf), StringComparer.Ordinal);
        Assert.Equal(written, Write(read));
    }

    [Fact]
    public void The_binary_form_does_not_change()
    {
        Assert.True(PackedRecords.Form.TryRead(Convert.FromHexString(Golden), out var read, out _));

        Assert.Equal("AB", Convert.ToHexString(Assert.Single(read).Bytes.Span));
    }

    [Theory]
    [InlineData("01" + "FF08" + "02" + "0B01800101AB03")]
    [InlineData("01" + "FF0B" + "FFFFFF7F" + "0B01800101AB03")]
    [InlineData("01" + "FF08" + "03" + "0B0180FF01AB03")]
    [InlineData("01" + "FF04" + "03" + "0B0180")]
    public void A_block_with_a_false_length_or_content_is_refused(string hex) =>
        Assert.False(PackedRecords.Form.TryRead(Convert.FromHexString(hex), out _, out _));

    private static Record DeltaOf(string text) => new(RecordKind.Delta, Encoding.ASCII.GetBytes(text));

    private static string TextOf(Record record) => Encoding.ASCII.GetString(record.Bytes.Span);

    private static byte[] Write(IReadOnlyList<Record> records)
    {
        var writer = new WireWriter();
        PackedRecords.Form.Write(writer, records);
        return writer.ToArray();
    }
}
