using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Membership;

public sealed class RemovalRisksTests
{
    [Theory]
    [InlineData(3, 3, 3, "^$")]
    [InlineData(5, 4, 3, "^$")]
    [InlineData(3, 2, 3, "^Its copies cannot be replaced[^.]*.$")]
    [InlineData(5, 3, 3, "^A lock can get two owners[^.]*.$")]
    [InlineData(5, 4, 1, @"^With n_val 1, \d+ of 64 partitions have no reachable copy")]
    [InlineData(3, 1, 3, "^The other side of a split.*cannot be replaced.*two owners")]
    public void The_removal_of_the_last_member_names_each_guard_that_it_skips(int members, int reached, int n, string expected)
    {
        var all = Enumerable.Range(1, members).Select(number => new RingMember(NodeName.Of($"n{number}"))).ToList();
        var view = new RemovalView(MetadataTable.Empty, Ring.Of(all), [n], all.Take(reached).Select(member => member.Name).ToHashSet());

        var risks = RemovalRisks.Of(all[0].Name, view, Ring.Of(all.SkipLast(1)));

        Assert.Matches(expected, string.Join(' ', risks));
    }
}
