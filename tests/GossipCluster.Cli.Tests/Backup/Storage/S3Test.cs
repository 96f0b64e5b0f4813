using System.Net;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Tests.Backup.Storage;

[CollectionDefinition(nameof(SharedS3))]
public sealed class SharedS3 : ICollectionFixture<S3Server>;

/// <summary>A test with a prefix of its own on the shared server.</summary>
[Collection(nameof(SharedS3))]
public abstract class S3Test(S3Server server) : IAsyncLifetime
{
    private readonly List<IDisposable> _opened = [];

    private protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected S3Server Server => server;

    private protected S3Address Address { get; set; } = null!;

    public async ValueTask InitializeAsync() => Address = await server.NewAddressAsync();

    public ValueTask DisposeAsync()
    {
        foreach (var opened in _opened) opened.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    private protected static Task<HttpResponseMessage> RefuseAsync(HttpStatusCode status, string code)
    {
        var error = $"<Error><Code>{code}</Code></Error>";
        var body = new StringContent(error, encoding: null, "application/xml") { Headers = { ContentLength = error.Length } };
        return Task.FromResult(new HttpResponseMessage(status) { Content = body });
    }

    private protected S3Objects Objects(S3Server.Intercept? intercept = null) => Own(new S3Objects(Address, server.NewClient(intercept)));

    private protected BackupFolder Folder(S3Server.Intercept? intercept = null) => new(Own(new S3Storage(Objects(intercept))), []);

    private protected T Own<T>(T opened)
        where T : IDisposable
    {
        _opened.Add(opened);
        return opened;
    }
}
