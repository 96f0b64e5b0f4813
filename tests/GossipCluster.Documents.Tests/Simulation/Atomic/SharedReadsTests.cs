using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Simulation.Tests.Atomic.UserCall;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>See docs/deciding.md#shared-reads. In the stories, A proposes, and C gets the reads.</summary>
public sealed class SharedReadsTests
{
    [Slow]
    [Fact]
    public void Reads_are_linearizable_through_all_faults() => Seeds.Run(
        Seeds.AreLong ? 40 : 8, [ReadingClients.AreLinearizable, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, random => new ReadingClients(random), trace: trace));

    [Slow]
    [Fact]
    public void Clients_notice_reads_of_a_copy_that_is_behind() => Seeds.AssertAny(known: 0, seed =>
        Seeds.Shows(new DecidingRun(seed, random => new ReadingClients(random), DecidingMutant.ReadsAnyCopy), DecidingRun.Noticed));

    [Fact]
    public void Reads_share_one_decision_although_another_key_changes_meanwhile()
    {
        var s = new Story();
        Add(s, "a", "x");
        var answers = HoldAnswers(s);
        var reads = KeyRead.Together(s.World, s.C, "a", "missing", "a");
        s.Wait(.05);
        Add(s, "other", "y");

        s.World.Net.Hold(message => message.Content is CoordinationMessage.Forward);
        answers.Release();

        Assert.Equal(["x", "", "x"], Await(s, reads));
    }

    [Theory]
    [InlineData(DecidingMutant.None, "xyz")]
    [InlineData(DecidingMutant.ReadsChangedKey, "xz")]
    public void A_copy_with_only_the_second_of_two_later_changes_is_not_read(DecidingMutant mutant, string shown)
    {
        var s = new Story(mutant);
        Add(s, "a", "x");
        var answers = HoldAnswers(s);
        var reads = KeyRead.Together(s.World, s.C, "a", "a");
        s.Wait(.05);
        var isMissing = true;
        s.World.Net.Hold(message => message.To == s.C.Name && (message.Content is VoteRequest ? isMissing : !IsAnswer(message.Content)));
        Add(s, "a", "y");
        isMissing = false;
        Add(s, "a", "z");

        answers.Release();

        Assert.Equal([shown, shown], Await(s, reads));
    }

    [Fact]
    public void A_read_that_arrives_during_a_decision_gets_the_next_one()
    {
        var s = new Story(change: plan => plan with { DelayMax = 0 });
        Add(s, "a", "x");
        for (var i = 0; i < 2; i++) Await(s, KeyRead.Together(s.World, s.C, "a", "a"));
        s.World.Net.Hold(message => message.To == s.C.Name && !IsAnswer(message.Content));
        var answers = HoldAnswers(s);
        var early = KeyRead.Together(s.World, s.C, "a", "a");
        s.Wait(.1);
        Add(s, "a", "y");

        var late = KeyRead.Together(s.World, s.C, "a");
        answers.Release();

        Assert.Equal(["x", "x", "xy"], Await(s, [.. early, .. late]));
    }

    [Fact]
    public void The_time_of_the_proposer_says_what_has_expired()
    {
        var s = new Story();
        s.C.ClockBehind = TimeSpan.FromSeconds(30);
        var brief = StepOf("a", Put("{'x':1}")) with { TimeToLive = new TimeToLive(TimeSpan.FromSeconds(.2)) };
        Assert.NotNull(new UserCall(s.World, BatchOf(brief)).SendTo(s.A).Await().Result);
        s.Wait(.25);

        Assert.Equal(["", ""], Await(s, KeyRead.Together(s.World, s.C, "missing", "a")));
    }

    [Fact]
    public void A_node_without_a_majority_refuses_all_reads()
    {
        var s = new Story();
        Add(s, "a", "x");
        s.CutOff(s.C);

        var reads = KeyRead.Together(s.World, s.C, "a", "a");
        s.Wait(.1);

        Assert.All(reads, read => Assert.IsType<WriteReply.Unavailable>(read.Reply));
    }

    private static bool IsAnswer(object content) => content is CoordinationMessage.Relayed;

    private static HeldMessages HoldAnswers(Story s) => s.World.Net.Hold(message => IsAnswer(message.Content));

    private static void Add(Story s, string key, string member)
    {
        Assert.NotNull(new UserCall(s.World, BatchOf(StepOf(key, Patch($"{{'{member}':1}}")))).SendTo(s.A).Await().Result);
        s.Wait(.05);
    }

    private static List<string> Await(Story s, List<KeyRead> reads)
    {
        s.World.AdvanceUntil(() => reads.TrueForAll(read => read.Reply is not null));
        return reads.ConvertAll(read => read.Members is { } members ? string.Concat(members) : $"{read.Reply}");
    }
}
