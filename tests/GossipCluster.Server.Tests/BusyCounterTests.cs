using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Http;
using GossipCluster.Node.Tests.Telemetry;

namespace GossipCluster.Node.Tests;

/// <summary>Clients of two nodes increment a number while a client of the third one collects it. The total must be exact.</summary>
[Collection(LocalClusterTests.Name)]
public sealed class BusyCounterTests(LocalCluster cluster)
{
    private const int CollectionCount = 20;
    private const string Bucket = "busy";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // Such a read includes the last remove, even if a node is slow.
    private static readonly ReadOptions FromAll = new() { PR = Quorum.All };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task GETSET_collects_each_INCR_once()
    {
        var key = cluster.NewKey();
        using var collector = await RedisClient.ConnectAsync(cluster.Nodes[0].RedisPort);
        using var second = await RedisClient.ConnectAsync(cluster.Nodes[1].RedisPort);
        using var third = await RedisClient.ConnectAsync(cluster.Nodes[2].RedisPort);

        // GETSET has one winner only when the nodes can decide.
        await Eventually.EqualAsync(":0", _ => collector.RunAsync($"DELIFEQ {key} x"), Patience, Cancel);
        Assert.Equal("+OK", await collector.RunAsync($"SET {key} 0 NX"));

        var (sent, collected) = await CollectUnderLoadAsync(
            [second, third],
            async client => Assert.StartsWith(":", await client.RunAsync($"INCR {key}"), StringComparison.Ordinal),
            () => NumberAsync(collector, $"GETSET {key} 0"));

        foreach (var client in new[] { collector, second, third }) Assert.Equal(sent, collected + await NumberAsync(client, $"GET {key}"));
    }

    [Fact]
    public async Task A_delete_with_the_context_of_a_read_collects_each_increment_once()
    {
        var key = cluster.NewKey();
        using var collector = ClientOf(cluster.Nodes[0]);
        using var second = ClientOf(cluster.Nodes[1]);
        using var third = ClientOf(cluster.Nodes[2]);

        var (sent, collected) = await CollectUnderLoadAsync(
            [second, third],
            client => client.Counters.IncrementAsync(Bucket, key, cancel: Cancel),
            async () =>
            {
                var read = await collector.Counters.ReadAsync(Bucket, key, FromAll, Cancel);
                if (read.Exists) await collector.DeleteAsync(new DataKey("counters", Bucket, key), read.Context, Cancel);
                return (long)read.Value;
            });

        var rest = await collector.Counters.ReadAsync(Bucket, key, FromAll, Cancel);
        Assert.Equal(sent, collected + (long)rest.Value);
    }

    [Fact]
    public async Task Removing_a_field_with_the_context_of_a_read_collects_each_increment_once()
    {
        var key = cluster.NewKey();
        using var collector = ClientOf(cluster.Nodes[0]);
        using var second = ClientOf(cluster.Nodes[1]);
        using var third = ClientOf(cluster.Nodes[2]);

        var (sent, collected) = await CollectUnderLoadAsync(
            [second, third],
            client => client.Maps.UpdateAsync(Bucket, key, Operation.Map().Counter("hits"), cancel: Cancel),
            async () =>
            {
                var read = await collector.Maps.ReadAsync(Bucket, key, FromAll, Cancel);
                var seen = new WriteOptions { Context = read.Context };
                if (HitsOf(read) != 0) await collector.Maps.RemoveFieldAsync(Bucket, key, "hits_counter", seen, Cancel);
                return HitsOf(read);
            });

        var rest = await collector.Maps.ReadAsync(Bucket, key, FromAll, Cancel);
        Assert.Equal(sent, collected + HitsOf(rest));
    }

    /// <summary>The clients increment without a pause until <see cref="CollectionCount"/> collections have found something.</summary>
    private static async Task<(long Sent, long Collected)> CollectUnderLoadAsync<TClient>(
        TClient[] clients, Func<TClient, Task> increment, Func<Task<long>> collect)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        enough.CancelAfter(Patience);
        var incrementers = clients.Select(IncrementAsync).ToArray();
        List<long> collections = [];
        try
        {
            while (collections.Count < CollectionCount && !incrementers.Any(incrementer => incrementer.IsCompleted))
            {
                var value = await collect();
                if (value != 0) collections.Add(value);
            }
        }
        finally
        {
            await enough.CancelAsync();
        }

        var sent = await Task.WhenAll(incrementers);
        Assert.Equal(CollectionCount, collections.Count);
        return (sent.Sum(), collections.Sum());

        async Task<long> IncrementAsync(TClient client)
        {
            var count = 0L;
            while (!enough.IsCancellationRequested)
            {
                await increment(client);
                count++;
            }

            return count;
        }
    }

    private static async Task<long> NumberAsync(RedisClient client, string command) =>
        long.Parse(await client.RunAsync(command), CultureInfo.InvariantCulture);

    private static long HitsOf(Datum<MapValue> map) => (long)map.Value!.Counters.GetValueOrDefault("hits");

    private static GossipClusterClient ClientOf(LocalNode node) =>
        new(new GossipClusterClientOptions { Nodes = [node.Address], RequestTimeout = Patience });
}
