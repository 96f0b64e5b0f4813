using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Till;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>The application between tills and a cluster. It serves HTTPS, and the tills reach it through a proxy.</summary>
internal sealed class Headquarters : IAsyncDisposable
{
    public const string BucketType = "shops";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly object HasChanges = new();

    private readonly PortRange _ports = PortRange.Take();
    private readonly X509Certificate2 _certificate = NewCertificate();
    private readonly IGossipCluster _store;
    private readonly WebApplication _app;
    private volatile TaskCompletionSource _upload = new();
    private volatile bool _losesReplies;
    private int _lostReplyCount;

    private Headquarters(IGossipCluster store)
    {
        _store = store;
        Proxy = ByteRelay.ProxyTo("127.0.0.1", _ports.First);

        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _ports.First, port => port.UseHttps(_certificate)));
        _app = builder.Build();
        _app.Use(LoseReplyAsync);

        var options = new OfflineEndpointOptions { Store = store, UserName = http => http.Request.Headers[Uplink.ShopHeader] };
        _app.MapGossipOffline("/sync", BucketType, AccessOf, options);
    }

    public ByteRelay Proxy { get; }

    /// <summary>The documents that tills get; null for all.</summary>
    public OfflineSelection[]? Selections { get; set; }

    public Uplink Uplink => new(
        new Uri($"https://127.0.0.1:{_ports.First}"),
        new Uri($"http://127.0.0.1:{Proxy.Port}"),
        Convert.ToBase64String(_certificate.RawData));

    /// <summary>While this is true, new requests reach the cluster, and are then aborted without a reply.</summary>
    public bool LosesReplies
    {
        get => _losesReplies;
        set => _losesReplies = value;
    }

    /// <summary>How many uploads have succeeded without their till learning it.</summary>
    public int LostReplyCount => Volatile.Read(ref _lostReplyCount);

    public static async Task<Headquarters> StartAsync(ProcessCluster cluster, CancellationToken cancel)
    {
        await DeclareAsync(cluster, cancel);
        var headquarters = new Headquarters(cluster.Client);
        await headquarters._app.StartAsync(cancel);
        return headquarters;
    }

    public static async Task DeclareAsync(ProcessCluster cluster, CancellationToken cancel)
    {
        await Retry.RunAsync(() => cluster.Client.CreateAtomicTypeAsync(BucketType, "document", cancel), cancel);
        await Retry.RunAsync(() => cluster.Client.AddIndexesAsync(BucketType, [IndexQuery.KeyIndex], cancel), cancel);
    }

    /// <summary>Completes when the next upload is about to go to the cluster.</summary>
    public Task NextUploadAsync(CancellationToken cancel)
    {
        _upload = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _upload.Task.WaitAsync(Patience, cancel);
    }

    /// <summary>Reads a bucket as any client of the cluster does, without the protocol of devices.</summary>
    public async Task<Dictionary<string, Tally>> ReadAsync(string shop, CancellationToken cancel) =>
        await new DocumentType(_store, BucketType)
            .QueryKeysAsync<Tally>(shop, new() { PR = Quorum.Majority }, cancel)
            .ToDictionaryAsync(found => found.Key, found => found.Value, StringComparer.Ordinal, cancel);

    public async ValueTask DisposeAsync()
    {
        await Proxy.DisposeAsync();
        await _app.StopAsync(CancellationToken.None);
        await _app.DisposeAsync();
        _certificate.Dispose();
        _ports.Dispose();
    }

    private static X509Certificate2 NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        var request = new CertificateRequest("CN=headquarters", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));

        // Windows cannot serve TLS with a key that was never imported.
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }

    private OfflineAccess AccessOf(OfflineRequest request)
    {
        var access = Selections is null ? OfflineAccess.Write : OfflineAccess.Write.Only(Selections);
        return request.Bucket == request.UserName ? access.Refusing(Note) : OfflineAccess.None;

        string? Note(OfflineChange change)
        {
            request.Http.Items[HasChanges] = true;
            _upload.TrySetResult();
            return null;
        }
    }

    private async Task LoseReplyAsync(HttpContext http, RequestDelegate next)
    {
        if (!LosesReplies)
        {
            await next(http);
            return;
        }

        http.Response.Body = Stream.Null;
        await next(http);
        var hasUploaded = http.Response.StatusCode == StatusCodes.Status200OK && http.Items.ContainsKey(HasChanges);
        if (hasUploaded) Interlocked.Increment(ref _lostReplyCount);
        http.Abort();
    }
}
