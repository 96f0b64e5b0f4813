using GossipCluster.Commands.Doctor;

namespace GossipCluster.Commands.Tests.Doctor;

public sealed class PartitionCheckTests
{
    [Fact]
    public void A_ring_that_has_outgrown_its_partitions_is_told_the_imbalance_and_a_better_number()
    {
        var finding = Assert.Single(PartitionCheck.Instance.Find(RingOf(members: 22, partitions: 64)));

        Assert.Equal("The cluster has 64 partitions for 22 members in region r0: n0 holds 64 of them, and n21 holds 0.", finding.What);
        Assert.Contains("--partitions 132 or more", finding.Remedy[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(21, 64, 1)]
    [InlineData(9, 8, 1)]
    [InlineData(40, 64, 2)]
    [InlineData(40, 0, 1)]
    public void Enough_partitions_a_small_ring_and_an_unknown_ring_are_no_finding(int members, int partitions, int regions) =>
        Assert.Empty(PartitionCheck.Instance.Find(RingOf(members, partitions, regions)));

    private static ClusterSnapshot RingOf(int members, int partitions, int regions = 1)
    {
        var nodes = Enumerable.Range(0, members).Select(index => new NodeSnapshot($"n{index}") { Region = $"r{index % regions}" });
        var primaries = Enumerable.Range(0, partitions).Select(partition => (string[])["n0", $"n{1 + (partition % 20)}"]);
        return new ClusterSnapshot([.. nodes], []) { Primaries = [.. primaries] };
    }
}
