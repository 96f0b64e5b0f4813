using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Tests.Cluster.Placement;

public sealed class MemoryEstimatorTests
{
    private const int PartitionCount = 16;
    private const long Limit = 10_000;
    private const long Fixed = 500;

    private static readonly Ring Four = Ring.Of(Enumerable.Range(1, 4).Select(number => new RingMember(Node(number))), PartitionCount);

    [Slow]
    [Fact]
    public void The_estimate_equals_what_the_nodes_report_after_the_change()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var before = Ring.Of(Enumerable.Range(1, random.Next(2, 12)).Select(number => MemberOf(number, random)), PartitionCount);
            var changed = before.Members[random.Next(before.Members.Length)].Name;
            var after = random.Next(3) switch
            {
                0 => before.Without(changed),
                1 => before.With(MemberOf(number: 99, random)),
                _ => before.With(MemberOf(number: 1, random)),
            };

            // A few partitions are far larger than the others, as with atomic buckets.
            var sizes = Enumerable.Range(0, PartitionCount).Select(_ => random.Next(4) == 0 ? 2_000L : random.Next(50)).ToArray();
            long SizeOf(int n, int partition) => n * sizes[partition];

            var estimate = new MemoryEstimator(before, ReportsOf(before, SizeOf, 1, 3), _ => true).After(after);

            var expected = ReportsOf(after, SizeOf, 1, 3);
            Assert.Equal(after.Members.Select(member => expected[member.Name].UsedBytes), estimate.Nodes.Select(node => node.AfterBytes));
        }
    }

    [Theory]
    [InlineData(406, true)]
    [InlineData(407, false)]
    public void A_removal_fits_up_to_the_limit(long partitionBytes, bool fits)
    {
        var estimate = new MemoryEstimator(Four, ReportsOf(Four, (_, _) => partitionBytes, 3), _ => true).After(Four.Without(Node(4)));

        Assert.Equal(fits ? 0 : 3, estimate.Filled.Count());
        Assert.Equal(fits, estimate.Shortage is null);
    }

    [Fact]
    public void A_node_that_receives_much_also_needs_buffers()
    {
        const long PartitionBytes = 20 << 20;

        var estimate = new MemoryEstimator(Four, ReportsOf(Four, (_, _) => PartitionBytes, 3), _ => true).After(Four.Without(Node(4)));

        Assert.All(estimate.Nodes, node => Assert.Equal(Fixed + (PartitionCount * PartitionBytes) + (16 << 20), node.AfterBytes));
    }

    [Fact]
    public void A_node_that_fits_takes_writes() => Assert.False(new MemoryUse(MemoryEstimate.FitsPercentMax, 100).IsShort);

    [Fact]
    public void Only_the_node_with_the_small_limit_is_named()
    {
        var reports = ReportsOf(Four, (_, _) => 300, 3);
        reports[Node(2)] = reports[Node(2)] with { LimitBytes = 6_625 };

        var estimate = new MemoryEstimator(Four, reports, _ => true).After(Four.Without(Node(4)));

        Assert.Equal("the data would fill n2 (80 %), and a node should stay within 70 % of its memory", estimate.Shortage);
    }

    [Fact]
    public void A_full_node_that_receives_nothing_is_not_filled_by_the_change()
    {
        var estimate = new MemoryEstimator(Four, ReportsOf(Four, (_, _) => 900, 3), _ => true).After(Four.With(new(Node(5))));

        Assert.Contains(estimate.Nodes, node => node.Name != Node(5) && node.PercentAfter > MemoryEstimate.FitsPercentMax);
        Assert.All(estimate.Filled, node => Assert.Equal(Node(5), node.Name));
    }

    [Fact]
    public void An_older_node_is_assumed_to_be_like_the_member_with_the_nearest_weight()
    {
        var ring = Four.WithWeight(Node(1), 200).WithWeight(Node(4), 210);
        var reports = ReportsOf(ring, (_, _) => 100, 1);
        var unreported = reports[Node(4)];
        reports.Remove(Node(4));
        reports[Node(1)] = reports[Node(1)] with { LimitBytes = 2 * Limit };

        var older = new MemoryEstimator(ring, reports, _ => true).After(ring).Nodes[3];

        Assert.Equal(new NodeMemory(Node(4), 2 * Limit, UsedBytes: null, unreported.UsedBytes, IncomingBytes: 0), older);
        Assert.True(older.AfterBytes > Fixed);
    }

    [Fact]
    public void Keys_that_were_deleted_after_the_last_report_of_a_dead_node_do_not_count()
    {
        var reports = ReportsOf(Four, (_, _) => 100, 3);
        reports[Node(4)] = ReportsOf(Four, (_, _) => 900, 3)[Node(4)];

        var estimate = new MemoryEstimator(Four, reports, node => node != Node(4)).After(Four.Without(Node(4)));

        Assert.All(estimate.Nodes, node => Assert.Equal(Fixed + (PartitionCount * 100), node.AfterBytes));
    }

    [Fact]
    public void A_small_node_that_has_just_joined_is_filled_by_the_present_ring()
    {
        var joined = Four.With(new(Node(5)));
        var reports = ReportsOf(Four, (_, _) => 300, 3);
        var empty = ReportsOf(joined, (_, _) => 0, 3)[Node(5)];
        var receiving = empty.Replicas.Select(replica => replica with { IsComplete = false });
        reports[Node(5)] = empty with { LimitBytes = Limit / 5, Replicas = [.. receiving] };

        var filled = Assert.Single(new MemoryEstimator(joined, reports, _ => true).After(joined).Filled);

        Assert.Equal((Node(5), 300L * empty.Replicas.Length), (filled.Name, filled.IncomingBytes));
    }

    [Fact]
    public void A_cache_fits_because_it_is_evicted()
    {
        var reports = ReportsOf(Four, (_, _) => 500, 3).ToDictionary(
            report => report.Key,
            report => report.Value with { Replicas = [.. report.Value.Replicas.Select(size => size with { EvictableBytes = 400 })] });

        var estimate = new MemoryEstimator(Four, reports, _ => true).After(Four.Without(Node(4)));

        Assert.All(estimate.Nodes, node => Assert.Equal(60, node.PercentAfter));
    }

    [Theory]
    [InlineData(100_000L, null)]
    [InlineData(1_000L, "the data would fill the disk of n1")]
    [InlineData(null, "the data would fill n1")]
    public void Values_on_disk_need_room_there_or_else_memory(long? roomOfFirst, string? shortage)
    {
        var reports = ReportsOf(Four, (_, _) => 10, 3).ToDictionary(report => report.Key, report => report.Value with
        {
            DiskRoomBytes = report.Key == Node(1) ? roomOfFirst : 100_000,
            Replicas = [.. report.Value.Replicas.Select(size => size with { DiskBytes = 5_000 })],
        });

        var estimate = new MemoryEstimator(Four, reports, _ => true).After(Four.Without(Node(4)));

        Assert.Equal(shortage, estimate.Shortage?.Split(" (")[0]);
    }

    [Fact]
    public void Without_reports_there_is_no_estimate() =>
        Assert.Empty(new MemoryEstimator(Four, new Dictionary<NodeName, MemoryReport>(), _ => true).After(Four).Nodes);

    /// <summary>What the members of a ring report once all data is where it belongs.</summary>
    internal static Dictionary<NodeName, MemoryReport> ReportsOf(Ring ring, Func<int, int, long> sizeOf, params int[] nVals) =>
        ring.Members.ToDictionary(member => member.Name, member =>
        {
            ReplicaSize[] replicas =
            [
                .. from n in nVals
                   from partition in Enumerable.Range(0, ring.PartitionCount)
                   where ring.PreferenceList(partition).IsPrimary(member.Name, n)
                   select new ReplicaSize(n, partition, IsComplete: true, sizeOf(n, partition)),
            ];
            return new MemoryReport(Limit, Fixed + replicas.Sum(replica => replica.Bytes), Fixed, [.. replicas]);
        });

    private static NodeName Node(int number) => NodeName.Of($"n{number}");

    private static RingMember MemberOf(int number, Random random) =>
        new(Node(number), random.Next(1, 400), $"z{random.Next(3)}", $"r{random.Next(2)}");
}
