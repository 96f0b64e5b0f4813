using GossipCluster.Node.Embedding;

namespace GossipCluster.Node.Tests.Embedding;

public sealed class SettingSpellingTests
{
    [Theory]
    [InlineData("Start this node with --region.", "Start this node with GossipCluster:Region.")]
    [InlineData("--remote-bind: in use", "GossipCluster:RemoteBind: in use")]
    [InlineData("Set GOSSIPCLUSTER__HTTP_PLAIN=on.", "Set GossipCluster:HttpPlain=on.")]
    [InlineData("A node's gossip-cluster.http-server.cors-origins isn't set.",
        "A node's GossipCluster:HttpServer:CorsOrigins isn't set.")]
    public void A_setting_gets_its_key_in_the_configuration(string message, string expected) =>
        Assert.Equal(expected, SettingSpelling.Of(message));

    [Theory]
    [InlineData("Remove it: gossip cluster leave --region NAME.")]
    [InlineData("Access to the path '/srv/a --b' is denied.")]
    [InlineData("/var/lib/gossip-cluster.db and /srv/a--b are full.")]
    public void Commands_paths_and_values_stay(string message) => Assert.Equal(message, SettingSpelling.Of(message));
}
