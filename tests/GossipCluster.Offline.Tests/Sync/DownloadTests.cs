namespace GossipCluster.Offline.Tests.Sync;

/// <summary>The accounts need several replies, and each transaction leaves their sum at 0.</summary>
public sealed class DownloadTests : DeviceTest
{
    private const int Count = 24;

    private static readonly string Padding = new('x', 100_000);

    [Fact]
    public async Task A_download_shows_at_once_with_one_event_and_in_queries()
    {
        await StoreAccountsAsync(balance: 1);
        var shop = await StartSyncedAsync();
        Assert.Equal(Count / 2, await shop.Query<Account>().Where(account => account.Balance == 1).CountAsync(Cancel));
        await StoreAccountsAsync(balance: 2);
        List<int> changed = [];
        shop.Changed += (_, change) => changed.Add(change.Keys.Count);
        var shown = Watch(shop);

        await shop.SyncAsync(Cancel);

        Assert.True(shown.Count > 2, "The download must take several replies.");
        Assert.All(shown, balances => Assert.Equal([-1, 1], balances.Distinct().Order()));
        Assert.Equal(Count / 2, await shop.Query<Account>().Where(account => account.Balance == 2).CountAsync(Cancel));
        await UntilAsync(() => changed is [Count]);
    }

    [Fact]
    public async Task A_download_ends_at_one_moment_although_a_transaction_runs_before_each_request()
    {
        await StoreAccountsAsync(balance: 1);
        var shop = await StartAsync();
        var random = new Random(1);
        Link.Before = () => TransferAsync(random.Next(Count / 2), random.Next(Count / 2, Count));

        await shop.SyncAsync(Cancel);

        Assert.Equal(Count, BalancesIn(shop).Count);
        Assert.Equal(0, BalancesIn(shop).Sum());
        Assert.InRange(Link.Requests.Count, 4, 8);
    }

    [Fact]
    public async Task A_download_goes_on_after_a_restart()
    {
        await StoreAccountsAsync(balance: 1);
        var shop = await StartAsync();
        Link.Proxy = _ => Link.Requests.Count < 3 ? null : Link.Answer(503);
        await FailingSyncAsync(shop);

        shop = await StartAsync();
        Assert.Empty(shop.Keys());
        Link.Proxy = null;
        Link.Requests.Clear();
        await shop.SyncAsync(Cancel);

        Assert.Equal(Count, BalancesIn(shop).Count);
        Assert.InRange(Link.Requests.Count, 1, 2);
    }

    [Fact]
    public async Task A_document_that_is_deleted_before_its_download_ends_is_not_shown_or_kept()
    {
        await StoreAccountsAsync(balance: 1);
        var shop = await StartAsync();
        Link.Proxy = _ => Link.Requests.Count < 3 ? null : Link.Answer(503);
        await FailingSyncAsync(shop);
        for (var i = 0; i < Count; i++) await Cluster.DeleteAsync("shop", $"a{i}", cancel: Cancel);
        Link.Proxy = null;

        await shop.SyncAsync(Cancel);

        Assert.Empty(shop.Keys());
        await StartAsync();
        await CopyOf().DisposeAsync();
        Assert.InRange(new FileInfo(PathOf()).Length, 1, Padding.Length * 2);
    }

    [Fact]
    public async Task A_sync_ends_if_the_bucket_changes_faster_than_the_device_downloads()
    {
        var balance = 1;
        await StoreAccountsAsync(balance);
        var shop = await StartAsync();
        Link.Before = () => StoreAccountsAsync(Interlocked.Increment(ref balance));

        await shop.SyncAsync(Cancel);
        Assert.Equal(Count, BalancesIn(shop).Count);
        Link.Before = null;
        await shop.SyncAsync(Cancel);

        Assert.Equal([-balance, balance], BalancesIn(shop).Distinct().Order());
    }

    private static List<int> BalancesIn(OfflineBucket shop) => [.. shop.All<Account>().Select(account => account.Balance)];

    private List<List<int>> Watch(OfflineBucket shop)
    {
        List<List<int>> shown = [];
        Link.Proxy = _ =>
        {
            shown.Add(BalancesIn(shop));
            return null;
        };
        return shown;
    }

    private async Task StoreAccountsAsync(int balance)
    {
        for (var i = 0; i < Count; i++)
            await Cluster.PutAsync("shop", $"a{i}", new Account(i % 2 == 0 ? balance : -balance, Padding), cancel: Cancel);
    }

    private async Task TransferAsync(int from, int to) => await Cluster.Transaction("shop")
        .Update<Account>($"a{from}", change => change.Increment(account => account.Balance, -1))
        .Update<Account>($"a{to}", change => change.Increment(account => account.Balance, 1))
        .CommitAsync(cancel: Cancel);

    public sealed record Account(int Balance, string Notes);
}
