namespace GossipCluster.Offline.Tests.Rules;

public sealed class DocumentIdentitiesTests : DeviceTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Changes_survive_a_put_but_not_a_new_document_with_their_key(bool isDeleted)
    {
        await StoreAsync("totals", """{"count":5}""");
        await StartSyncedAsync();
        var shop = await StartAsync();
        await CountAsync(shop);
        await shop.DeleteAsync("totals", Cancel);
        if (isDeleted) await Cluster.DeleteAsync("shop", "totals", cancel: Cancel);
        await StoreAsync("totals", """{"count":5}""");

        await shop.SyncAsync(Cancel);

        Assert.Equal(isDeleted ? ["replaced", "replaced"] : [], shop.FailedChanges().Select(failed => failed.Error));
        Assert.Equal(isDeleted ? 5 : null, CountIn(shop));
    }

    [Fact]
    public async Task Edits_follow_the_documents_that_the_device_itself_deletes_and_creates()
    {
        await StoreAsync("totals", "{}");
        var shop = await StartSyncedAsync();
        await shop.Transaction().Delete("totals").Create("totals", new Totals(1)).CommitAsync(Cancel);
        await shop.IncrementAsync<Totals>("totals", totals => totals.Count, cancel: Cancel);
        await shop.DeleteAsync("totals", Cancel);
        await CountAsync(shop, 10);
        await shop.IncrementAsync<Totals>("totals", totals => totals.Count, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal((11, 0), (CountIn(shop), shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_deleted_total_is_created_again_on_request()
    {
        await StoreAsync("totals", """{"count":50}""");
        OfflineBucket[] tills = [await StartSyncedAsync("ann"), await StartSyncedAsync("bob")];
        await Cluster.DeleteAsync("shop", "totals", cancel: Cancel);

        foreach (var till in tills)
        {
            await till.Transaction()
                .UpdateOrCreate("totals", new Totals(0), change => change.Increment(totals => totals.Count))
                .RecreateIfDeleted("totals")
                .CommitAsync(Cancel);
            await till.SyncAsync(Cancel);
        }

        Assert.Equal(2, CountIn(tills[1]));
        Assert.Throws<InvalidOperationException>(() => tills[0].Transaction().Put("totals", new Totals(0)).RecreateIfDeleted("totals"));
    }

    [Fact]
    public async Task An_edit_finds_the_document_that_an_upload_of_version_1_has_created()
    {
        Link.Proxy = Link.RefuseVersion2;
        var shop = await StartSyncedAsync();
        await shop.CreateAsync("totals", new Totals(1), Cancel);
        Link.Proxy = request =>
        {
            Link.LosesReplies |= request.ContainsKey("changes");
            return Link.RefuseVersion2(request);
        };
        await FailingSyncAsync(shop);
        Assert.NotNull(await StoredAsync("totals"));
        await shop.IncrementAsync<Totals>("totals", totals => totals.Count, cancel: Cancel);

        Link.Proxy = null;
        Link.LosesReplies = false;
        await shop.SyncAsync(Cancel);

        Assert.Equal((2, 0), (CountIn(shop), shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_file_that_knows_identities_waits_for_a_server_that_checks_them()
    {
        await StartSyncedAsync();
        var shop = await StartAsync();
        await CountAsync(shop);
        Link.Proxy = Link.RefuseVersion2;

        var failed = await FailingSyncAsync(shop);

        Assert.Contains("0.6", failed.Message, StringComparison.Ordinal);
        Assert.Equal(1, shop.Status.WaitingCount);
    }
}
