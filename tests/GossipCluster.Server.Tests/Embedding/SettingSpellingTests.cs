using GossipCluster.Client;
using GossipCluster.Node.Embedding;
using GossipCluster.Node.Http.Messages;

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

    [Theory]
    [InlineData(429, "Raise GossipCluster:HttpServer:CommandsMax.")]
    [InlineData(400, "Raise gossip-cluster.http-server.commands-max.")]
    public async Task Only_errors_about_the_node_are_spelled_for_the_application(int status, string expected)
    {
        var refusal = new Refusal(status, "title", "Raise gossip-cluster.http-server.commands-max.");
        using var client = InProcessHandler.ClientOf(
            () => new SpellingHandler(new InProcessHandler(refusal.ExecuteAsync)), TimeProvider.System);

        var error = await Assert.ThrowsAsync<GossipClusterException>(
            () => client.Sets.ReadAsync("b", "k", cancel: TestContext.Current.CancellationToken));

        Assert.Equal(("title", expected), (error.Title, error.Sentence));
    }
}
