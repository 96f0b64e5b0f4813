using System.Net;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class RestoreNoticesTests
{
    [Fact]
    public async Task An_interrupted_restore_repeats_its_notice_and_keeps_its_own_error()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var node = new AcceptsOnce();
        using var client = new GossipClusterClient(
            new GossipClusterClientOptions { Nodes = [new Uri("http://127.0.0.1:1")], Handler = () => node });
        List<string> said = [];
        var notices = new RestoreNotices(client, RetryTimes.Default, said.Add);
        var interrupted = new CancellationToken(canceled: true);
        await notices.SendAsync("shops", "north", cancel);
        await notices.SendAsync("shops", "north", cancel);

        await Assert.ThrowsAsync<TaskCanceledException>(() => notices.RepeatAfterAsync(() => Task.FromCanceled(interrupted), interrupted));

        Assert.Equal(2, node.Count);
        Assert.EndsWith("POST /types/shops/buckets/north/restores", Assert.Single(said), StringComparison.Ordinal);
    }

    private sealed class AcceptsOnce : HttpMessageHandler
    {
        public int Count { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Count++;
            return Task.FromResult(new HttpResponseMessage(Count == 1 ? HttpStatusCode.NoContent : HttpStatusCode.Forbidden));
        }
    }
}
