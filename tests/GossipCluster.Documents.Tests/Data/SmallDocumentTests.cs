using System.Text.Json.Nodes;
using CsCheck;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary><see cref="DocumentCopies"/> also compares both ways to read after each write and delivery of all other tests.</summary>
public sealed class SmallDocumentTests
{
    private static readonly string[] NameParts = ["a", "b", "aaaa", "\0", "\"", "é", "😀", new('n', 70)];

    [Fact]
    public void Any_names_get_the_order_and_the_escapes_of_the_builder() => Property.ForAll(Gen.Int, times: 200, law: seed =>
    {
        var copies = new DocumentCopies();
        var document = RandomObject(new Random(seed), NameParts, depth: 0);

        copies.Write(copies.A, DocumentSteps.Put(document.ToJsonString()), seed % 2 == 0 ? copies.NewId() : null);

        AssertReadsAsBuilt(copies.A);
        Assert.True(JsonNode.DeepEquals(document, DocumentSteps.NodeOf(copies.A.Read(Order))));
    });

    [Fact]
    public void A_leaf_with_plain_names_is_copied_in_the_order_of_the_builder() => Property.ForAll(Gen.Int, times: 200, law: seed =>
    {
        var copies = new DocumentCopies();
        var document = RandomObject(new Random(seed), ["a", "b", "aaaaaa", "é"], depth: 0);

        copies.Write(copies.A, DocumentSteps.Put(document.ToJsonString()));

        AssertReadsAsBuilt(copies.A);
        if (copies.A.Durable.TreeOf(Order).Root is byte[] leaf)
            Assert.True(JsonNode.DeepEquals(document, DocumentSteps.NodeOf(PlainDocument.TryRead(leaf))));
    });

    [Fact]
    public void A_read_allocates_little_more_than_the_text()
    {
        var copies = new DocumentCopies();
        var json = $"{{{string.Join(',', Enumerable.Range(0, 20).Select(number => $"'member{number}':'some text of it'"))}}}";
        copies.Write(copies.A, DocumentSteps.Put(json));
        copies.A.Read(Order);

        var before = GC.GetAllocatedBytesForCurrentThread();
        copies.A.Read(Order);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, json.Length, 2 * json.Length);
    }

    private static JsonObject RandomObject(Random random, string[] nameParts, int depth)
    {
        var members = new JsonObject();
        for (var left = random.Next(12); left > 0; left--)
        {
            var name = string.Concat(random.GetItems(nameParts, random.Next(4)));
            members[name] = depth < 2 && random.Next(5) == 0 ? RandomObject(random, nameParts, depth + 1) : random.Next();
        }

        return members;
    }
}
