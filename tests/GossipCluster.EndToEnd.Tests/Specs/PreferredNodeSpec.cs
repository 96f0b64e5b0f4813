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
