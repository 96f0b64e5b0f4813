using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Purging;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Shards.Purging;

/// <summary>A purge erases the first texts of edited documents, and changes nothing that clients see.</summary>
[Slow]
public sealed class RewritesTests
{
    private static readonly Key Order = Key.Of("documents", "b", "order");

    private Story _story = Started(Story.SixMembers);

    [Theory]
    [InlineData("{'l':[{'id':1,'a':'secret'},{'id':2}]}", "/l/~={'id':1}", null)]
    [InlineData("{'o':{'l':[{'id':1,'a':'secret'}]}}", "/o/l/~={'id':1}/a", "'x'")]
    [InlineData("{'l':[{'id':1,'a':['secret','tea']}]}", "/l/~={'id':1}/a/~='secret'", null)]
    public void It_erases_the_first_text_of_an_element(string document, string place, string? value)
    {
        Write(Order, Put(document), Edit(place, value is null ? Remove : Set(value)));

        AssertPurged(Order);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/o")]
    public void It_erases_the_first_text_of_a_replaced_object(string place)
    {
        Write(Order, Put("{}"), Edit(place, Whole("{'b':'secret','c':1}")));
        Write(Order, Edit(place, Enter(("a", Set("1")), ("b", Remove), ("c", Increment(0.5m)))));

        AssertPurged(Order);
    }

    public static TheoryData<string, string> Conflicts => new()
    {
        { "'secret'", "'tea'" }, { "['secret']", "[1]" }, { "{'a':'secret'}", "1" }, { "'secret'", "{'a':1}" },
        { "{'a':'secret','b':1}", "{'a':2}" }, { "whole", "{'a':1}" }, { "append", "null" }, { "append", "{}" },
    };

    [Theory]
    [MemberData(nameof(Conflicts))]
    public void It_erases_the_losing_value_of_a_member(string loser, string winner)
    {
        var losing = loser switch { "whole" => Whole("{'b':'secret'}"), "append" => Append("'secret'"), _ => Set(loser) };
        Write(Order, Put("{'m':[]}"));

        WriteConcurrently(CommandOf(Order, Edit("/m", losing)), CommandOf(Order, Edit("/m", Set(winner))));

        AssertPurged(Order);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_erases_the_losing_one_of_two_documents(bool isWhole)
    {
        var loser = isWhole ? new EditDocument(Whole("{'a':'secret'}")) : Put("{'a':'secret','b':1}");

        WriteConcurrently(CommandOf(Order, loser), CommandOf(Order, Put("{'a':'tea'}")));

        AssertPurged(Order);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void It_erases_the_losing_version_of_a_register(bool isField, bool hasIds)
    {
        WriteConcurrently(Assignment("secret", 1), Assignment("tea", 2));
        Assert.True(HasSecret(_story.A));

        Assert.Equal(hasIds ? PurgeWait.RetryWindow : PurgeWait.Nothing, RunStep(PurgeStep.Keys, secondsMax: 12));
        Assert.Equal(hasIds, _story.A.ReplicaOf(0).SnapshotOf(Order).State.Bytes.Span.IndexOf("secret"u8) >= 0);
        Assert.Equal(PurgeWait.Nothing, RunStep(PurgeStep.Keys, secondsMax: 120));
        Assert.Equal(PurgeWait.Nothing, RunStep(PurgeStep.Copies, secondsMax: 60));

        Assert.DoesNotContain(_story.World.Nodes, HasSecret);
        Assert.True(_story.B.ReplicaOf(0).SnapshotOf(Order).State.Bytes.Span.IndexOf("tea"u8) >= 0);

        WriteCommand Assignment(string value, ulong number)
        {
            Operation assign = new Operation.Assign(Encoding.UTF8.GetBytes(value));
            if (isField) assign = new Operation.UpdateMap([new(FieldName.Of(DataType.Register, "f"), assign)], []);
            var id = hasIds ? new WriteId(_story.A.ReplicaOf(0).Now(), number) : (WriteId?)null;
            return CommandOf(Order, assign) with { Type = isField ? DataType.Map : DataType.Register, Id = id };
        }
    }

    [Fact]
    public void It_erases_an_appended_element_in_an_atomic_bucket()
    {
        var key = Key.Of("shops", "north", "order").ToAtomic();
        Write(key, Put("{}"), Edit("/l", Append("'secret'", "'tea'")), Edit("/l/~='secret'", Remove));

        AssertPurged(key);
    }

    [Fact]
    public void It_rewrites_more_documents_than_one_batch_has_and_keeps_their_expiry()
    {
        var keys = Enumerable.Range(0, HoldRequest.KeysMax + 1).Select(number => Key.Of("documents", "b", $"d{number}")).ToList();
        foreach (var key in keys)
        {
            Await(Send(_story.A, CommandOf(key, Put("{'l':['secret','tea']}")) with { TimeToLive = new(null, TimeSpan.FromHours(1)) }));
            Write(key, Edit("/l/~='secret'", Remove));
        }

        var expiry = Assert.NotNull(_story.A.ReplicaOf(0).SnapshotOf(keys[0]).ExpiresAt);
        AssertPurged(keys[0]);

        Assert.Equal(expiry, _story.A.ReplicaOf(0).SnapshotOf(keys[0]).ExpiresAt);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void Edits_beside_a_rewrite_all_stay(bool decides, bool hasRegions)
    {
        if (hasRegions) _story = Started(Story.TwoRegions);
        Write(Order, Put("{'l':[{'id':1,'a':'secret','n':0}]}"), Edit("/l/~={'id':1}/a", Remove));
        var increment = CommandOf(Order, Edit("/l/~={'id':1}/n", Increment(1)), decides);
        List<Answer> edits = [];

        BeginRewrite();
        for (var count = 0; count < 300; count++)
        {
            edits.Add(Send(_story.Member(count % 6), increment));
            _story.Wait(0.002);
        }

        edits.ForEach(Await);
        _story.Wait(2);
        Assert.Equal("""{"l":[{"id":1,"n":300}]}""", TextOf(Order));
        Assert.Equal(-1, _story.A.ReplicaOf(0).SnapshotOf(Order).State.Bytes.Span.IndexOf("secret"u8));
    }

    [Fact]
    public void An_edit_that_is_repeated_after_a_rewrite_counts_once()
    {
        Write(Order, Put("{'l':[{'id':1,'n':0}]}"));
        var edit = CommandOf(Order, Edit("/l/~={'id':1}/n", Increment(1))) with { Id = _story.World.NewWriteId() };
        Await(Send(_story.B, edit));
        BeginRewrite();
        _story.Wait(1);

        Await(Send(_story.C, edit));

        _story.Wait(1);
        Assert.Equal("""{"l":[{"id":1,"n":1}]}""", TextOf(Order));
    }

    [Fact]
    public void Nothing_is_rewritten_until_all_primaries_hold_the_key()
    {
        Write(Order, Put("{'l':['secret','tea']}"), Edit("/l/~='secret'", Remove));
        var lost = _story.World.Net.Hold(message => message.Content is HoldRequest && message.To == _story.C.Name);

        Assert.Equal(PurgeWait.Rewrites, RunStep(PurgeStep.Keys, secondsMax: 12));

        lost.Close();
        AssertPurged(Order);
    }

    [Fact]
    public void A_hold_ends_although_its_node_is_cut_off()
    {
        Write(Order, Put("{'l':['secret','tea']}"), Edit("/l/~='secret'", Remove));
        var replies = _story.World.Net.Hold(message => message.Content is HoldReply);
        BeginRewrite();
        _story.World.AdvanceUntil(() => replies.Count >= 2);
        _story.Split(_story.A);

        _story.Wait(28);
        var edit = Send(_story.B, CommandOf(Order, Edit("/l", Append("'rice'"))));
        _story.Wait(1);

        Assert.Null(edit.Reply);
        Await(edit);
    }

    private static Story Started(Func<SimPlan, SimPlan> members)
    {
        var story = new Story(change: plan => members(plan) with { RetryWindow = TimeSpan.FromSeconds(30) });
        story.Wait(2);
        return story;
    }

    private static PurgeWait Advance(SimNode node, PurgeStep step)
    {
        var wait = PurgeWait.Nothing;
        node.Do(shard => wait = shard.Parts.Purges.Advance("purge", step));
        return wait;
    }

    private static bool HasSecret(SimNode node) => node.Protocols
        .SelectMany(protocol => protocol.Replica.Snapshots.InSlices(bytesMax: 1 << 20))
        .Any(record => record?.Bytes.Span.IndexOf("secret"u8) >= 0);

    private static WriteCommand CommandOf(Key key, Operation edit, bool decides = false) =>
        new(key, DataType.Document, decides ? new Operation.Conditional(edit) : edit, new WriteQuorum(3, 2, 2, 0, 0))
        {
            TimeToLive = null, Deciding = decides ? Deciding.Always : Deciding.Never,
        };

    private static Answer Send(SimNode node, WriteCommand command)
    {
        var answer = new Answer();
        node.Do(shard => shard.Write(answer, command, new ReplicaAddress(3, 0), trace: null));
        return answer;
    }

    private void Await(Answer answer)
    {
        _story.World.AdvanceUntil(() => answer.Reply is not null);
        Assert.True(answer.Reply is WriteReply.Written, $"{answer.Reply}");
    }

    private void Write(Key key, params Operation[] edits)
    {
        foreach (var edit in edits) Await(Send(_story.A, CommandOf(key, edit, decides: key.IsAtomic)));
        _story.Wait(0.2);
    }

    private void WriteConcurrently(WriteCommand first, WriteCommand second)
    {
        _story.Split(_story.A);
        _story.Wait(3);
        Await(Send(_story.A, first));
        _story.Wait(0.1);
        Await(Send(_story.B, second));
        _story.Split();
        _story.Wait(10);
    }

    private string TextOf(Key key) => NodeOf(_story.A.ReplicaOf(0).Read(key))!.ToJsonString();

    private void BeginRewrite()
    {
        while (Advance(_story.A, PurgeStep.Keys) is not PurgeWait.Rewrites and var wait)
        {
            Assert.NotEqual(PurgeWait.Nothing, wait);
            _story.Wait(0.1);
        }
    }

    private PurgeWait RunStep(PurgeStep step, int secondsMax)
    {
        for (var second = 0; ; second++)
        {
            var wait = _story.World.Nodes.Max(node => Advance(node, step));
            if (wait == PurgeWait.Nothing || second == secondsMax) return wait;
            _story.Wait(1);
        }
    }

    private void AssertPurged(Key key)
    {
        var before = TextOf(key);
        Assert.True(HasSecret(_story.A));

        Assert.Equal(PurgeWait.Nothing, RunStep(PurgeStep.Keys, secondsMax: 120));
        Assert.Equal(PurgeWait.Nothing, RunStep(PurgeStep.Copies, secondsMax: 60));

        Assert.DoesNotContain(_story.World.Nodes, HasSecret);
        Assert.Equal(before, TextOf(key));
    }

    private sealed class Answer : IReply<WriteReply>
    {
        public WriteReply? Reply { get; private set; }

        public void Send(WriteReply reply) => Reply = reply;
    }
}
