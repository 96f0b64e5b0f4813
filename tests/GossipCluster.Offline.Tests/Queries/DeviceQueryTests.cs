using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Extensions;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Storage;
using static System.FormattableString;

namespace GossipCluster.Offline.Tests.Queries;

public sealed class DeviceQueryTests : DeviceTest
{
    [Fact]
    public async Task A_query_follows_waiting_changes_downloads_and_refusals()
    {
        foreach (var key in (string[])["a", "b", "c"]) await StoreAsync(key, """{"count":1}""");
        var shop = await StartSyncedAsync();
        var ones = shop.Query<Totals>().Where(one => one.Count == 1);
        Assert.Equal("a b c", await KeysOfAsync(ones));

        await shop.IncrementAsync<Totals>("a", one => one.Count, 1, Cancel);
        await shop.DeleteAsync("b", Cancel);
        await shop.CreateAsync("d", new Totals(1), Cancel);
        Assert.Equal("c d", await KeysOfAsync(ones));

        await StoreAsync("a", """{"count":0}""");
        Link.Proxy = request => request.ContainsKey("changes") ? Link.Answer(503) : null;
        await FailingSyncAsync(shop);
        Assert.Equal("d c a", await KeysOfAsync(ones.OrderByKeyDescending()));

        Link.Proxy = null;
        Access = OfflineAccess.Read;
        await shop.SyncAsync(Cancel);
        Assert.Equal("b c", await KeysOfAsync(ones));
    }

    [Fact]
    public async Task A_device_deletes_its_results_and_follows_the_delete_of_its_bucket()
    {
        foreach (var (count, key) in ((string[])["a", "b", "c"]).Index()) await StoreAsync(key, Invariant($$"""{"count":{{count}}}"""));
        var shop = await StartSyncedAsync();
        await shop.CreateAsync("d", new Totals(5), Cancel);

        Assert.Equal(2, await shop.Query<Totals>().Where(one => one.Count >= 2).DeleteAsync(Cancel));
        await shop.SyncAsync(Cancel);
        Assert.Equal(2, await Cluster.DeleteBucketAsync("shop", Cancel));
        await shop.SyncAsync(Cancel);

        Assert.Equal(0, await shop.Query<Totals>().CountAsync(Cancel));
        Assert.Equal((ResetCause.None, 0), (shop.Status.Reset, shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_query_reads_few_entries_and_only_the_documents_that_it_returns()
    {
        Store(Enumerable.Range(0, 2_000).Select(i => Invariant($$"""{"day":{{i % 2}},"total":{{i}},"note":"n{{i % 100}}"}""")));
        QueryStats stats = null!;
        var all = (await StartAsync()).Query<Receipt>().With(new() { OnStats = seen => stats = seen });
        var mondays = all.Where(one => one.Day == DayOfWeek.Monday);

        Assert.Equal(20, await mondays.Where(one => one.Note == "n7").CountAsync(Cancel));
        Assert.Equal(new QueryStats("/note", Entries: 20, Documents: 0), stats);

        Assert.Equal(21, await all.Where(one => one.Note == "n7" || one.Total == 8).CountAsync(Cancel));
        Assert.Equal(21, stats.Entries);

        var first = await mondays.OrderByDescending(one => one.Total).PageAsync(10, cancel: Cancel);
        var second = await mondays.OrderByDescending(one => one.Total).PageAsync(10, first.Next, Cancel);
        Assert.Equal(1_979, second.Results[0].Value.Total);
        Assert.True(stats is { Index: "/total", Entries: < 30, Documents: 10 }, stats.ToString());

        // All matches are at the far end of the order.
        Assert.Equal("receipt/1900", (await all.Where(one => one.Total >= 1_900).FirstOrDefaultAsync(Cancel))?.Key);
        Assert.InRange(stats.Entries, 100, 300);
    }

    [Slow]
    [Fact]
    public async Task Long_texts_times_and_code_points_compare_as_on_a_node()
    {
        var stem = new string('x', 255);
        string[] notes =
        [
            stem + "ab", stem + "aa", stem + "a", stem, "", "\0", "a\0", "a", "😀", "\uffee", "2027-03-01", "2027-03-01T10:30:00Z",
            "2027-03-01 12:30:00+02", "Mon, 01 Mar 2027 09:30:00 GMT",
        ];
        await Cluster.AddIndexAsync(DocumentIndex.On<Order>(one => one.Note), Cancel);
        foreach (var (i, note) in notes.Index())
            await Cluster.PutAsync("shop", Invariant($"{i}"), new Order { Note = note }, cancel: Cancel);
        var shop = await StartSyncedAsync();

        foreach (var note in notes)
        {
            await CompareAsync(all => all.Where(one => one.Note == note));
            await CompareAsync(all => all.Where(one => one.Note != note).OrderBy(one => one.Note));
            await CompareAsync(all => all.Where(one => one.Note!.StartsWith(note, StringComparison.Ordinal)).OrderBy(one => one.Note));
            await CompareAsync(all => all.Where(one => string.CompareOrdinal(one.Note, note) >= 0).OrderByDescending(one => one.Note));
        }

        async Task CompareAsync(Func<DocumentQuery<Order>, DocumentQuery<Order>> ask) =>
            Assert.Equal(await KeysOfAsync(ask(Cluster.Query<Order>("shop"))), await KeysOfAsync(ask(shop.Query<Order>())));
    }

    [Fact]
    public async Task A_query_has_only_the_documents_of_its_class()
    {
        var shop = await StartAsync();
        await shop.Transaction().Put("a", new Van()).Put("b", new Bike()).Put("c", new Totals(1)).CommitAsync(Cancel);
        await shop.SyncAsync(Cancel);
        await shop.Transaction().Put("d", new Van()).Put("e", new Bike()).CommitAsync(Cancel);

        Assert.Equal("a d", await KeysOfAsync(shop.Query<Van>()));
        Assert.Equal("a b d e", await KeysOfAsync(shop.Query<Vehicle>()));
        Assert.Equal(0, await shop.Query<Receipt>().CountAsync(Cancel));
    }

    [Fact]
    public async Task A_document_that_is_too_large_makes_the_result_partial()
    {
        Store(["{}", null]);
        var all = (await StartAsync()).Query<Receipt>();

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => all.CountAsync(Cancel));

        Assert.Equal("document-too-large", failed.Title);
        Assert.True(await all.PageAsync(10, cancel: Cancel) is { IsPartial: true, Results.Count: 1 });
        Assert.Equal(1, await all.With(new() { OnPartial = () => { } }).CountAsync(Cancel));
    }

    [Fact]
    public async Task A_damaged_document_is_left_out()
    {
        Store(["{}", "{}"]);
        using (var file = new CopyFile(PathOf(), "till")) file.Execute("UPDATE documents SET json = '{' WHERE key = 'receipt/0000'");

        Assert.Equal("receipt/0001", await KeysOfAsync((await StartAsync()).Query<Receipt>().Where(one => one.Total == 2)));
    }

    [Fact]
    public async Task A_cursor_of_the_previous_release_continues_its_query()
    {
        const string AfterSecond = "L3RvdGFsLCRrZXk.BAKAAAABMg.BXJlY2VpcHQvMDAwMQ";
        Store(["""{"total":-1}""", """{"total":2}""", """{"total":2}""", """{"total":10}"""]);
        var shop = await StartAsync();

        var page = await shop.Query<Receipt>().OrderBy(one => one.Total).PageAsync(10, AfterSecond, Cancel);

        Assert.Equal(["receipt/0002", "receipt/0003"], page.Results.Select(one => one.Key));
    }

    [Fact]
    public async Task Foreign_cursors_and_impossible_sums_are_refused()
    {
        Store(["""{"total":1,"count":9e18}""", """{"total":true,"count":9e18}"""]);
        var shop = await StartAsync();
        var all = shop.Query<Receipt>();
        var next = (await all.PageAsync(1, cancel: Cancel)).Next;

        await Assert.ThrowsAsync<GossipClusterException>(() => all.OrderByKeyDescending().PageAsync(1, next, Cancel));
        foreach (var cursor in (string[])["x", ".", $"{next}!", $"{next}.AA"])
            await Assert.ThrowsAsync<GossipClusterException>(() => all.PageAsync(1, cursor, Cancel));
        await Assert.ThrowsAsync<OverflowException>(() => shop.Query<Totals>().SumAsync(one => one.Count, Cancel));
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => all.SumAsync(one => one.Total, Cancel));
        Assert.Equal("not-a-number", failed.Title);
    }

    [Fact]
    public void An_index_waits_for_room_on_the_disk_and_replaces_only_one_that_is_not_in_use()
    {
        Store(Enumerable.Repeat("{}", 20));
        using var file = new CopyFile(PathOf(), "till");
        var subjects = Enumerable.Range(0, BucketIndexes.CountMax + 1).Select(i => new Subject(Invariant($"/{i}"))).ToArray();
        var indexes = new BucketIndexes(file, "shop");

        file.Execute("PRAGMA max_page_count = 1");
        indexes.Prepare(subjects, _ => true);
        Assert.DoesNotContain(subjects, indexes.Has);

        file.Execute("PRAGMA max_page_count = 1000");
        indexes.Prepare(subjects, _ => true);
        indexes.Prepare([subjects[^1]], _ => true);
        Assert.Equal(subjects[..^1], subjects.Where(indexes.Has));

        var restarted = new BucketIndexes(file, "shop");
        restarted.Prepare([subjects[0], subjects[^1]], _ => true);
        Assert.Equal([subjects[1]], subjects.Where(subject => !restarted.Has(subject)));
    }

    private static async Task<string> KeysOfAsync<T>(DocumentQuery<T> query)
    {
        List<string> keys = [];
        string? next = null;
        do
        {
            var page = await query.PageAsync(1, next, Cancel);
            keys.AddRange(page.Results.Select(one => one.Key));
            next = page.Next;
        }
        while (next is not null);
        return string.Join(' ', keys);
    }

    /// <summary>Writes receipts into the file as a download does.</summary>
    private void Store(IEnumerable<string?> texts)
    {
        var write = new BucketWrite(BucketState.New);
        foreach (var document in texts.Select((text, i) => new TaggedDocument(Invariant($"receipt/{i:0000}"), 1, text)))
            write.Documents[document.Key] = document;

        using var file = new CopyFile(PathOf(), "till");
        new BucketFile(file, "shop").Commit(write);
    }

    [JsonDerivedType(typeof(Van), "van")]
    [JsonDerivedType(typeof(Bike), "bike")]
    private abstract record Vehicle;

    private sealed record Van : Vehicle;

    private sealed record Bike : Vehicle;
}
