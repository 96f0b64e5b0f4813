using System.IO.Compression;
using System.Net;
using System.Text;

namespace GossipCluster.Client.Tests;

/// <summary>Answers that a proxy has changed, or has made itself.</summary>
public sealed class ProxyTests
{
    private const string Page = "<html><body><h1>nginx</h1></body></html>";

    private static readonly DataKey Key = new("registers", "b", "k");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task A_compressed_problem_keeps_its_cause(string encoding)
    {
        const string problem = """{"title":"condition-failed","detail":"The key exists."}""";
        using var client = Behind(HttpStatusCode.PreconditionFailed, "application/problem+json", Compress(problem, encoding), encoding);

        var error = await Assert.ThrowsAsync<GossipClusterException>(
            () => client.Registers.AssignAsync("b", "k", "a", new WriteOptions { IfAbsent = true }, Cancel));

        Assert.Equal((true, "The key exists."), (error.IsConditionFailed, error.Sentence));
    }

    [Fact]
    public async Task A_compressed_value_is_read()
    {
        using var client = Behind(HttpStatusCode.OK, "application/json", Compress("""{"value":"a"}""", "gzip"), "gzip");

        Assert.Equal("a", (await client.ReadJsonAsync(Key, cancel: Cancel)).Value.GetString());
    }

    [Fact]
    public async Task A_damaged_compressed_answer_is_no_answer()
    {
        using var client = Behind(HttpStatusCode.OK, "application/json", Encoding.UTF8.GetBytes(Page), "gzip");

        var error = await Assert.ThrowsAsync<GossipClusterException>(() => client.ReadJsonAsync(Key, cancel: Cancel));

        Assert.Equal(Failure.NoAnswer, error.Failure);
    }

    [Theory]
    [InlineData(HttpStatusCode.BadGateway, Page, "text/html", "502 Bad Gateway with a web page. It comes from a proxy")]
    [InlineData(HttpStatusCode.Forbidden, "", "text/plain", "403 Forbidden without a reason")]
    [InlineData(HttpStatusCode.OK, Page, "text/html", "Is it a GossipCluster node?")]
    public async Task An_answer_of_the_proxy_is_not_taken_for_that_of_a_node(HttpStatusCode status, string body, string type, string cause)
    {
        using var client = Behind(status, type, Encoding.UTF8.GetBytes(body));

        var error = await Assert.ThrowsAsync<GossipClusterException>(() => client.Counters.IncrementAsync("b", "k", cancel: Cancel));

        Assert.Contains(cause, error.Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Page, "text/html")]
    [InlineData("""{"message":"no route"}""", "application/json")]
    [InlineData("""{"title":"unknown-bucket-type"}""", "application/problem+json")]
    public async Task Not_every_404_means_that_the_key_is_missing(string body, string type)
    {
        using var client = Behind(HttpStatusCode.NotFound, type, Encoding.UTF8.GetBytes(body));

        await Assert.ThrowsAsync<GossipClusterException>(() => client.ReadJsonAsync(Key, cancel: Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => client.DeleteAsync(Key, cancel: Cancel));
    }

    private static GossipClusterClient Behind(HttpStatusCode status, string type, byte[] body, string? encoding = null) =>
        new(new GossipClusterClientOptions
        {
            Nodes = [new Uri("http://127.0.0.1:1")],
            Handler = () => new Proxy(status, type, body, encoding),
        });

    private static byte[] Compress(string text, string encoding)
    {
        using var bytes = new MemoryStream();
        using (Stream stream = encoding switch
        {
            "gzip" => new GZipStream(bytes, CompressionLevel.Fastest),
            "deflate" => new ZLibStream(bytes, CompressionLevel.Fastest),
            _ => new BrotliStream(bytes, CompressionLevel.Fastest),
        })
        {
            stream.Write(Encoding.UTF8.GetBytes(text));
        }

        return bytes.ToArray();
    }

    private sealed class Proxy(HttpStatusCode status, string type, byte[] body, string? encoding) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var content = new ByteArrayContent(body) { Headers = { ContentType = new(type) } };
            if (encoding is not null) content.Headers.ContentEncoding.Add(encoding);
            return Task.FromResult(new HttpResponseMessage(status) { Content = content, RequestMessage = request });
        }
    }
}
