using GossipCluster.Cli.Dev;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Dev;

public sealed class StartRequestsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-test-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_is_found_by_any_path_to_its_folder()
    {
        using var requests = new StartRequests(_folder);
        var link = Path.Combine(_folder, "link");
        Platform.LinkFolder(link, _folder);

        foreach (var path in (string[])[_folder + "/", link, link + "/"])
        {
            var answer = StartRequests.SendAsync(path, Cancel);
            await requests.NextAsync(Cancel).WaitAsync(TimeSpan.FromSeconds(20), Cancel);
            await requests.AnswerAsync(ExitCode.Done, "n1: ready");

            Assert.Equal("n1: ready", await answer);
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
