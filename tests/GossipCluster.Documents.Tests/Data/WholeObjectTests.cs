using System.Text.Json.Nodes;
using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Objects that are replaced as one value.</summary>
public sealed class WholeObjectTests
{
    private readonly DocumentCopies _copies = new();

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("/o", false)]
    [InlineData("/o", true)]
    public void Edits_of_the_old_object_do_not_reach_its_replacement(string place, bool wasWhole)
    {
        _copies.Start("{}");
        _copies.Write(_copies.A, Edit(place, wasWhole ? Whole("{'l':[],'n':1}") : Set("{'l':[],'n':1}")));
        _copies.Merged();

        _copies.Write(_copies.A, Edit(place, Whole("{'n':1,'l':[]}")));
        _copies.Write(_copies.B, Edit(place, Enter(("a", Set("2")), ("n", Increment(1)), ("l", Append("1")))));

        Assert.Equal(place == "" ? "{'l':[],'n':1}" : "{'o':{'l':[],'n':1}}", _copies.Settled());
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Of_two_objects_the_later_one_stays_alone(bool isFirstWhole, bool isSecondWhole)
    {
        _copies.Start("{}");

        _copies.Write(_copies.A, Edit("/o", isFirstWhole ? Whole("{'a':1,'b':1}") : Set("{'a':1,'b':1}")));
        _copies.Write(_copies.B, Edit("/o", isSecondWhole ? Whole("{'a':2}") : Set("{'a':2}")));

        Assert.Equal("{'o':{'a':2}}", _copies.Settled());
    }

    [Fact]
    public void Later_edits_and_patches_inside_it_merge()
    {
        _copies.Write(_copies.A, Edit("", Whole("{'m':1,'x':{'y':1}}")));
        _copies.Merged();

        _copies.Write(_copies.A, Patch("{'m':null,'new':{'a':1}}"));
        _copies.Write(_copies.B, Patch("{'x':{'b':2},'new':{'b':2}}"));

        Assert.Equal("{'new':{'a':1,'b':2},'x':{'b':2,'y':1}}", _copies.Settled());
    }

    [Fact]
    public void A_write_inside_it_acts_as_on_plain_JSON() => Property.ForAll(Gen.Int, times: 30, law: seed =>
    {
        var random = new Random(seed);
        var copies = new DocumentCopies();
        for (var time = 0; time < 40; time++)
        {
            if (RandomEdit(random, () => random.Next(-5, 6), time) is not EditDocument { Root: var step }) continue;
            if (step is DocumentStep.SetObject put) step = put with { IsWhole = true };

            var before = NodeOf(copies.A.Read(Order));
            var isDone = copies.Try(copies.A, new EditDocument(step), copies.NewId()).Error is null;
            Assert.Equal(DocumentModel.Allows(before, step), isDone);
            Assert.True(JsonNode.DeepEquals(isDone ? DocumentModel.Plain(before, step) : before, NodeOf(copies.A.Read(Order))));
        }

        copies.Settled();
    });

    [Fact]
    public void Whole_objects_can_be_nested_to_the_limit()
    {
        var place = string.Empty;
        for (var depth = 0; depth < OperationLimits.DepthMax; depth++)
        {
            _copies.Write(_copies.A, Edit(place, Whole("{}")));
            place += "/o";
        }

        _copies.Write(_copies.A, Edit(place, Increment(1.5m)));

        Assert.Contains("{'o':1.5}", _copies.Settled(), StringComparison.Ordinal);
    }
}
