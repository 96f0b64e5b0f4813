using GossipCluster.Client;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>What an application can expect of every <see cref="IGossipCluster"/>.</summary>
public abstract class TypedApiContract
{
    private const string Key = "a/../b +%2F?ü";

    private readonly string _bucket = Guid.NewGuid().ToString();

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected abstract IGossipCluster Store { get; }

    [Fact]
    public async Task Twelve_concurrent_additions_create_a_cart_that_a_query_finds_and_twelve_removals_empty_it()
    {
        var items = Enumerable.Range(0, 12).ToList();
        await Store.Documents.AddIndexAsync<Cart>(cart => cart.Owner, Cancel);

        await Task.WhenAll(items.Select(item =>
            Store.Documents.EditOrCreateAsync(_bucket, Key, new Cart(Key, []), cart => cart.Items.Add(item), cancel: Cancel)));

        var page = await Store.Documents.QueryPageAsync<Cart>(_bucket, cart => cart.Owner, new() { EqualTo = Key }, Cancel);
        Assert.Equal(items, Assert.Single(page.Results).Value.Items.Order());

        await Task.WhenAll(items.Select(item =>
            Store.Documents.EditAsync<Cart>(_bucket, Key, cart => cart.Items.Remove(item), cancel: Cancel)));

        Assert.Empty((await Store.Documents.ReadAsync<Cart>(_bucket, Key, cancel: Cancel)).Value!.Items);
    }

    [Fact]
    public async Task Compare_and_set_changes_only_the_expected_text()
    {
        Assert.False(await Store.Registers.CompareAndSetAsync(_bucket, Key, string.Empty, "a", Cancel));
        Assert.True(await Store.Registers.CompareAndSetAsync(_bucket, Key, null, "a", Cancel));
        Assert.False(await Store.Registers.CompareAndSetAsync(_bucket, Key, null, "b", Cancel));
        Assert.True(await Store.Registers.CompareAndSetAsync(_bucket, Key, "a", "c", Cancel));

        Assert.Equal("c", (await Store.Registers.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_failed_condition_throws_even_for_a_remove()
    {
        var first = await Store.SortedSets.AddAsync(_bucket, Key, "ann", 1, new() { IfAbsent = true, ReturnBody = true }, Cancel);
        var old = new WriteOptions { IfMatch = first.ETag };
        await Store.SortedSets.AddAsync(_bucket, Key, "ann", 2, old, Cancel);

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => Store.SortedSets.RemoveAsync(_bucket, Key, "ann", old, Cancel));

        Assert.True(failed.IsConditionFailed);
        var (key, read) = (new DataKey("sortedsets", _bucket, Key), await Store.SortedSets.ReadAsync(_bucket, Key, cancel: Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => Store.DeleteWithAsync(key, old, Cancel));
        Assert.True(await Store.DeleteWithAsync(key, new() { IfMatch = Assert.IsType<string>(read.ETag) }, Cancel));
    }

    [Fact]
    public async Task Every_data_type_is_written_and_read()
    {
        byte[] bytes = [255, 0, 128];
        await Store.Counters.IncrementAsync(_bucket, Key, 2, cancel: Cancel);
        await Store.Sets.AddAsync(_bucket, Key, "tea", cancel: Cancel);
        await Store.Flags.SetAsync(_bucket, Key, true, cancel: Cancel);
        await Store.Hlls.AddAsync(_bucket, Key, ["a", "b"], cancel: Cancel);
        await Store.Registers.AssignBytesAsync(_bucket, Key, bytes, cancel: Cancel);
        await Store.Maps.UpdateAsync(_bucket, Key, Operation.Map().RegisterBytes("photo", bytes).Register("name", "Ann"), cancel: Cancel);
        await Store.Limits.AddAsync(_bucket, Key, 5, cancel: Cancel);

        Assert.Equal(2, (await Store.Counters.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
        Assert.Equal(["tea"], (await Store.Sets.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
        Assert.True((await Store.Flags.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
        Assert.Equal(2, (await Store.Hlls.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
        Assert.Equal(bytes, (await Store.Registers.ReadBytesAsync(_bucket, Key, cancel: Cancel)).Value);
        Assert.Equal(bytes, (await Store.Maps.ReadAsync(_bucket, Key, cancel: Cancel)).Value!.RegisterBytes["photo"]);
        Assert.Equal(new Taken(true), await Store.Limits.TakeAsync(_bucket, Key, 3, cancel: Cancel));
        Assert.Equal(new Taken(false, 2), await Store.Limits.TakeAsync(_bucket, Key, 3, cancel: Cancel));
        Assert.Equal([Key], await Store.KeysAsync("sets", _bucket, Cancel).ToListAsync(Cancel));
        Assert.Contains(_bucket, await Store.BucketsAsync("sets", Cancel).ToListAsync(Cancel));
    }

    [Fact]
    public async Task A_decrement_that_fails_says_why()
    {
        var taken = await Store.Limits.TakeAsync(_bucket, Key, 3, initial: 2, cancel: Cancel);

        Assert.Equal((true, false, 2), (taken.IsSoldOut, taken.IsOutOfReach, taken.WithinReach));
    }

    [Fact]
    public async Task A_cart_expires_without_any_setup()
    {
        await Store.Sets.AddAsync(_bucket, Key, "tea", new() { TimeToLive = TimeSpan.FromMinutes(30) }, Cancel);

        var cart = await Store.Sets.ReadAsync(_bucket, Key, cancel: Cancel);

        Assert.Equal(["tea"], cart.Value);
        Assert.InRange(cart.TimeToLive!.Value.TotalMinutes, 20, 31);
    }

    [Fact]
    public async Task A_list_keeps_the_order_of_fast_writes()
    {
        Assert.False((await Store.Lists.ReadAsync(_bucket, Key, cancel: Cancel)).Exists);
        string[] numbers = [.. Enumerable.Range(0, 50).Select(number => $"{number}")];

        foreach (var number in numbers) await Store.Lists.AppendAsync(_bucket, Key, number, cancel: Cancel);
        await Store.Lists.PrependAsync(_bucket, Key, "c", cancel: Cancel);
        await Store.Lists.UpdateAsync(_bucket, Key, Operation.List().Prepend("a", "b").Append("7"), cancel: Cancel);
        await Store.Lists.RemoveAsync(_bucket, Key, "7", cancel: Cancel);

        Assert.Equal(["a", "b", "c", .. numbers.Except(["7"])], (await Store.Lists.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_sorted_set_is_read_in_the_order_of_its_scores()
    {
        var change = Operation.SortedSet().Add("top", double.PositiveInfinity).Add("low", double.NegativeInfinity);
        await Store.SortedSets.UpdateAsync(_bucket, Key, change.Add("ann", 9).Add("bob", 1), cancel: Cancel);
        await Store.SortedSets.AddAsync(_bucket, Key, "ann", 0.1, cancel: Cancel);
        await Store.SortedSets.RemoveAsync(_bucket, Key, "bob", cancel: Cancel);

        Assert.Equal(
            [new("low", double.NegativeInfinity), new("ann", 0.1), new MemberScore("top", double.PositiveInfinity)],
            (await Store.SortedSets.ReadAsync(_bucket, Key, cancel: Cancel)).Value);
        Assert.True((await Store.SortedSets.RemoveAsync(_bucket, Key, "bob", cancel: Cancel)).WasAbsent);
        Assert.Throws<ArgumentOutOfRangeException>(() => Operation.SortedSet().Add("ann", double.NaN));
    }

    [Fact]
    public async Task Removing_what_is_not_there_is_a_result()
    {
        Assert.True((await Store.Sets.RemoveAsync(_bucket, Key, "tea", cancel: Cancel)).WasAbsent);
        Assert.True((await Store.Maps.RemoveFieldAsync(_bucket, Key, "n_counter", cancel: Cancel)).WasAbsent);
        Assert.False(await Store.DeleteAsync(new DataKey("sets", _bucket, Key), cancel: Cancel));
    }

    [Fact]
    public async Task A_batch_can_have_a_long_answer()
    {
        var results = await Store.BatchAsync([.. Enumerable.Range(0, 1500).Select(i => new BatchItem(new DataKey("counters", _bucket, $"{i}"), null))], Cancel);

        Assert.Equal(1500, results.Count);
    }

    [Fact]
    public async Task Keys_of_a_new_bucket_type_are_watched_and_renewed()
    {
        await Store.CreateTypeAsync("sessions", "set", TimeSpan.FromHours(1), Cancel);
        await Store.CreateTypeAsync("sessions", "set", TimeSpan.FromHours(1), Cancel);
        var (sessions, place) = (new SetType(Store, "sessions"), new DataKey("sessions", _bucket, null));
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await foreach (var change in Store.WatchAsync(place, cancel: patience.Token))
        {
            if (change is WatchEvent.Changed { Key: Key }) break;
            await sessions.AddAsync(_bucket, Key, "tea", cancel: Cancel);
        }

        Assert.True(await Store.TouchAsync(place with { Key = Key }, TimeSpan.FromHours(5), Cancel));
        Assert.True((await sessions.ReadAsync(_bucket, Key, cancel: Cancel)).TimeToLive > TimeSpan.FromHours(4));
    }

    private sealed record Cart(string Owner, List<int> Items);
}
