using System.Diagnostics;
using System.Text.Json;
using Amazon.Runtime;
using Amazon.S3;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup.Storage;

/// <summary>SeaweedFS on loopback, which checks signatures. It starts when the first test asks for it.</summary>
public sealed class S3Server : IDisposable
{
    public const string AccessKey = "tests";
    public const string SecretKey = "a-secret-that-no-message-shows";

    private const string Bucket = "backups";
    private const string NoMetadata = "AWS_EC2_METADATA_DISABLED";

    private readonly Scratch _scratch = new();
    private readonly List<PortLease> _ports = [];
    private Process? _process;
    private Task? _starting;

    /// <summary>Answers a request in place of the server, or forwards it.</summary>
    internal delegate Task<HttpResponseMessage> Intercept(HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward);

    /// <summary>With these variables, <c>gossip</c> asks neither Amazon nor the metadata service of a cloud.</summary>
    internal (string, string)[] Variables =>
    [
        ("AWS_ENDPOINT_URL_S3", Endpoint), (NoMetadata, "true"),
        ("AWS_ACCESS_KEY_ID", AccessKey), ("AWS_SECRET_ACCESS_KEY", SecretKey + "\r\n"), ("AWS_SESSION_TOKEN", string.Empty),
    ];

    private string Endpoint => $"http://127.0.0.1:{_ports[0].Port}";

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        foreach (var port in _ports) port.Dispose();
        _scratch.Dispose();
    }

    /// <summary>An unused prefix. Skips the test if there is no server.</summary>
    internal async Task<S3Address> NewAddressAsync()
    {
        LongTests.Require(inEveryFifth: true);
        _starting ??= StartAsync(Platform.Require("weed"));
        await _starting;
        return new S3Address(Bucket, $"{Guid.NewGuid():N}/sh\u00f6p +1/");
    }

    internal AmazonS3Client NewClient(Intercept? intercept = null, string accessKey = AccessKey, string secretKey = SecretKey)
    {
        var config = S3Settings.ConfigOf(Endpoint);
        config.HttpClientFactory = new Clients(intercept ?? ((_, forward) => forward()));
        return new AmazonS3Client(new BasicAWSCredentials(accessKey, secretKey), config);
    }

    private async Task StartAsync(string program)
    {
        Environment.SetEnvironmentVariable(NoMetadata, "true");
        string[] actions = ["Admin"];
        var user = new { name = "tests", credentials = new[] { new { accessKey = AccessKey, secretKey = SecretKey } }, actions };
        var users = _scratch.Save("users.json", JsonSerializer.Serialize(new { identities = new[] { user } }));
        List<string> arguments =
        [
            "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
            "-master.volumeSizeLimitMB=100", "-volume.max=30", "-volume.minFreeSpace=0", "-filer.localSocket=filer.sock",
            "-s3", $"-s3.config={users}", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock",
        ];
        foreach (var part in (string[])["s3", "master", "volume", "filer"])
        {
            _ports.AddRange(PortLease.Take(), PortLease.Take());
            arguments.AddRange($"-{part}.port={_ports[^2].Port}", $"-{part}.port.grpc={_ports[^1].Port}");
        }

        _process = Platform.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _scratch.PathOf(string.Empty),
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        });
        _process.BeginOutputReadLine();
        var log = _process.StandardError.ReadToEndAsync();
        await Eventually.TrueAsync(async cancel => _process.HasExited ? await log : await TryWriteAsync(cancel), TimeSpan.FromMinutes(3));
    }

    private async Task<string?> TryWriteAsync(CancellationToken cancel)
    {
        using var client = NewClient();
        try
        {
            if ((await client.ListBucketsAsync(cancel)).Buckets is null or []) await client.PutBucketAsync(Bucket, cancel);
            await client.PutObjectAsync(new() { BucketName = Bucket, Key = "ready", ContentBody = new string('x', 10_000) }, cancel);
            return null;
        }
        catch (Exception starting) when (starting is AmazonServiceException or AmazonClientException or HttpRequestException or IOException)
        {
            return starting.Message;
        }
    }

    private sealed class Clients(Intercept intercept) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new Handler(intercept));
    }

    private sealed class Handler(Intercept intercept) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            intercept(request, () => base.SendAsync(request, cancellationToken));
    }
}
