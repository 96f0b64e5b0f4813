using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A request that returns what it removes either delivers that, or leaves it where it was.</summary>
public sealed class TakenDataTests
{
    private static readonly WriteQuorum Majority = new(3, 2, 2, 0, 0);
    private static readonly WriteQuorum Everywhere = Majority with { InAllRegions = true };

    public static TheoryData<string, string, string> Takers => new()
    {
        { "RPUSH job", "LPOP", "LRANGE 0 -1" },
        { "RPUSH job", "RPOP 2", "LRANGE 0 -1" },
        { "SADD job", "SPOP", "SMEMBERS" },
        { "ZADD 1 job", "ZPOPMIN", "ZRANGE 0 -1" },
        { "SET job", "GETDEL", "GET" },
        { "SET job", "GETSET other", "GET" },
        { "SET job", "SET other GET", "GET" },
        { "SET job", "GET; DEL", "GET" },
        { "HSET field job", "HGET field; HSET field 0", "HGET field" },
        { "RPUSH job", "LRANGE 0 0; LTRIM 1 -1", "LRANGE 0 -1" },
    };

    [Theory]
    [MemberData(nameof(Takers))]
    public void With_all_regions_it_stays_when_a_cut_begins(string fill, string take, string read)
    {
        var s = new Story(change: Story.TwoRegions);
        s.Run(s.A, fill);
        s.World.AdvanceUntil(() => s.B.ReplicaOf(0).KeyCount > 0);
        var cut = s.World.Net.Hold(message => s.World.RegionOf(message.From) != s.World.RegionOf(message.To));

        var taken = s.Run(s.B, take, take.Contains(';', StringComparison.Ordinal) ? Deciding.Never : Deciding.IfPossible, Everywhere);
        cut.Release();

        Assert.Equal("job", s.Run(s.B, read).Text);
        Assert.Contains("regions=all", Assert.IsType<WriteReply.Refused>(taken.Reply).Error.Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(0, 3)]
    public void With_more_than_a_majority_it_stays_when_a_node_falls_silent(int pw, int nodeConfirms)
    {
        var s = new Story();
        s.Run(s.A, "RPUSH job");
        s.World.Net.Hold(message => message.To == s.C.Name);

        var pop = s.Run(s.A, "LPOP", Deciding.IfPossible, Majority with { Pw = pw, NodeConfirms = nodeConfirms });

        Assert.Equal((true, "job"), (pop.IsRefused, s.Run(s.A, "LPOP").Text));
    }

    [Theory]
    [InlineData("SET other NX", "")]
    [InlineData("GET; EXPIRE 100", "job")]
    [InlineData("SET other; GET", "")]
    public void Other_requests_can_wait_for_all_regions(string commands, string reply)
    {
        var s = new Story(change: Story.TwoRegions);
        s.Run(s.A, "SET job");

        var call = s.Run(s.B, commands, quorum: Everywhere);

        Assert.Equal((true, reply), (call.IsAnswered, call.Text));
    }

    [Fact]
    public void A_pop_can_ask_for_a_majority_and_for_all_regions_if_there_is_only_one()
    {
        var s = new Story();
        s.Run(s.A, "RPUSH job");

        Assert.Equal("job", s.Run(s.B, "LPOP", Deciding.IfPossible, Everywhere with { Pw = 2 }).Text);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_decided_pop_delivers_its_element_although_w_is_not_met(int place)
    {
        var s = new Story();
        s.Run(s.A, "RPUSH job");
        s.World.Net.Hold(message => message.To == s.C.Name);

        var pop = s.Run(s.Member(place), "LPOP", Deciding.IfPossible, Majority with { W = 3 });

        Assert.Equal("job", pop.Text);
        Assert.True(Assert.IsType<WriteReply.Written>(pop.Reply).IsShort);
    }

    [Fact]
    public void A_plain_pop_delivers_its_element_although_no_copy_is_confirmed()
    {
        var s = new Story();
        s.Run(s.A, "RPUSH job");
        s.World.Net.Hold(message => message.Content is PeerMessage);

        Assert.Equal("job", s.Run(s.A, "LPOP", Deciding.Never, Majority).Text);
        Assert.IsType<WriteReply.Unsatisfied>(s.Run(s.A, "RPUSH later; LRANGE 0 -1", Deciding.Never, Majority).Reply);
    }

    [Fact]
    public void With_pw_a_pop_does_not_run_as_a_plain_command()
    {
        var s = new Story(change: Story.TwoRegions);
        s.Run(s.A, "RPUSH job");
        s.Wait(1);
        s.World.CutRegion(1);
        s.Wait(.1);
        var copies = s.World.Net.Hold(message => message.Content is PeerMessage);

        var pop = s.Run(s.Member(3), "LPOP", Deciding.IfPossible, Majority with { Pw = 2 });
        copies.Release();

        Assert.Equal((true, "job"), (pop.IsRefused, s.Run(s.Member(3), "LRANGE 0 -1", Deciding.Never).Text));
    }
}
