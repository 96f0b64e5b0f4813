using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Tests.Writing;

public sealed class KeyProgressTests
{
    [Theory]
    [InlineData(0, "0 keys are", "0 of 5 keys are")]
    [InlineData(1, "1 key is", "1 of 5 keys is")]
    [InlineData(2, "2 keys are", "2 of 5 keys are")]
    public void One_key_is_singular(long count, string alone, string ofFive)
    {
        Assert.Equal(alone, KeyProgress.KeysAre(count));
        Assert.Equal(ofFive, KeyProgress.KeysAre(count, total: 5));
    }

    [Theory]
    [InlineData(1000L, "300 of 900 keys restored, 1 of 4 partitions complete")]
    [InlineData(null, "300 keys restored, 1 of 4 partitions complete")]
    public void Progress_is_reported_every_five_seconds(long? total, string expected)
    {
        var clock = new Clock();
        List<string> lines = [];
        var progress = new KeyProgress("restored", lines.Add, clock) { Total = total, PartitionCount = 4 };

        progress.Add(200);
        progress.LeaveOut(100);
        progress.EndPartition();
        clock.Seconds = 5;
        progress.Add(100);
        progress.Add(100);

        Assert.Equal(expected, Assert.Single(lines));
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }
}
