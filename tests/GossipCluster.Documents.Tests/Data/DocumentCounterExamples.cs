using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Each wrong design of documents has a story in which it fails (docs/design.md#documents).</summary>
public sealed class DocumentCounterExamples
{
    [Theory]
    [InlineData(DocumentMutant.None, Missing)]
    [InlineData(DocumentMutant.EditsRenewMarkers, "{'paid':true}")]
    public void A_delete_wins_over_an_edit(DocumentMutant mutant, string expected) =>
        Assert.Equal(expected, Race(mutant, "{'item':'tea'}", Operation.Delete.Instance, Edit("/paid", Set("true"))));

    [Fact]
    public void In_a_map_the_same_edit_would_leave_a_fragment()
    {
        var copies = new DocumentCopies();
        copies.A.Write(DataType.Map, Order, Operation.UpdateField(DataType.Register, "item", Operation.AssignText("tea")));
        copies.Merged();

        copies.A.Write(DataType.Map, Order, Operation.Delete.Instance);
        copies.B.Write(DataType.Map, Order, Operation.UpdateField(DataType.Flag, "paid", new Operation.SetFlag(true)));

        Assert.Equal("{paid_flag=true}", copies.Merged());
    }

    [Theory]
    [InlineData(DocumentMutant.None, "{'a':1,'b':2}")]
    [InlineData(DocumentMutant.PutWritesDifferences, "{'b':2}")]
    public void A_put_survives_a_delete_whole(DocumentMutant mutant, string expected) =>
        Assert.Equal(expected, Race(mutant, "{'a':1,'b':1}", Put("{'a':1,'b':2}"), Operation.Delete.Instance));

    [Theory]
    [InlineData(DocumentMutant.None, "{'a':[1],'n':5}")]
    [InlineData(DocumentMutant.PutsAddUp, "{'a':[1,1],'n':10}")]
    public void Two_equal_puts_give_that_document(DocumentMutant mutant, string expected) =>
        Assert.Equal(expected, Race(mutant, Missing, Put("{'n':5,'a':[1]}"), Put("{'n':5,'a':[1]}")));

    /// <summary>If each object had an id of its own, one of the two would win.</summary>
    [Fact]
    public void Two_patches_create_one_object() => Assert.Equal(
        "{'to':{'city':2,'zip':1}}", Race(DocumentMutant.None, "{}", Patch("{'to':{'zip':1}}"), Patch("{'to':{'city':2}}")));

    [Theory]
    [InlineData(DocumentMutant.None, "{'b':1}")]
    [InlineData(DocumentMutant.CreationKeepsOrphans, "{'a':2,'b':1}")]
    public void A_new_document_has_no_orphan_of_the_old_one(DocumentMutant mutant, string expected)
    {
        var copies = new DocumentCopies(mutant);
        copies.Start("{'a':1}");
        copies.Write(copies.A, Operation.Delete.Instance);
        Deliver(copies.A, copies.Write(copies.B, Edit("/a", Set("2"))));

        copies.Write(copies.A, Patch("{'b':1}"));

        Assert.Equal(expected, copies.Settled());
    }

    [Theory]
    [InlineData(DocumentMutant.None, "{'a':2}")]
    [InlineData(DocumentMutant.SweepsAtOnce, "{}")]
    public void An_edit_that_overtakes_its_creation_is_not_swept(DocumentMutant mutant, string expected)
    {
        var copies = new DocumentCopies(mutant);
        copies.Write(copies.B, Put("{'a':1}"));
        Deliver(copies.A, copies.Write(copies.B, Edit("/a", Set("2"))));

        Sweep(copies.A);

        Assert.Equal(expected, copies.Settled());
    }

    [Theory]
    [InlineData(DocumentMutant.None, "{'o':{'a':1}}")]
    [InlineData(DocumentMutant.SweepsWhatIsHidden, "{'o':{}}")]
    public void An_object_that_a_text_has_hidden_returns_whole(DocumentMutant mutant, string expected)
    {
        var copies = new DocumentCopies(mutant);
        copies.Start("{}");
        copies.Write(copies.A, Edit("/o", Set("{'a':1}")), copies.NewId());
        Deliver(copies.A, copies.Write(copies.B, Edit("/o", Set("'text'"))));
        copies.A.Settled.CompleteSince = copies.A.Clock;

        Sweep(copies.A);
        copies.Write(copies.B, Edit("/o", Remove));

        Assert.Equal(expected, copies.Settled());
    }

    [Theory]
    [InlineData(DocumentMutant.None, null)]
    [InlineData(DocumentMutant.ContextLimitsRemoves, OperationProblem.ContextOutdated)]
    public void A_busy_counter_does_not_hold_up_a_delete_with_a_context(DocumentMutant mutant, OperationProblem? expected)
    {
        var copies = new DocumentCopies(mutant);
        copies.Start("{}");
        copies.Write(copies.A, Edit("/n", Increment(1)));
        var context = new WriteContext(copies.Now, copies.A.Clock);
        copies.Write(copies.A, Edit("/n", Increment(1)));

        Assert.Equal(expected, copies.A.Stage(DataType.Document, Order, Operation.Delete.Instance, context).Error?.Problem);
    }

    [Theory]
    [InlineData(DocumentMutant.None, false, Missing)]
    [InlineData(DocumentMutant.None, true, Missing)]
    [InlineData(DocumentMutant.IgnoresOwners, false, "{'b':2}")]
    public void A_delete_takes_the_creation_that_it_knows_only_from_an_edit(DocumentMutant mutant, bool compactsIds, string expected)
    {
        var copies = new DocumentCopies(mutant);
        copies.Write(copies.B, Put("{'a':2,'b':2}"));
        Deliver(copies.B, copies.Write(copies.A, Put("{'a':1,'b':1}")));
        Deliver(copies.A, copies.Write(copies.B, Edit("/a", Set("3"))));
        var edit = copies.Write(copies.A, Edit("/a", Set("4")));
        var delete = copies.Write(copies.A, Operation.Delete.Instance);
        if (compactsIds) copies.B.RestartAndCompact();

        Deliver(copies.B, edit, delete);

        Assert.Equal(expected, TextAt(copies.B));
    }

    private static string Race(DocumentMutant mutant, string start, Operation earlier, Operation later)
    {
        var copies = new DocumentCopies(mutant);
        copies.Start(start);
        copies.Write(copies.A, earlier);
        copies.Write(copies.B, later);
        return copies.Settled();
    }
}
