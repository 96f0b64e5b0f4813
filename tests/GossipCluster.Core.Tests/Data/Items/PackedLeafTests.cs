using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Tests.Data;

namespace GossipCluster.Core.Tests.Data.Items;

public sealed class PackedLeafTests
{
    [Fact]
    public void A_table_returns_any_items_unchanged_and_counts_their_bytes() =>
        Property.ForAll(Gen.Select(Gen.Int[0, 90], Histories.Bytes(5)).Array[1, 50], payloads =>
        {
            byte[] path = [(byte)DataType.Document, ItemPath.Value];
            var edits = payloads.Select((one, i) => ItemEdit.Add(path, i, 1L << i, (byte[])[.. new byte[one.Item1], .. one.Item2]));
            var tree = new ItemTreeEditor().Apply(ItemTree.Empty, [.. edits]);
            var table = new KeyTable();

            table.Put(DocumentCopies.Order, tree);
            table.PackAll();

            Assert.True(tree.IsSameAs(table[DocumentCopies.Order]));
            Assert.True(tree.IsSameAs(Assert.Single(table).Value));
            table.Put(DocumentCopies.Order, ItemTree.Empty);
            Assert.Equal((0L, 0L), (table.Bytes, table.UnpackedBytes));
        });

    [Fact]
    public void An_edited_document_with_ids_and_expiry_takes_less_than_three_times_its_JSON()
    {
        var copies = new DocumentCopies();
        var life = new TimeToLive(TimeSpan.FromDays(1));
        var random = new Random(1);
        var members = Enumerable.Range(10, 20).Select(i => $"'name{i}':'{random.GetHexString(13)}'");
        copies.Write(copies.A, DocumentSteps.Put($"{{{string.Join(',', members)}}}"), copies.NewId(), life);
        foreach (var i in (int[])[12, 17, 25])
            copies.Write(copies.A, DocumentSteps.Patch($"{{'name{i}':'{random.GetHexString(13)}'}}"), copies.NewId(), life);

        var json = copies.Settled();

        Assert.InRange(copies.B.Durable.Keys.Bytes, json.Length, 3 * json.Length);
    }
}
