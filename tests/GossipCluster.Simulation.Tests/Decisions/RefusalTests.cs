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
}
