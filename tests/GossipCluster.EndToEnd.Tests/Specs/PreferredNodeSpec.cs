using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>The client has learned which node coordinates a key, and then that node gets into trouble.</summary>
public sealed class PreferredNodeSpec : ClusterTest
{
    private const string Bucket = "orders";
    private const int Writes = 30;

    [Theory]
    [InlineData("dead")]
    [InlineData("paused")]
    [InlineData("full")]
    public async Task The_client_moves_on_and_no_write_counts_twice(string trouble)
    {
        TakesLong();
        if (trouble == "full") OwnDisk.Require();
        var disk = trouble == "full" ? new OwnDisk("n1", megabytes: 64) : null;
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1"], Disk = disk, PartsMayFail = disk is not null });
        var preferred = cluster[0];
        var key = await FindKeyOfAsync(preferred);
        var writes = new WriteCount(preferred.Url);
        using var client = new GossipClusterClient(new GossipClusterClientOptions
        {
            Nodes = [.. cluster.Select(node => node.Url)],
            Handler = () => new CountingHandler(writes),
        });
        await client.Documents.PutAsync(Bucket, key, new Order(), cancel: Cancel);
        var before = 0;

        // A node that was slow just after its start is not preferred for a while.
        await Eventually.EqualAsync(Writes, CountPreferredAsync, TimeSpan.FromMinutes(2), Cancel);

        if (trouble == "dead") await preferred.KillAsync();
        if (trouble == "paused") await preferred.PauseAsync();
        disk?.Leave(preferred, bytes: 0);
        await EditAsync(client, key);

        // A node with a full disk still passes writes on.
        if (disk is null) Assert.InRange(writes.Take(), 0, Writes / 2);
        var order = await client.Documents.ReadAsync<Order>(Bucket, key, cancel: Cancel);
        Assert.Equal(before + Writes, order.Value!.Views);
        if (trouble == "paused") await preferred.ResumeAsync();

        async Task<int> CountPreferredAsync(CancellationToken _)
        {
            await EditAsync(client, key);
            before += Writes;
            return writes.Take();
        }
    }

    [Fact]
    public async Task Edits_that_decide_succeed_once_while_their_proposer_hangs()
    {
        TakesLong();
        const int Callers = 8;
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1"] });
        var key = await FindKeyOfAsync(cluster[0]);
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [cluster[1].Url, cluster[2].Url] });
        var names = Enumerable.Range(0, Callers).Select(caller => $"caller{caller}").ToList();
        var order = new Order { Queues = names.ToDictionary(name => name, _ => new List<int> { 1, 2, 3 }, StringComparer.Ordinal) };
        await client.Documents.PutAsync(Bucket, key, order, cancel: Cancel);

        // The other nodes still take it for reachable, and pass the edits to it.
        await cluster[0].PauseAsync();
        await Task.WhenAll(names.Select(PopAsync));
        await cluster[0].ResumeAsync();
        await Task.WhenAll(names.Select(PopAsync));

        var stored = await client.Documents.ReadAsync<Order>(Bucket, key, new ReadOptions { Decides = true }, Cancel);
        Assert.All(names, name => Assert.Equal([3], stored.Value!.Queues[name]));

        Task PopAsync(string name) => client.Documents.EditAsync<Order>(Bucket, key, one => one.Queues[name].RemoveAt(0), cancel: Cancel);
    }

    private static async Task EditAsync(GossipClusterClient client, string key)
    {
        for (var count = 0; count < Writes; count++)
            await client.Documents.EditAsync<Order>(Bucket, key, order => order.Views++, cancel: Cancel);
    }

    private static async Task<string> FindKeyOfAsync(ClusterNode node)
    {
        using var http = new HttpClient();
        for (var number = 0; ; number++)
        {
            var address = new Uri(node.Url, $"/types/documents/buckets/{Bucket}/keys/{number}/replicas");
            var listed = await http.GetFromJsonAsync<JsonElement>(address, Cancel);
            if (listed.GetProperty("replicas")[0].GetProperty("node").ValueEquals(node.Name)) return $"{number}";
        }
    }

    private sealed class Order
    {
        public int Views { get; set; }

        public Dictionary<string, List<int>> Queues { get; set; } = new(StringComparer.Ordinal);
    }

    /// <summary>Counts the writes that are sent to one node.</summary>
    private sealed class WriteCount(Uri node)
    {
        private int _count;

        public void Note(HttpRequestMessage request)
        {
            if (request.Method != HttpMethod.Get && request.RequestUri!.Port == node.Port) Interlocked.Increment(ref _count);
        }

        public int Take() => Interlocked.Exchange(ref _count, 0);
    }

    private sealed class CountingHandler(WriteCount writes) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            writes.Note(request);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
