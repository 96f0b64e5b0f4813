using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Tests.Nodes;

public sealed class MemberRoutesTests
{
    private const string Own = "http://n2.test:8098/";
    private const string Forwarded = "http://entry.test/store/cluster/nodes/n2";
    private const string Itself = "b2";
    private const string Unknown = "unknown host";
    private const string NoNode = "another server";
    private const string Silent = "silent";

    private static readonly Member N2 = new("n2") { Http = Own, Tag = "b2" };

    [Theory]
    [InlineData(Itself, Own)]
    [InlineData(Unknown, Forwarded)]
    [InlineData(Silent, Forwarded)]
    [InlineData("the tag of another node", Forwarded)]
    [InlineData(NoNode, Forwarded)]
    public async Task The_own_address_of_a_node_is_used_only_if_that_node_answers_there(string answer, string expected) =>
        Assert.Equal(expected, await AddressAsync(N2, answer, Itself));

    [Theory]
    [InlineData(Itself, Forwarded)]
    [InlineData(Silent, Own)]
    public async Task A_slow_node_that_is_cut_off_is_asked_through_the_entry_only_if_that_works(string throughEntry, string expected) =>
        Assert.Equal(expected, await AddressAsync(N2 with { Reachable = false }, Silent, throughEntry));

    [Fact]
    public async Task The_node_that_has_answered_is_named_too_because_the_entry_may_be_a_load_balancer() =>
        Assert.Equal(Forwarded, await AddressAsync(N2 with { Self = true }, Unknown, Itself));

    [Fact]
    public async Task An_older_node_is_asked_at_its_own_address() =>
        Assert.Equal(Own, await AddressAsync(N2 with { Tag = null }, Unknown, Itself));

    [Fact]
    public void An_entry_that_names_a_node_leads_to_the_others_too() =>
        Assert.Equal(Forwarded, MemberRoutes.Through(new Uri("http://entry.test/store/cluster/nodes/n1/"), "n2").AbsoluteUri);

    private static async Task<string?> AddressAsync(Member member, string direct, string throughEntry)
    {
        using var entry = new GossipClusterClient(new GossipClusterClientOptions
        {
            Nodes = [new Uri("http://entry.test/store/")],
            Token = "gct_secret",
            Handler = () => new Network(direct, throughEntry),
        });
        return (await MemberRoutes.AddressOfAsync(entry, member, TestContext.Current.CancellationToken))?.AbsoluteUri;
    }

    private sealed class Network(string direct, string throughEntry) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var isEntry = request.RequestUri!.Host == "entry.test";
            Assert.Equal(isEntry, request.Headers.Authorization is not null);
            return (isEntry ? throughEntry : direct) switch
            {
                Unknown => throw new HttpRequestException(HttpRequestError.NameResolutionError),
                Silent => throw new OperationCanceledException(),
                NoNode => Task.FromResult(new HttpResponseMessage()),
                var tag => Task.FromResult(new HttpResponseMessage { Headers = { { MemberRoutes.TagHeader, tag } } }),
            };
        }
    }
}
