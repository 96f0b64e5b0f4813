using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Tests.Backup.Storage;

public sealed class S3AddressTests
{
    [Theory]
    [InlineData("s3://b", "")]
    [InlineData("S3://b/", "")]
    [InlineData("s3://b/shop\r", "shop/")]
    [InlineData("s3://b/eu/my shop/", "eu/my shop/")]
    public void A_prefix_is_a_folder(string text, string prefix) => Assert.Equal(new S3Address("b", prefix), S3Address.TryParse(text));

    [Theory]
    [InlineData("s3://")]
    [InlineData("s3:///shop")]
    [InlineData("s3://b//shop")]
    [InlineData("s3://b/../shop")]
    [InlineData("s3://ann:hunter2@b/shop")]
    [InlineData("s3://b/shop?key=hunter2")]
    public void A_malformed_address_is_refused_and_not_shown(string text) =>
        Assert.DoesNotContain("hunter2", Assert.Throws<CommandException>(() => S3Address.TryParse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(1)]
    [InlineData((10_000L * S3Objects.PartBytesMin) + 1)]
    [InlineData(5L << 40)]
    public void Parts_stay_within_the_limits_of_S3(long fileBytes)
    {
        Assert.InRange(S3Objects.PartBytesOf(fileBytes), 5L << 20, 5L << 30);
        Assert.True(10_000 * S3Objects.PartBytesOf(fileBytes) >= fileBytes);
    }
}
