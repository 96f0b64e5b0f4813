using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Client;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Which of three scripted nodes a backup asks, and how.</summary>
public sealed class BackupRunTests : IDisposable
{
    private const int PartitionCount = 12;

    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly string _path = Directory.CreateTempSubdirectory("gossip-backup-").FullName;
    private readonly ConcurrentQueue<(int Node, bool IsIdle)> _exports = [];
    private Func<int, bool> _isDown = _ => false;
    private Func<int, bool> _isTorn = _ => false;
    private Func<int, bool> _isIdle = _ => false;

    [Fact]
    public async Task Without_a_majority_each_partition_is_copied_once()
    {
        _isDown = node => node > 1;
        _isTorn = _ => true;

        Assert.True(await BackUpAsync());

        Assert.Equal(Enumerable.Repeat(1, PartitionCount), _exports.Select(export => export.Node));
    }

    [Fact]
    public async Task A_copy_from_the_side_of_the_majority_replaces_a_torn_one()
    {
        _isTorn = node => node == 1;

        Assert.False(await BackUpAsync());

        Assert.Equal(PartitionCount, _exports.Count(export => export.Node != 1));
    }

    [Fact]
    public async Task A_node_that_was_away_at_first_is_asked_for_later_partitions()
    {
        _isDown = node => node > 1 && _exports.IsEmpty;

        await BackUpAsync();

        Assert.Contains(_exports, export => export.Node > 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Nodes_are_told_not_to_pause_only_while_all_are_idle(bool isFirstIdle)
    {
        _isIdle = node => isFirstIdle || node != _exports.First().Node;

        await BackUpAsync();

        Assert.False(_exports.First().IsIdle);
        Assert.All(_exports.Skip(1), export => Assert.Equal(isFirstIdle, export.IsIdle));
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    /// <summary>Returns true if the backup is torn.</summary>
    private async Task<bool> BackUpAsync()
    {
        var options = new GossipClusterClientOptions { Nodes = [new Uri("http://127.0.0.1:1")], Handler = () => new Nodes(this) };
        using var node = new GossipClusterClient(options);
        using var run = new BackupRun(node, new BackupFolder(_path), _ => { });

        var backup = await run.RunAsync(isFull: true, TestContext.Current.CancellationToken);

        Assert.Equal(PartitionCount, backup.KeyCount);
        return run.IsTorn;
    }

    private sealed class Nodes(BackupRunTests test) : HttpMessageHandler
    {
        private static readonly object Cluster = new
        {
            cluster = "c",
            partitions = Enumerable.Range(0, PartitionCount).Select(partition => new { n_val = 3, partition, nodes = Names }),
            members = Names.Select(name => new { name, http = $"http://127.0.0.1:{name[1]}" }),
            types = Array.Empty<int>(),
            buckets = Array.Empty<int>(),
        };

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var node = request.RequestUri!.Port;
            if (request.Content is { } content)
            {
                var body = await content.ReadFromJsonAsync<JsonElement>(cancellationToken);
                test._exports.Enqueue((node, body.GetProperty("idle").GetBoolean()));
            }

            if (test._isDown(node)) throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
            if (request.Content is null) return new HttpResponseMessage { Content = JsonContent.Create(Cluster) };

            var head = $$"""{"leaves":"","changed":[0],"keys":1,"torn":{{(test._isTorn(node) ? "true" : "false")}}}""";
            var answer = new HttpResponseMessage { Content = new StringContent(head + "\n{\"leaf\":0}\n{\"end\":true}\n") };
            if (test._isIdle(node)) answer.Headers.Add("GossipCluster-Idle", "true");
            return answer;
        }
    }
}
