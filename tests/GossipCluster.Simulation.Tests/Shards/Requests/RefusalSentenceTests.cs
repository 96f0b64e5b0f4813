using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>A refusal names only what the client has asked for, and says if nothing was applied.</summary>
public sealed class RefusalSentenceTests
{
    private static readonly Key Stock = Key.Of("limits", "b", "k");
    private static readonly Key Set = Key.Of("sets", "b", "k");

    private readonly Story _story = new(change: plan => plan with { HasLimits = true });

    [Fact]
    public void A_node_that_is_cut_off_refuses_to_change_a_limit_and_names_the_rule()
    {
        Assert.IsType<WriteReply.Written>(Await(Write(Stock, DataType.Limit, new Operation.ChangeLimit(-1, Initial: 1000))));
        _story.CutOff(_story.A);

        var sale = Await(Write(Stock, DataType.Limit, new Operation.ChangeLimit(-1, Initial: 1000)));
        var delete = Await(Write(Stock, DataType.Limit, Operation.Delete.Instance));

        Assert.Equal(
            "Nothing was taken: a sale needs the disks of two nodes, so that no stock is sold twice, but only 1 of 2 nodes can be reached.",
            Assert.IsType<WriteReply.Unavailable>(sale).Sentence);
        Assert.Equal(
            "Nothing was changed: a delete or a renewal of a limit needs a majority of its primaries, "
                + "but only 1 of 2 nodes can be reached.",
            Assert.IsType<WriteReply.Unavailable>(delete).Sentence);
    }

    [Fact]
    public void A_parameter_that_the_client_has_set_is_named()
    {
        _story.CutOff(_story.A);

        var sale = _story.World.Write(
            _story.A, Stock, DataType.Limit, new Operation.ChangeLimit(-1, Initial: 9),
                quorum: new WriteQuorum(3, 2, 2, 0, NodeConfirms: 3));

        Assert.Equal(new WriteReply.Unsatisfied("node_confirms-value unsatisfied: 1/3") { IsUnapplied = true }, Await(sale));
    }

    [Fact]
    public void A_write_that_times_out_while_it_waits_for_its_context_was_not_applied()
    {
        _story.CutOff(_story.A);
        var context = Assert.IsType<WriteReply.Written>(Await(Write(Set, DataType.Set, Operation.AddToSet("tea")))).Clock;
        var held = _story.World.Net.Hold(message => message.From == _story.A.Name);
        _story.CutOff(null);

        var remove = _story.World.Write(
            _story.B, Set, DataType.Set, Operation.RemoveFromSet("tea"), context, timeout: TimeSpan.FromMilliseconds(200));

        Assert.True(Assert.IsType<WriteReply.Unsatisfied>(Await(remove)).IsUnapplied);
        held.Release();
        _story.Wait(30);
        Assert.NotNull(_story.B.ReplicaOf(0).Read(Set));
        Assert.Equal(Simulation.Render(_story.A.ReplicaOf(0).Read(Set)), Simulation.Render(_story.B.ReplicaOf(0).Read(Set)));
    }

    [Theory]
    [InlineData(2, "Only 1 of the 2 nodes that must answer this read")]
    [InlineData(3, "R-value unsatisfied: 1/3")]
    public void A_read_names_r_only_if_it_is_not_the_default(int r, string sentence) => Assert.StartsWith(
        sentence, RefusalSentences.Of(new ReadOutcome.Unsatisfied(UnmetQuorum.R, 1, r), new ReadQuorum(3, r, 0)), StringComparison.Ordinal);

    private ClientOp Write(Key key, DataType type, Operation operation) => _story.World.Write(_story.A, key, type, operation);

    private WriteReply Await(ClientOp write)
    {
        _story.World.AdvanceUntil(() => write.Reply is not null);
        return write.Reply!;
    }
}
