using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Shards.AntiEntropy;

public sealed class SummaryTests
{
    private static readonly ReplicaDigest Digest = new(new ReplicaAddress(3, 17), 0x0807060504030201);

    [Fact]
    public void The_bytes_of_a_summary_and_its_reply_are_fixed()
    {
        Assert.Equal("010105010311" + "0102030405060708" + "0900000000000000", HexOf(new Summary(5, [Digest], Rest: 9)));
        Assert.Equal("0102050001", HexOf(new SummaryReply(5, [], IsRestEqual: true)));
    }

    [Fact]
    public void A_summary_is_read_only_if_it_is_whole()
    {
        var bytes = Convert.FromHexString(HexOf(new Summary(5, [Digest], Rest: 9)));

        Assert.True(SummaryMessage.Form.TryRead(bytes, out var read, out _));
        Assert.Equal([Digest], Assert.IsType<Summary>(read).Listed);
        for (var length = 0; length < bytes.Length; length++)
            Assert.False(SummaryMessage.Form.TryRead(bytes.AsSpan(0, length), out _, out _));
    }

    private static string HexOf(SummaryMessage message)
    {
        var writer = new WireWriter();
        SummaryMessage.Form.Write(writer, message);
        return Convert.ToHexString(writer.Written);
    }
}
