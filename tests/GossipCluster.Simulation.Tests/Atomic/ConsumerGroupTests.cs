using System.Text;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Redis.Streams;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Consumer groups (see <c>GroupRows</c>). A, B and C vote, and A proposes.</summary>
public sealed class ConsumerGroupTests
{
    private const string Read = "XREADGROUP GROUP g ann COUNT 1 STREAMS s >";

    [Fact]
    public void A_group_gives_each_entry_to_one_consumer_through_all_faults() => Seeds.Run(
        countDefault: 30,
        [GroupClients.HaveOneOwner, GroupClients.StayAcknowledged, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, GroupClients.Of, trace: trace));

    [Theory]
    [InlineData(DecidingMutant.NoReceipts, DecidingRun.Noticed, 0)]
    [InlineData(DecidingMutant.NoCatchUp, GroupClients.Twice, 280)]
    public void Consumers_notice_a_broken_rule(DecidingMutant mutant, string sign, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new DecidingRun(seed, GroupClients.Of, mutant), sign));

    [Theory]
    [InlineData(DecidingMutant.None, "s 1-0 f v")]
    [InlineData(DecidingMutant.NoReceipts, "s 2-0 f v")]
    public void A_consumer_gets_its_entry_although_the_proposer_dies_before_it_answers(DecidingMutant mutant, string entry)
    {
        var s = StoryOf(mutant);
        s.World.Net.Hold(message => message.Content is CoordinationMessage.TypedReplies && message.From == s.A.Name);

        var read = new BucketCall(s.World, Read) { Name = "read" }.SendTo(s.C);
        s.Wait(.1);
        s.A.Crash("is killed");
        s.Wait(.1);

        Assert.Equal([entry], read.Await().Seen);
    }

    [Fact]
    public void A_proposer_whose_clock_is_behind_reports_no_negative_idle_time()
    {
        var s = StoryOf();
        Run(s, Read);
        s.B.ClockBehind = TimeSpan.FromMinutes(1);
        s.A.Crash("is killed");
        s.Wait(.1);

        Assert.Equal(["1-0 ann 0 1", "", "1-0"], Run(s, "XPENDING s g - + 9; XCLAIM s g bob 1 1; XCLAIM s g bob 0 1 JUSTID"));
    }

    [Fact]
    public void Polls_that_find_nothing_write_nothing()
    {
        var s = StoryOf();
        Run(s, "XREADGROUP GROUP g ann NOACK STREAMS s >");
        var before = s.A.ClockOf(0);

        Assert.Equal(["", "s", "0-0", "0"], Run(s, $"{Read}; XREADGROUP GROUP g ann STREAMS s 0; XAUTOCLAIM s g ann 0 0; XACK s g 1"));
        Assert.Equal(before, s.A.ClockOf(0));
    }

    [Fact]
    public void Consumers_start_read_claim_and_acknowledge_on_full_nodes()
    {
        var s = StoryOf();
        FillMemory(s);

        Assert.StartsWith("BUSYGROUP", Run(s, "XGROUP CREATE s g 0 MKSTREAM")[0], StringComparison.Ordinal);
        Assert.StartsWith("OOM", Run(s, "XGROUP CREATE other g 0 MKSTREAM")[0], StringComparison.Ordinal);
        Assert.Equal(["0", "s 1-0 f v"], Run(s, $"EXISTS other; {Read}"));
        Assert.Equal(["1-0", "1", "1", "1"], Run(s, "XCLAIM s g bob 0 1 JUSTID; XACK s g 1; XDEL s 1; XGROUP DESTROY s g"));
    }

    [Fact]
    public void Consumers_empty_a_stream_that_has_its_greatest_size()
    {
        var s = StoryOf(keyBytesMax: 1000);
        Run(s, $"XADD s 3 f {new string('x', 2000)}");

        Assert.Empty(Run(s, "XADD s 4 f v"));
        Assert.Equal(["s 1-0 f v", "1", "1", "1"], Run(s, $"{Read}; XACK s g 1; XDEL s 1; XTRIM s MAXLEN 1"));
    }

    [Fact]
    public void A_group_with_two_positions_delivers_nothing_and_can_be_destroyed()
    {
        var s = StoryOf();
        var imported = new ConsumerGroup("g"u8.ToArray(), new GroupPosition(new StreamId(1, 0), EntriesRead: 1), Consumers: []);
        Run(s, $"X.SETROWS s {Encoding.ASCII.GetString(imported.ToRows().Single())}");

        Assert.StartsWith("ERR The consumer group is not valid", Run(s, Read)[0], StringComparison.Ordinal);
        Assert.Equal(["1", ""], Run(s, "XGROUP DESTROY s g; XINFO GROUPS s"));
    }

    [Slow]
    [Fact]
    public void On_full_nodes_a_long_pending_list_grows_only_after_acknowledgements_and_stops_no_other_group()
    {
        var s = StoryOf();
        var name = new string('n', 1024);
        var read = $"XREADGROUP GROUP {name} {name} COUNT 1000 STREAMS s >";
        Run(s, $"XGROUP CREATE s {name} 0; {string.Join("; ", Enumerable.Range(3, 4500).Select(id => $"XADD s {id} f v"))}");
        FillMemory(s);

        var replies = Enumerable.Range(0, 7).Select(_ => Run(s, read)[0]).ToList();

        Assert.StartsWith("OOM Memory is full, and the consumer groups", replies[^1], StringComparison.Ordinal);
        Assert.Equal(["s 1-0 f v", "1"], Run(s, $"{Read}; XACK s g 1"));
        Assert.StartsWith("OOM Too little", Run(s, $"XGROUP DESTROY s {name}")[0], StringComparison.Ordinal);
        Assert.StartsWith("OOM Too little", Run(s, $"XGROUP DELCONSUMER s {name} {name}")[0], StringComparison.Ordinal);
        Assert.Equal(["1-0", "2"], Run(s, $"XCLAIM s {name} {name[1..]} 0 1 JUSTID; XACK s {name} 1 2"));
        Assert.Matches(@"^s( \d+-0 f v){1,2}$", Run(s, read)[0]);
    }

    private static Story StoryOf(DecidingMutant mutant = DecidingMutant.None, int keyBytesMax = 1 << 30)
    {
        var s = new Story(mutant, plan => plan with
        {
            HasAtomicBucket = true,
            Replica = plan.Replica with { Limits = plan.Replica.Limits with { HugeKeyBytesMax = keyBytesMax } },
        });
        Run(s, "XADD s 1 f v; XADD s 2 f v; XGROUP CREATE s g 0");
        return s;
    }

    private static void FillMemory(Story s)
    {
        foreach (var node in new[] { s.A, s.B, s.C }) node.Do(shard => shard.SeeMemory(new MemoryUse(92_000, 100_000)));
        s.Wait(.1);
    }

    private static string[] Run(Story s, string commands) =>
        new BucketCall(s.World, commands) { Name = "change", MayFail = true }.SendTo(s.B).Await().Seen;
}
