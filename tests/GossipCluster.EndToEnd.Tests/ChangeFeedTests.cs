using System.Globalization;
using System.Net.Sockets;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>The change feed on real processes. See docs/develop/change-feed.md.</summary>
[Collection(nameof(SharedCluster))]
public sealed class ChangeFeedTests(SharedCluster shared) : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_watcher_receives_changes_from_other_nodes_in_order_for_each_key()
    {
        var cluster = await shared.CompleteAsync();

        // The snapshot comes from one copy, which a majority may not include.
        var everywhere = new WriteOptions { W = Quorum.All };
        await cluster[1].Client.Counters.IncrementAsync("pages", "user-0", options: everywhere, cancel: Cancel);
        await cluster[1].Client.Counters.IncrementAsync("pages", "other", options: everywhere, cancel: Cancel);
        await using var feed = new Feed(cluster[0].Client, new DataKey("counters", "pages", null), new WatchOptions { Prefix = "user-", Snapshot = true }, Cancel);
        await feed.ReadyAsync(Patience);
        Assert.Equal("1", feed.Values["user-0"]);

        for (var i = 0; i < 200; i++) await cluster[1 + (i % 2)].Client.Counters.IncrementAsync("pages", $"user-{i % 5}", cancel: Cancel);
        await cluster[1].Client.Counters.IncrementAsync("pages", "other", cancel: Cancel);
        await cluster[2].Client.DeleteAsync(new DataKey("counters", "pages", "user-4"), cancel: Cancel);

        await feed.UntilAsync(values => values.GetValueOrDefault("user-0") == "41" && values.GetValueOrDefault("user-3") == "40" && values.GetValueOrDefault("user-4") == "gone", Patience);
        Assert.DoesNotContain("other", feed.Values.Keys);
        Assert.Equal(0, feed.Resets);
        Assert.Empty(feed.Backwards);
    }

    [Fact(DisplayName = "A watch continues on another node after kill -9 of the first, and misses no change")]
    public async Task A_watch_resumes_on_another_node()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1"] });
        using var client = new GossipClusterClient(cluster.Select(node => node.Url.ToString()).ToArray());
        await using var feed = new Feed(client, new DataKey("counters", "pages", null), new WatchOptions(), Cancel);
        await feed.ReadyAsync(Patience);
        using var writing = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var writer = WriteAsync(cluster[2].Client, writing.Token);
        await feed.UntilAsync(values => values.Count == 20, Patience);

        await cluster[0].KillAsync();
        await Eventually.TrueAsync(
            async token => (await cluster[2].Client.MembersAsync(token)).Any(member => member.Name == cluster[0].Name && member.Reachable) ? "the other nodes still reach it" : null, Patience, Cancel);

        // The other nodes know about the failure now, and the watcher receives these changes from one of them.
        var then = (await cluster[2].Client.Counters.ReadAsync("pages", "k0", cancel: Cancel)).Value;
        await feed.UntilAsync(values => long.Parse(values["k0"], CultureInfo.InvariantCulture) > then, Patience);
        await writing.CancelAsync();
        await writer;

        var expected = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i < 20; i++) expected[$"k{i}"] = (await cluster[2].Client.Counters.ReadAsync("pages", $"k{i}", cancel: Cancel)).Value.ToString(CultureInfo.InvariantCulture);
        await feed.UntilAsync(values => expected.All(entry => values.GetValueOrDefault(entry.Key) == entry.Value), Patience);
        Assert.Equal(0, feed.Resets);
    }

    [Fact]
    public async Task A_watcher_receives_all_keys_again_if_no_node_knows_what_has_changed_since_its_position()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, new ClusterPlan { Processes = ["n1"] });
        var (client, bucket) = (cluster[0].Client, new DataKey("counters", "pages", null));
        string? position;
        await using (var first = new Feed(client, bucket, new WatchOptions(), Cancel))
        {
            await first.ReadyAsync(Patience);
            position = first.Position;
        }

        // No client watches during this write. The restart deletes the only journal that contains it.
        await client.Counters.IncrementAsync("pages", "missed", cancel: Cancel);
        await cluster[0].KillAsync();
        await cluster[0].RestartAsync();
        await cluster[0].WaitReadyAsync(Patience, Cancel);

        // The next write to the partition truncates its delta log, which also contained the first one.
        await client.Counters.IncrementAsync("pages", "missed", cancel: Cancel);
        await using var second = new Feed(client, bucket, new WatchOptions { After = position }, Cancel);

        await second.UntilAsync(values => values.GetValueOrDefault("missed") == "2", Patience);
        Assert.Equal(1, second.Resets);
    }

    [Fact]
    public async Task A_node_without_a_replica_of_a_key_can_be_watched()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(5, new ClusterPlan());
        var feeds = cluster.Select(node => new Feed(node.Client, new DataKey("counters", "pages", "home"), new WatchOptions(), Cancel)).ToArray();
        foreach (var feed in feeds) await feed.ReadyAsync(Patience);

        for (var i = 0; i < 20; i++) await cluster[i % 5].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        foreach (var feed in feeds)
        {
            await feed.UntilAsync(values => values.GetValueOrDefault("home") == "20", Patience);
            Assert.Empty(feed.Backwards);
            await feed.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_slow_reader_is_told_how_many_keys_it_missed_and_receives_them_later()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, new ClusterPlan
        {
            Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__WATCH__WAITING_KEYS_MAX"] = "16", ["GOSSIPCLUSTER__WATCH__BATCH_BYTES_MAX"] = "65536" },
        });
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 8192 };
        await socket.ConnectAsync(cluster[0].Url.Host, cluster[0].Url.Port, Cancel);
        await socket.SendAsync("GET /types/registers/buckets/large/watch HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n"u8.ToArray(), Cancel);
        await using var stream = new NetworkStream(socket);
        using var lines = new StreamReader(stream);
        while (await lines.ReadLineAsync(Cancel) is not "event: position")
        {
            // The watch has started.
        }

        var large = new string('x', 100_000);
        for (var i = 0; i < 200; i++) await cluster[0].Client.Registers.AssignAsync("large", $"k{i}", large, cancel: Cancel);

        var (seen, missed) = (new HashSet<string>(StringComparer.Ordinal), false);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        deadline.CancelAfter(Patience);
        while (seen.Count < 200)
        {
            var line = await lines.ReadLineAsync(deadline.Token);
            Assert.NotNull(line);
            missed |= line == "event: missed";
            Assert.NotEqual("event: reset", line);
            if (line.StartsWith("data: {\"key\":\"", StringComparison.Ordinal)) seen.Add(line["data: {\"key\":\"".Length..line.IndexOf("\",", StringComparison.Ordinal)]);
        }

        Assert.True(missed);
    }

    [Fact]
    public async Task A_stopping_node_ends_its_feeds_with_a_reason_and_does_not_wait_for_watchers()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, new ClusterPlan());
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri(cluster[0].Url, "/types/counters/buckets/pages/watch"), HttpCompletionOption.ResponseHeadersRead, Cancel);
        var all = response.Content.ReadAsStringAsync(Cancel);

        await cluster[0].StopAsync();

        Assert.Contains("event: end\ndata: {\"reason\":", await all, StringComparison.Ordinal);
    }

    private static async Task WriteAsync(GossipClusterClient client, CancellationToken cancel)
    {
        for (var i = 0; !cancel.IsCancellationRequested; i++)
        {
            try
            {
                // A cancelled write could be applied after the test has read the values.
                await client.Counters.IncrementAsync("pages", $"k{i % 20}", cancel: Cancel);
                await Task.Delay(5, cancel);
            }
            catch (Exception failed) when (failed is GossipClusterException or OperationCanceledException)
            {
                // The write may have been applied or not. The test reads the values afterwards.
            }
        }
    }
}
