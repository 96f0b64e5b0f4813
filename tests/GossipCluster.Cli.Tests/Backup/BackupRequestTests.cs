using System.Net;
using System.Text;
using GossipCluster.Cli.Backup;
using GossipCluster.Client;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Backups and restores against scripted answers, for situations that a real node gives only by chance.</summary>
public sealed class BackupRequestTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("gossip-backup-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_can_follow_another_one_at_once()
    {
        using var node = ClientOf((_, _) => """{"cluster":"c","partitions":[],"types":[],"buckets":[],"members":[]}""");
        using var run = new BackupRun(node, new BackupFolder(_path), _ => { });

        for (var count = 0; count < 3; count++) await run.RunAsync(isFull: false, Cancel);

        Assert.Equal(3, (await new BackupFolder(_path).ReadAsync(Cancel)).ChainOf(null).Count);
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    private static GossipClusterClient ClientOf(Func<string, string, string?> answer) =>
        new(new GossipClusterClientOptions { Nodes = [new Uri("http://127.0.0.1:1")], Handler = () => new Scripted(answer) });

    /// <summary>Answers with the JSON for a path and a body, or with 400 if there is none.</summary>
    private sealed class Scripted(Func<string, string, string?> answer) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
            return answer(request.RequestUri!.AbsolutePath, body) is { } json
                ? new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(json, Encoding.UTF8, "application/json") }
                : new HttpResponseMessage(HttpStatusCode.BadRequest);
        }
    }
}
