using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>What a refused decision says.</summary>
public sealed class RefusalTests
{
    [Fact]
    public void A_cut_between_regions_is_told_in_the_names_of_regions()
    {
        var s = new Story(change: Story.TwoRegions);
        var far = s.Member(3);
        var home = s.World.Rings[0].Find(s.A.Name)?.Region;
        var own = s.World.Rings[0].Find(far.Name)?.Region;

        s.CutOff(far);

        var sentence = Assert.IsType<WriteReply.Unavailable>(s.Run(far, "LPOP").Reply).Sentence;
        Assert.Contains($"a majority in the home region {home} (2 of ", sentence, StringComparison.Ordinal);
        Assert.EndsWith($"but region {own} cannot reach {home}.", sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Primaries_that_cannot_reach_the_earlier_voters_say_so()
    {
        var s = new Story(change: plan => Story.SixMembers(plan) with { HasLimits = true });
        SimNode[] others = [s.Member(3), s.Member(4), s.Member(5)];
        s.Split(others);
        s.Prefer(others, others);
        s.Wait(3);

        var decision = s.Run(others[0], "INCR");
        var sale = s.World.Write(others[0], Key.Of("limits", "b", "k"), DataType.Limit, new Operation.ChangeLimit(-1, Initial: 10));
        s.World.AdvanceUntil(() => sale.Reply is not null);

        Assert.All([decision.Reply, sale.Reply], reply => Assert.Contains(
            "too few of the earlier primaries", Assert.IsType<WriteReply.Unavailable>(reply).Sentence, StringComparison.Ordinal));
    }

    [Fact]
    public void New_primaries_that_wait_for_their_data_say_so()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "INCR");
        s.World.Net.HoldCopies();

        s.Prefer([s.Member(3), s.Member(4), s.Member(5)], s.World.Nodes);

        var sentence = Assert.IsType<WriteReply.Unavailable>(s.Run(s.Member(3), "INCR").Reply).Sentence;
        Assert.Contains("must first get the data of the others", sentence, StringComparison.Ordinal);
    }
}
