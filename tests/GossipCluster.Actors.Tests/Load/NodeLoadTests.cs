using GossipCluster.Actors.Load;

namespace GossipCluster.Actors.Tests.Load;

public sealed class NodeLoadTests
{
    [Fact]
    public void A_load_report_survives_a_round_trip_and_other_bytes_are_refused()
    {
        var load = new NodeLoad(1.25, 1_000_000, 3, 0);
        Assert.Equal(load, NodeLoad.Read(load.ToBytes()));
        Assert.Equal("01E209C0843D0300", Convert.ToHexString(load.ToBytes()));
        foreach (var bytes in new byte[][] { [], [1], [2, 0, 0, 0, 0], [.. load.ToBytes(), 0] }) Assert.Null(NodeLoad.Read(bytes));
    }
}
