using GossipCluster.Cli.Backup;

namespace GossipCluster.Cli.Tests.Backup;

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
}
