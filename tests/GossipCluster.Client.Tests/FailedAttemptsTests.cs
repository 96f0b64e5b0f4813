using System.Net;
using System.Text;

namespace GossipCluster.Client.Tests;

public sealed class FailedAttemptsTests
{
    [Theory]
    [InlineData("minority refused refused", "503: No majority.", false)]
    [InlineData("refused minority refused", "503: No majority.", false)]
    [InlineData("refused refused minority", "503: No majority.", false)]
    [InlineData("minority starting refused", "No majority.", false)]
    [InlineData("minority lost refused", "No majority. But one attempt may have been applied", true)]
    [InlineData("lost refused minority", "No majority. But one attempt may have been applied", true)]
    [InlineData("minority refused gateway", "No majority. But one attempt may have been applied", true)]
    [InlineData("lost refused refused", "did not answer", true)]
    [InlineData("tls refused refused", "accepts no TLS connection", false)]
    public async Task The_most_useful_error_wins(string attempts, string expected, bool mayHaveBeenApplied)
    {
        using var client = new GossipClusterClient(new GossipClusterClientOptions
        {
            Nodes = [new("http://a.invalid"), new("http://b.invalid"), new("http://c.invalid")],
            Handler = () => new Failing(new Queue<string>(attempts.Split(' '))),
        });

        var error = await Assert.ThrowsAsync<GossipClusterException>(
            () => client.Counters.IncrementAsync("b", "k", cancel: TestContext.Current.CancellationToken));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Equal(mayHaveBeenApplied, error.MayHaveBeenApplied);
    }

    private sealed class Failing(Queue<string> attempts) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Content is null) return new HttpResponseMessage(HttpStatusCode.OK);
            var attempt = attempts.Dequeue();
            if (attempt == "refused") throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
            if (attempt == "tls") throw new HttpRequestException(HttpRequestError.SecureConnectionError, "Bad frame");

            await request.Content.CopyToAsync(Stream.Null, cancellationToken);
            if (attempt == "lost") throw new HttpRequestException(HttpRequestError.ResponseEnded, "Reset");
            if (attempt == "gateway") return new HttpResponseMessage(HttpStatusCode.BadGateway) { RequestMessage = request };

            var problem = $$"""{"title":"unavailable","detail":"{{(attempt == "starting" ? "Starting." : "No majority.")}}"}""";
            var content = new StringContent(problem, Encoding.UTF8, Problem.MediaType);
            return new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { Content = content, RequestMessage = request };
        }
    }
}
