using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace GossipCluster.Cli.Backup.Storage;

/// <summary>The objects below one S3 address. The client repeats failed requests, and this class explains the last failure.</summary>
internal sealed class S3Objects(S3Address address, IAmazonS3 client) : IDisposable
{
    /// <summary>S3 takes up to 10,000 parts, and each but the last needs at least 5 MiB.</summary>
    public const int PartBytesMin = 8 << 20;

    private const int PartsMax = 10_000;
    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(3);

    public S3Address Address => address;

    /// <summary>True after a delete has only hidden an object, because the bucket has versioning.</summary>
    public bool HasVersions { get; private set; }

    /// <inheritdoc cref="S3Settings.ConfigOf"/>
    public static S3Objects Connect(S3Address address, string? endpoint)
    {
        var config = S3Settings.ConfigOf(endpoint);
        return new S3Objects(address, new AmazonS3Client(S3Settings.CredentialsFor(config), config));
    }

    public static long PartBytesOf(long fileBytes) => Math.Max(PartBytesMin, (fileBytes + PartsMax - 1) / PartsMax);

    /// <summary>The objects whose names begin with a text, with the server's time of their last write.</summary>
    public Task<Dictionary<string, DateTime>> ListAsync(string start, CancellationToken cancel) =>
        RunAsync("list", string.Empty, () => ListPagesAsync(start, cancel), cancel);

    /// <summary>Begins a download at an offset. With a version (an ETag), it fails if the object was replaced.</summary>
    public Task<GetObjectResponse> GetAsync(string name, long offset, string? version, CancellationToken cancel)
    {
        var request = new GetObjectRequest { BucketName = address.Bucket, Key = address.Prefix + name, EtagToMatch = version };
        if (offset > 0) request.ByteRange = new ByteRange($"bytes={offset}-");
        return RunAsync("read", name, () => client.GetObjectAsync(request, cancel), cancel);
    }

    public Task PutAsync(string name, byte[] content, CancellationToken cancel)
    {
        var request = new PutObjectRequest
        {
            BucketName = address.Bucket,
            Key = address.Prefix + name,
            InputStream = new MemoryStream(content),

            // Not every server understands a body with a signature for each chunk.
            UseChunkEncoding = false,
        };
        return RunAsync("write", name, () => client.PutObjectAsync(request, cancel), cancel);
    }

    /// <summary>Uploads a file of any size. The object appears only when it is whole.</summary>
    public async Task UploadAsync(string name, FileInfo file, CancellationToken cancel)
    {
        if (file.Length <= PartBytesMin) await PutAsync(name, await File.ReadAllBytesAsync(file.FullName, cancel), cancel);
        else await RunAsync("write", name, () => UploadInPartsAsync(address.Prefix + name, file, cancel), cancel);
    }

    public async Task DeleteAsync(string name, CancellationToken cancel)
    {
        var answer = await RunAsync("delete", name, () => client.DeleteObjectAsync(address.Bucket, address.Prefix + name, cancel), cancel);
        if (string.Equals(answer.DeleteMarker, "true", StringComparison.OrdinalIgnoreCase)) HasVersions = true;
    }

    /// <summary>All versions of the objects whose names begin with a text.</summary>
    public Task<List<S3Version>> ListVersionsAsync(string start, CancellationToken cancel)
    {
        var request = new ListVersionsRequest { BucketName = address.Bucket, Prefix = address.Prefix + start };
        var versions = client.Paginators.ListVersions(request).Responses
            .SelectMany(page => page.Versions ?? [])
            .Select(one => new S3Version(one.Key[address.Prefix.Length..], one.VersionId, one.IsDeleteMarker == true));
        return RunAsync("list the versions of", start, async () => await versions.ToListAsync(cancel), cancel);
    }

    public Task DeleteVersionAsync(S3Version version, CancellationToken cancel)
    {
        var request = new DeleteObjectRequest { BucketName = address.Bucket, Key = address.Prefix + version.Name, VersionId = version.Id };
        return RunAsync("delete a version of", version.Name, () => client.DeleteObjectAsync(request, cancel), cancel);
    }

    public async Task<List<LifecycleRule>> LifecycleRulesAsync(CancellationToken cancel)
    {
        var answer = await RunAsync(
            "read the lifecycle rules of", string.Empty, () => client.GetLifecycleConfigurationAsync(address.Bucket, cancel), cancel);
        return answer.Configuration?.Rules ?? [];
    }

    public void Dispose() => client.Dispose();

    private async Task<Dictionary<string, DateTime>> ListPagesAsync(string start, CancellationToken cancel)
    {
        var found = new Dictionary<string, DateTime>(StringComparer.Ordinal);
        var request = new ListObjectsV2Request { BucketName = address.Bucket, Prefix = address.Prefix + start };
        await foreach (var page in client.Paginators.ListObjectsV2(request).Responses.WithCancellation(cancel))
        {
            foreach (var one in page.S3Objects ?? []) found[one.Key[address.Prefix.Length..]] = one.LastModified.GetValueOrDefault();

            // An older server answers in the first version of this request, and the rest of its list would be missing silently.
            if (page.IsTruncated == true && string.IsNullOrEmpty(page.NextContinuationToken))
                throw new IOException("The server has sent only a part of the list. It must support ListObjectsV2.");
        }

        return found;
    }

    private async Task<CompleteMultipartUploadResponse> UploadInPartsAsync(string key, FileInfo file, CancellationToken cancel)
    {
        var upload = (await client.InitiateMultipartUploadAsync(address.Bucket, key, cancel)).UploadId;
        try
        {
            var whole = new CompleteMultipartUploadRequest { BucketName = address.Bucket, Key = key, UploadId = upload, PartETags = [] };
            var partBytes = PartBytesOf(file.Length);
            for (var offset = 0L; offset < file.Length; offset += partBytes)
            {
                var number = whole.PartETags.Count + 1;
                var part = new UploadPartRequest
                {
                    BucketName = address.Bucket,
                    Key = key,
                    UploadId = upload,
                    PartNumber = number,
                    FilePath = file.FullName,
                    FilePosition = offset,
                    PartSize = Math.Min(partBytes, file.Length - offset),
                    UseChunkEncoding = false,
                };
                var stored = await client.UploadPartAsync(part, cancel);
                whole.PartETags.Add(new PartETag(number, stored.ETag));
            }

            return await client.CompleteMultipartUploadAsync(whole, cancel);
        }
        catch (Exception)
        {
            // S3 charges for the parts until the upload is aborted.
            using var deadline = new CancellationTokenSource(AbortTimeout);
            Task abort = client.AbortMultipartUploadAsync(address.Bucket, key, upload, deadline.Token);
            await abort.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task<T> RunAsync<T>(string verb, string name, Func<Task<T>> request, CancellationToken cancel)
    {
        try
        {
            return await request();
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            throw new FileNotFoundException($"{address.UrlOf(name)} is missing.", missing);
        }
        catch (Exception failed) when (!cancel.IsCancellationRequested)
        {
            var server = client.Config.ServiceURL?.TrimEnd('/') ?? "Amazon S3";
            throw new IOException($"Cannot {verb} {address.UrlOf(name)} at {server}. {CauseOf(failed)}", failed);
        }
    }

    private static string CauseOf(Exception failed) => failed switch
    {
        AmazonServiceException { ErrorCode: "NoSuchBucket" } => "The S3 bucket does not exist. Create it first.",
        AmazonServiceException { ErrorCode: "InvalidAccessKeyId" } => "The server does not know the access key (AWS_ACCESS_KEY_ID).",
        AmazonServiceException { ErrorCode: "SignatureDoesNotMatch" } => "The secret key is wrong (AWS_SECRET_ACCESS_KEY).",
        AmazonServiceException { ErrorCode: "AccessDenied" } => "The credentials do not have the permission for that.",
        AmazonServiceException { ErrorCode: "RequestTimeTooSkewed" } => "The clocks of this machine and of the server differ too much.",
        AmazonServiceException { ErrorCode: "PermanentRedirect" or "AuthorizationHeaderMalformed" } =>
            "Set AWS_REGION to the region of the S3 bucket.",
        AmazonServiceException { StatusCode: >= HttpStatusCode.Ambiguous } refused =>
            $"The server answered {(int)refused.StatusCode} {S3Settings.WithoutSecrets(refused.ErrorCode ?? "without a reason")}.",
        AmazonUnmarshallingException => "The answer is not that of an S3 server. Check the endpoint.",
        OperationCanceledException or TimeoutException => "The server did not answer in time.",
        FormatException => "The credentials contain a character that a request cannot have.",
        _ => S3Settings.WithoutSecrets(failed.GetBaseException().Message),
    };
}
