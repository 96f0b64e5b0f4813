using System.Net;
using System.Security.Cryptography;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Tests.Transfer;

namespace GossipCluster.Cli.Tests.Backup.Storage;

public sealed class S3ObjectsTests(S3Server server) : S3Test(server)
{
    [Fact]
    public async Task A_listing_has_all_pages()
    {
        var pages = 0;
        var objects = Objects((request, forward) =>
        {
            if (request.Method == HttpMethod.Get) pages++;
            return forward();
        });
        await Parallel.ForAsync(0, 1005, Cancel, async (number, stop) => await objects.PutAsync($"2{number % 7}/{number}", [], stop));

        Assert.Equal(1005, (await objects.ListAsync("2", Cancel)).Count);
        Assert.Equal(2, pages);
    }

    [Fact]
    public async Task A_large_file_arrives_whole_although_each_request_fails_once()
    {
        var (file, content) = await LargeFileAsync();
        var requests = new HashSet<string>(StringComparer.Ordinal);
        var objects = Objects(async (request, forward) =>
        {
            if (!requests.Add($"{request.Method} {request.RequestUri}")) return await forward();
            if (requests.Count == 1) return await RefuseAsync(HttpStatusCode.ServiceUnavailable, "SlowDown");
            if (requests.Count == 2) return await RefuseAsync(HttpStatusCode.TooManyRequests, "TooManyRequests");

            // S3 can report the failure of the last step in the body of a success.
            if (request.Method == HttpMethod.Post) return await RefuseAsync(HttpStatusCode.OK, "InternalError");
            using var lost = await forward();
            throw new HttpRequestException("The answer was lost.", new IOException());
        });

        await objects.UploadAsync("large", file, Cancel);

        Assert.Equal(3, requests.Count(request => request.Contains("partNumber", StringComparison.Ordinal)));
        Assert.Equal(SHA256.HashData(content), await SHA256.HashDataAsync(Own(new S3Download(Objects(), "large")), Cancel));
    }

    [Fact]
    public async Task An_upload_that_fails_leaves_no_object_and_no_parts()
    {
        var (file, _) = await LargeFileAsync();
        var objects = Objects((request, forward) => request.RequestUri!.Query.Contains("partNumber=2", StringComparison.Ordinal)
            ? RefuseAsync(HttpStatusCode.Forbidden, "QuotaExceeded")
            : forward());

        var failure = await Assert.ThrowsAsync<IOException>(() => objects.UploadAsync("large", file, Cancel));

        Assert.EndsWith("403 QuotaExceeded.", failure.Message, StringComparison.Ordinal);
        Assert.Empty(await objects.ListAsync(string.Empty, Cancel));
        Assert.Empty((await Own(Server.NewClient()).ListMultipartUploadsAsync(Address.Bucket, Cancel)).MultipartUploads ?? []);
    }

    [Fact]
    public async Task A_download_continues_where_it_broke_off_unless_the_object_was_replaced()
    {
        var content = RandomNumberGenerator.GetBytes(9500);
        await Objects().PutAsync("file", content, Cancel);
        var objects = Objects(async (_, forward) =>
        {
            var answer = await forward();
            var body = await answer.Content.ReadAsByteArrayAsync(Cancel);
            answer.Content = new StreamContent(new BreakingStream(body)) { Headers = { ContentLength = body.Length } };
            return answer;
        });

        Assert.Equal(SHA256.HashData(content), await SHA256.HashDataAsync(Own(new S3Download(objects, "file")), Cancel));

        var begun = Own(new S3Download(objects, "file"));
        await begun.ReadExactlyAsync(new byte[10], Cancel);
        await Objects().PutAsync("file", new byte[content.Length], Cancel);
        await Assert.ThrowsAsync<IOException>(() => begun.CopyToAsync(Stream.Null, Cancel));
    }

    [Theory]
    [InlineData("backups", S3Server.AccessKey, S3Server.SecretKey + "x", "The secret key is wrong")]
    [InlineData("backups", S3Server.SecretKey, S3Server.AccessKey, "does not know the access key")]
    [InlineData("typo", S3Server.AccessKey, S3Server.SecretKey, "bucket does not exist")]
    public async Task An_error_names_its_cause_and_no_secret(string bucket, string accessKey, string secretKey, string cause)
    {
        using var objects = new S3Objects(Address with { Bucket = bucket }, Server.NewClient(null, accessKey, secretKey));

        var failure = await Assert.ThrowsAsync<IOException>(() => S3Lock.TakeAsync(objects, Cancel));

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(S3Server.SecretKey, failure.ToString(), StringComparison.Ordinal);
    }

    private async Task<(FileInfo File, byte[] Content)> LargeFileAsync()
    {
        var path = Own(new Scratch()).PathOf("large");
        var content = RandomNumberGenerator.GetBytes((2 * S3Objects.PartBytesMin) + 1);
        await File.WriteAllBytesAsync(path, content, Cancel);
        return (new FileInfo(path), content);
    }

    /// <summary>A connection that breaks after 1,000 bytes.</summary>
    private sealed class BreakingStream(byte[] body) : MemoryStream(body, 0, Math.Min(body.Length, 1000))
    {
        private readonly bool _breaks = body.Length > 1000;

        public override int Read(byte[] buffer, int offset, int count) =>
            _breaks && Position == Length ? throw new IOException("The connection broke.") : base.Read(buffer, offset, count);
    }
}
