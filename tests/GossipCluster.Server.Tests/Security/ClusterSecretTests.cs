using GossipCluster.Commands.Security;

namespace GossipCluster.Node.Tests.Security;

public sealed class ClusterSecretTests
{
    [Fact]
    public void A_created_secret_is_accepted_and_each_is_different()
    {
        var (one, other) = (ClusterSecret.Create(), ClusterSecret.Create());

        Assert.NotEqual(one, other);
        Assert.NotEqual(ClusterSecret.TryParse(one)!.KeysFor("a")[0], ClusterSecret.TryParse(other)!.KeysFor("a")[0]);
        Assert.Equal(ClusterSecret.TryParse(one)!.KeysFor("a")[0], ClusterSecret.TryParse(one)!.KeysFor("a")[0]);
        Assert.NotEqual(ClusterSecret.TryParse(one)!.KeysFor("a")[0], ClusterSecret.TryParse(one)!.KeysFor("b")[0]);
    }

    [Fact]
    public void While_a_secret_is_replaced_the_first_one_is_used_and_both_are_known()
    {
        var (next, old) = (ClusterSecret.Create(), ClusterSecret.Create());

        var keys = ClusterSecret.TryParse($"{next}, {old}")!.KeysFor("a");

        Assert.Equal([ClusterSecret.TryParse(next)!.KeysFor("a")[0], ClusterSecret.TryParse(old)!.KeysFor("a")[0]], keys);
    }

    [Fact]
    public void A_damaged_secret_is_refused()
    {
        var secret = ClusterSecret.Create();
        foreach (var wrong in (string[])[string.Empty, "correct horse battery staple", "gcs_", secret[..^1], secret + "A", secret[..8] + (secret[8] == 'A' ? 'B' : 'A') + secret[9..], secret + ","])
        {
            Assert.Null(ClusterSecret.TryParse(wrong));
        }
    }
}
