using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>Versions of HTTP, and encodings of bodies.</summary>
public sealed class ProtocolTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    private static readonly byte[] Operation = """{"add":"a"}"""u8.ToArray();

    [Fact]
    public async Task One_port_serves_HTTP_1_1_and_HTTP_2_without_TLS()
    {
        using var client = new HttpClient { BaseAddress = node.Address };
        var path = $"/types/sets/buckets/b/datatypes/{node.NewKey()}%2F..%2F%C3%BC";
        foreach (var version in new[] { HttpVersion.Version20, HttpVersion.Version11, HttpVersion.Version20 })
        {
            using var write = new HttpRequestMessage(HttpMethod.Post, path) { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact, Content = new ByteArrayContent(Operation) };
            write.Content.Headers.ContentType = new("application/json");
            using var written = await client.SendAsync(write, TestContext.Current.CancellationToken);
            Assert.Equal((HttpStatusCode.NoContent, version), (written.StatusCode, written.Version));
        }

        Assert.Contains("\"value\":[\"a\"]", (await node.GetAsync(path)).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_HTTP_2_preface_can_arrive_in_pieces_and_a_request_that_begins_like_it_is_HTTP_1_1()
    {
        using var socket = await node.ConnectAsync();
        foreach (var piece in new[] { "PR", "I * HTTP/2.0\r\n\r", "\nSM\r\n\r\n", "\0\0\0\u0004\0\0\0\0\0" })
        {
            await socket.SendAsync(Encoding.Latin1.GetBytes(piece), TestContext.Current.CancellationToken);
            await Task.Yield();
        }

        // The node answers with a SETTINGS frame. The fourth byte is the type.
        var frame = new byte[9];
        await new NetworkStream(socket).ReadExactlyAsync(frame, TestContext.Current.CancellationToken);
        Assert.Equal(4, frame[3]);

        Assert.StartsWith("HTTP/1.1 405 ", await node.RawAsync("PRINT /ping HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gzip", 204)]
    [InlineData("br", 204)]
    [InlineData("deflate", 204)]
    [InlineData("identity", 204)]
    [InlineData("zstd", 415)]
    [InlineData("gzip, br", 415)]
    public async Task Bodies_can_be_compressed(string encoding, int status)
    {
        var path = node.PathOf("sets");

        var reply = await SendAsync(path, Compress(encoding, Operation), encoding);

        Assert.Equal(status, reply.Status);
        if (status == 204) Assert.Contains("[\"a\"]", (await node.GetAsync(path)).Body, StringComparison.Ordinal);
        else Assert.Contains("gzip, deflate or br", reply.Body, StringComparison.Ordinal);
    }

    [Slow]
    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    [InlineData("deflate")]
    public async Task A_body_that_cannot_be_decompressed_is_400_and_one_that_exceeds_the_limit_is_413(string encoding)
    {
        Assert.Equal(400, (await SendAsync(node.PathOf("sets"), Operation, encoding)).Status);
        var whole = Compress(encoding, Encoding.ASCII.GetBytes($$"""{"add_all":["{{string.Join("\",\"", Enumerable.Range(0, 1000))}}"]}"""));
        Assert.Equal(400, (await SendAsync(node.PathOf("sets"), whole[..(whole.Length / 2)], encoding)).Status);

        // 64 MiB of spaces, compressed to a few KB.
        var bomb = Compress(encoding, Encoding.ASCII.GetBytes(new string(' ', 64 << 20)));
        Assert.InRange(bomb.Length, 1, 100_000);
        foreach (var path in new[] { node.PathOf("sets"), "/batch", $"/types/sets/buckets/{node.NewKey()}/props" })
            Assert.Equal(413, (await SendAsync(path, bomb, encoding, path.EndsWith("props", StringComparison.Ordinal) ? "PUT" : "POST")).Status);
        Assert.Equal(0, node.BodiesBytes);
    }

    private static byte[] Compress(string encoding, byte[] body)
    {
        using var compressed = new MemoryStream();
        using (Stream stream = encoding switch
        {
            "gzip" => new GZipStream(compressed, CompressionLevel.Optimal),
            "br" => new BrotliStream(compressed, CompressionLevel.Fastest),
            "deflate" => new ZLibStream(compressed, CompressionLevel.Optimal),
            _ => compressed,
        }) stream.Write(body);
        return compressed.ToArray();
    }

    private async Task<Reply> SendAsync(string path, byte[] body, string encoding, string method = "POST")
    {
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(node.Address, path)) { Content = new ByteArrayContent(body) };
        request.Content.Headers.ContentType = new("application/json");
        foreach (var one in encoding.Split(", ")) request.Content.Headers.ContentEncoding.Add(one);
        var response = await client.SendAsync(request, TestContext.Current.CancellationToken);
        return new Reply((int)response.StatusCode, await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), response);
    }
}
