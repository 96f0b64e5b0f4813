using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>Guards that do not decide (docs/design.md#documents).</summary>
public sealed class LocalGuardTests
{
    private static readonly Key Product = Key.Of("documents", "b", "product");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Of_concurrent_edits_through_all_nodes_exactly_one_passes(bool someDecide)
    {
        var story = Started();
        var random = new Random(1);
        for (var round = 0; round < LongTests.Cases(100); round++)
        {
            List<Answer> answers = [];
            foreach (var node in story.World.Nodes.OrderBy(_ => random.Next()))
            {
                answers.Add(Send(story, node, CountFrom(round), decides: someDecide && random.Next(2) == 0));
                story.Wait(random.NextDouble() / 500);
            }

            story.World.AdvanceUntil(() => answers.TrueForAll(answer => answer.Reply is not null));
            Assert.Single(answers, answer => answer.Reply is WriteReply.Written);
            Assert.Equal(answers.Count - 1, answers.Count(answer => answer.Reply is WriteReply.Refused));
        }
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public void Only_the_first_primary_knows_of_a_concurrent_remove(bool wantsFirstPrimary, int passing)
    {
        var story = Started();
        Assert.Null(ProblemOf(story, Send(story, story.A, Edit("/l", Set("[1]")), decides: true)));
        story.Wait(1);
        var remove = Edit("/l", Remove) with { IsLocal = true, Expect = [Expecting("/l", "[1]")] };
        var append = Edit("/l", Append("2")) with { IsLocal = true, Expect = [Present("/l")], WantsFirstPrimary = wantsFirstPrimary };

        Answer[] answers = [Send(story, story.A, remove), Send(story, story.B, append)];

        Assert.Equal(passing, answers.Count(answer => ProblemOf(story, answer) is null));
    }

    [Fact]
    public void Each_side_of_a_split_checks_its_own_edits()
    {
        var story = Started();
        story.Split(story.C);

        foreach (var node in (SimNode[])[story.B, story.C])
        {
            Assert.Null(ProblemOf(story, Send(story, node, CountFrom(0))));
            Assert.Equal(OperationProblem.LocalGuardFailed, ProblemOf(story, Send(story, node, CountFrom(0))));
        }

        Assert.Equal(OperationProblem.GuardFailed, ProblemOf(story, Send(story, story.B, CountFrom(0), decides: true)));
    }

    [Fact]
    public void A_decision_without_answers_does_not_make_an_edit_fail()
    {
        var story = Started();
        story.Hold(story.A, VoteStep.Barrier);
        Send(story, story.A, Edit("/other", Set("1")), decides: true);

        Assert.Null(ProblemOf(story, Send(story, story.B, CountFrom(0))));
    }

    private static EditDocument CountFrom(int count) =>
        Edit("/n", Set($"{count + 1}")) with { IsLocal = true, Expect = [Expecting("/n", $"{count}")] };

    private static Story Started()
    {
        var story = new Story();
        Assert.Null(ProblemOf(story, Send(story, story.A, Put("{'n':0}"), decides: true)));
        story.Wait(1);
        return story;
    }

    private static OperationProblem? ProblemOf(Story story, Answer answer)
    {
        story.World.AdvanceUntil(() => answer.Reply is not null);
        return answer.Reply is WriteReply.Written ? null : Assert.IsType<WriteReply.Refused>(answer.Reply).Error.Problem;
    }

    private static Answer Send(Story story, SimNode node, Operation edit, bool decides = false)
    {
        var plan = story.World.Plan;
        var operation = decides ? new Operation.Conditional(edit) : edit;
        var command = new WriteCommand(Product, DataType.Document, operation, new WriteQuorum(plan.N, plan.W, plan.W, 0, 0))
        {
            Deciding = decides ? Deciding.Always : Deciding.Never, TimeToLive = null,
        };
        var answer = new Answer();
        node.Do(shard => shard.Write(answer, command, new ReplicaAddress(plan.N, 0), trace: null));
        return answer;
    }

    private sealed class Answer : IReply<WriteReply>
    {
        public WriteReply? Reply { get; private set; }

        public void Send(WriteReply reply) => Reply = reply;
    }
}
