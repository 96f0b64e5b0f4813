using GossipCluster.Client;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>Collects a number as docs/develop/http.md recommends: a read, and then a remove with the context of that read.</summary>
internal sealed class HttpNumberRequests(bool isInMap) : INumberRequests
{
    public static readonly HttpNumberRequests Counter = new(isInMap: false);
    public static readonly HttpNumberRequests MapCounter = new(isInMap: true);

    private const string Bucket = "collected";
    private const string Field = "n";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(8);

    public string Name => isInMap ? "map-counter" : "counter";

    public async Task IncrementAsync(ClusterNode node, CollectedNumber number, long amount, CancellationToken cancel)
    {
        using var client = ClientOf(node);
        Task increment = isInMap
            ? client.Maps.UpdateAsync(Bucket, number.Key, Client.Operation.Map().Counter(Field, amount), cancel: cancel)
            : client.Counters.IncrementAsync(Bucket, number.Key, amount, cancel: cancel);
        number.RecordIncrement(amount, await OutcomeOfAsync(increment));
    }

    public async Task CollectAsync(Func<ClusterNode> anyNode, CollectedNumber number, CancellationToken cancel)
    {
        var read = await ReadWithContextAsync(anyNode(), number.Key, cancel);
        if (read is not (not 0 and var value, var context)) return;

        using var client = ClientOf(anyNode());
        Task remove = isInMap
            ? client.Maps.RemoveFieldAsync(Bucket, number.Key, $"{Field}_counter", new WriteOptions { Context = context }, cancel)
            : client.DeleteAsync(new DataKey("counters", Bucket, number.Key), context, cancel);
        number.RecordCollection(value, await OutcomeOfAsync(remove));
    }

    public async Task<long?> ReadAsync(ClusterNode node, string key, CancellationToken cancel) =>
        (await ReadWithContextAsync(node, key, cancel))?.Value;

    private async Task<(long Value, string? Context)?> ReadWithContextAsync(ClusterNode node, string key, CancellationToken cancel)
    {
        using var client = ClientOf(node);
        try
        {
            if (isInMap)
            {
                var map = await client.Maps.ReadAsync(Bucket, key, cancel: cancel);
                return ((long)map.Value!.Counters.GetValueOrDefault(Field), map.Context);
            }

            var counter = await client.Counters.ReadAsync(Bucket, key, cancel: cancel);
            return ((long)counter.Value, counter.Context);
        }
        catch (GossipClusterException failed) when (failed.Failure != Failure.Refused)
        {
            return null;
        }
    }

    /// <summary>A correct request gets no 4xx, apart from a context that is too old. Any other one fails the test.</summary>
    private static async Task<Phase> OutcomeOfAsync(Task write)
    {
        try
        {
            await write;
            return Phase.Ok;
        }
        catch (GossipClusterException failed) when (failed.Failure != Failure.Refused || failed.Title == "context-outdated")
        {
            return failed.MayHaveBeenApplied ? Phase.Unknown : Phase.Failed;
        }
    }

    private static GossipClusterClient ClientOf(ClusterNode node) =>
        new(new GossipClusterClientOptions { Nodes = [node.Url], RequestTimeout = RequestTimeout });
}
