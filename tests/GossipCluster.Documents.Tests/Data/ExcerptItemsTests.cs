using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

public sealed class ExcerptItemsTests
{
    private static readonly ExcerptItems OfV = new([IndexedItems.FieldOf("v"u8.ToArray())]);

    [Theory]
    [InlineData("{'w':2}", true)]
    [InlineData("{'w':null,'vv':{'v':3}}", true)]
    [InlineData("{'v':{'n':2}}", false)]
    [InlineData("{'v':null}", false)]
    public void Edits_of_other_members_and_their_notes_make_no_difference(string patch, bool isSame)
    {
        var copies = new DocumentCopies();
        copies.Write(copies.A, Put("{'v':{'n':1},'w':1}"), copies.NewId());
        var before = copies.A.Durable.TreeOf(Order);

        copies.Write(copies.A, Patch(patch), copies.NewId());

        Assert.Equal(isSame, OfV.AreSame(before, copies.A.Durable.TreeOf(Order)));
    }

    [Fact]
    public void Both_shortcuts_agree_with_a_full_read_for_any_subset_of_repeated_writes()
    {
        var sameCount = 0;
        var readCount = 0;
        for (var seed = 0; seed < 300; seed++)
        {
            var copies = new DocumentCopies();
            var finder = new TupleFinder(IndexShape.Of("/v"), copies.C.Table, IndexRules.Default);
            foreach (var delta in ShuffledWrites(copies, new Random(seed)))
            {
                var before = copies.C.Durable.TreeOf(Order);
                Deliver(copies.C, delta);
                var after = copies.C.Durable.TreeOf(Order);
                if (finder.AreSame(before, after))
                {
                    sameCount++;
                    Assert.True(finder.TextsOf(before).IsSameAs(finder.TextsOf(after)), $"seed {seed}");
                }

                if (after.IsEmpty || OfV.TryRead(after, copies.C.Table) is not { } excerpt) continue;

                readCount++;
                Assert.Equal(MemberOf((DocumentValue)copies.C.Read(Order)!), MemberOf(excerpt));
            }
        }

        Assert.True(Math.Min(sameCount, readCount) > 100, $"The shortcuts were taken only {sameCount} and {readCount} times.");
    }

    private static string MemberOf(DocumentValue document) => Encoding.UTF8.GetString(JsonText.PartOf(document.Json, "v"u8).Span);

    private static Delta[] ShuffledWrites(DocumentCopies copies, Random random)
    {
        List<Delta> deltas = [];
        List<(Operation Edit, WriteId? Id)> writes = [];
        var life = random.Next(5) == 0 ? new TimeToLive(TimeSpan.FromMilliseconds(6)) : (TimeToLive?)null;
        for (var i = 0; i < 12; i++)
        {
            writes.Add((RandomWrite(random, i), random.Next(2) == 0 ? copies.NewId() : null));
            var (edit, id) = writes[random.Next(4) == 0 ? random.Next(writes.Count) : i];
            if (copies.Try(copies.All[random.Next(2)], edit, id, life).Delta is { } delta) deltas.Add(delta);
            if (random.Next(3) == 0) Deliver(copies.All[random.Next(2)], [.. deltas]);
        }

        return [.. deltas.Index().OrderBy(one => one.Index + random.Next(5)).Select(one => one.Item)];
    }

    private static Operation RandomWrite(Random random, int number)
    {
        var member = random.Next(3) == 0 ? "/v" : "/w";
        return (number == 0 ? 0 : random.Next(12)) switch
        {
            0 => Put($"{{'v':{number},'w':[1]}}"),
            1 => new EditDocument(Whole($"{{'v':[1,{number}],'w':1}}")),
            2 => Operation.Delete.Instance,
            3 => Edit(member, Remove),
            4 => Edit(member, Increment(1)),
            5 => Edit(member, Append($"{number}")),
            6 => Edit($"{member}/~=1", Set($"{number}")),
            7 => Edit(member, Set($"[1,{number}]")),
            _ => Edit(member, Set($"{number}")),
        };
    }
}
