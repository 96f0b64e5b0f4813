using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class ExpectedDocumentsTests : DeviceTest
{
    public ExpectedDocumentsTests() => Link.InnerHandler = new Meter(Link.InnerHandler!);

    private Meter Replies => (Meter)Link.InnerHandler!;

    [Fact]
    public async Task A_device_spells_its_documents_as_the_node_does_and_downloads_only_what_others_have_changed()
    {
        const string Text = "ä\"\\/<&\n\t\u001b\u007f\u2028😀";
        var shop = await StartSyncedAsync();
        var order = new Order { Note = Text, Tags = [Text], Items = { [Text] = 1, ["😀"] = 2, ["\uff21"] = 3 } };
        await shop.CreateAsync("order", order, Cancel);
        await shop.CreateAsync("job", new Job(), Cancel);
        await shop.SyncAsync(Cancel);
        Action<Job>[] edits =
        [
            job => job.Hours += 1.50m, job => job.Report = new("ann", Text), job => job.Lines.Add(new Line { Id = 3 }),
            job => job.Lines[0].Note = Text, job => job.Lines.Reverse(), job => job.Lines.RemoveAt(1), job => job.Hours += 0.5m,
        ];

        foreach (var edit in edits)
        {
            await shop.EditAsync("job", edit, cancel: Cancel);
            await shop.SyncAsync(Cancel);
            Assert.Empty(Replies.WithDocuments);
            Assert.Equal(await StoredAsync("job"), shop.Copy.Use(rules => rules.Read("job")));
        }

        await shop.EditAsync("job", edits[0], cancel: Cancel);
        await Cluster.EditAsync("shop", "job", edits[0], cancel: Cancel);
        await shop.SyncAsync(Cancel);
        Assert.Equal(5, (await shop.ReadAsync<Job>("job", Cancel))!.Hours);
    }

    [Slow]
    [Theory]
    [InlineData(500_000u, 1u)]
    [InlineData(1_000u, 200u)]
    public async Task An_upload_downloads_less_than_a_tenth_of_its_bytes(uint documentBytes, uint documentsOfChange)
    {
        var bytes = LongTests.AreOn ? 20_000_000u : 2_000_000u;
        var order = new Order { Note = new string('x', (int)documentBytes) };
        var shop = await StartAsync();
        for (var first = 0u; first < bytes / documentBytes; first += documentsOfChange)
        {
            var change = shop.Transaction();
            for (var i = 0u; i < documentsOfChange; i++) change.Create($"order-{first + i}", order);
            await change.CommitAsync(Cancel);
        }

        await shop.SyncAsync(Cancel);

        TestContext.Current.TestOutputHelper!.WriteLine($"Downloaded: {(uint)Replies.Length}");
        Assert.InRange(Replies.Length, 1, bytes / 10);
        Assert.Equal(bytes, (await StartAsync()).All<Order>().Sum(stored => (long)stored.Note!.Length));
    }

    private sealed class Meter(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        public long Length { get; private set; }

        public List<string> WithDocuments { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var text = await response.Content.ReadAsStringAsync(cancellationToken);
            Length += text.Length;
            if (text.Contains("\"value\"", StringComparison.Ordinal)) WithDocuments.Add(text);
            return response;
        }
    }
}
