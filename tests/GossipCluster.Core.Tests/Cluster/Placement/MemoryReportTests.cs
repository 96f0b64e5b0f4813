using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Placement;

public sealed class MemoryReportTests
{
    private const string Golden = "01" + "E807" + "AC02" + "64" + "01" + "03" + "11" + "01" + "C801" + "05";

    [Fact]
    public void The_binary_form_stays_as_it_is()
    {
        var report = new MemoryReport(1000, 300, 100, [new(3, 17, IsComplete: true, 200, 5)]);

        var read = MemoryReport.FromBytes(Convert.FromHexString(Golden))!;

        Assert.Equal(Golden, Convert.ToHexString(report.ToBytes()));
        Assert.Equal(report.Replicas.ToArray(), read.Replicas.ToArray());
        Assert.Equal(report, read with { Replicas = report.Replicas });
    }

    [Fact]
    public void A_node_with_values_on_disk_adds_its_room_and_their_size()
    {
        const string WithDisk = "02" + "E807" + "AC02" + "64" + "07" + "01" + "03" + "11" + "01" + "C801" + "05" + "09";
        var report = new MemoryReport(1000, 300, 100, [new(3, 17, IsComplete: true, 200, 5) { DiskBytes = 9 }]) { DiskRoomBytes = 7 };

        var read = MemoryReport.FromBytes(Convert.FromHexString(WithDisk))!;

        Assert.Equal(WithDisk, Convert.ToHexString(report.ToBytes()));
        Assert.Equal(report.Replicas.ToArray(), read.Replicas.ToArray());
        Assert.Equal(report, read with { Replicas = report.Replicas });
    }

    [Fact]
    public void Other_bytes_are_no_report()
    {
        var bytes = Convert.FromHexString(Golden);

        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(MemoryReport.FromBytes(bytes.AsSpan(0, length))));
        Assert.Null(MemoryReport.FromBytes([.. bytes, 0]));
        Assert.Null(MemoryReport.FromBytes(new MemoryReport(LimitBytes: 0, 0, 0, []).ToBytes()));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(long.MaxValue)]
    public void The_largest_report_fits_into_one_message(long? diskRoom)
    {
        var replicas = Enumerable.Range(0, Partitions.CountMax)
            .Select(partition => new ReplicaSize(Ring.MembersMax, partition, IsComplete: true, (1L << 40) + partition, 1L << 40))
            .Select(replica => replica with { DiskBytes = long.MaxValue / 2 });

        var bytes = new MemoryReport(long.MaxValue, long.MaxValue, long.MaxValue, [.. replicas]) { DiskRoomBytes = diskRoom }.ToBytes();

        Assert.InRange(bytes.Length, 1, DisseminationWire.PayloadBytesMax - 1);
        Assert.Equal(Partitions.CountMax - 1, MemoryReport.FromBytes(bytes)!.Replicas[0].Partition);
    }
}
