using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>An update does what the same assignment in an edit would do.</summary>
public sealed class UpdateLawTests : DeviceTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_unique_index_sees_the_computed_member_of_an_update(bool isInTransaction)
    {
        await Cluster.AddIndexAsync(DocumentIndex.On<Account>(user => user.Login).Unique(), Cancel);
        foreach (var name in new[] { "ann", "bob" }) await Cluster.PutAsync("shop", name, new Account(name), cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() =>
            UpdateAsync<Account>(isInTransaction, "bob", change => change.Set(user => user.Name, "Ann")));

        Assert.Equal(Problem.DuplicateValue, refused.Title);
        Assert.Equal("""{"login":"BOB","name":"bob"}""", await StoredAsync("bob"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_repeat_counts_once_although_the_class_adds_other_steps_to_it(bool isInTransaction)
    {
        await Cluster.PutAsync("shop", "k", new Bill(1), cancel: Cancel);
        var id = Guid.CreateVersion7();

        for (var attempt = 0; attempt < 2; attempt++) await AddAsync(1);
        var reused = await Assert.ThrowsAsync<GossipClusterException>(() => AddAsync(2));

        Assert.Equal(("""{"gross":4,"net":2}""", "idempotency-key-reused"), (await StoredAsync("k"), reused.Title));

        Task AddAsync(int by) => UpdateAsync<Bill>(isInTransaction, "k", change => change.Increment(bill => bill.Net, by), id);
    }

    [Theory]
    [InlineData("shops")]
    [InlineData("documents")]
    public async Task Concurrent_increments_of_a_class_with_a_computed_member_all_count(string type)
    {
        var documents = new DocumentType(Node.Client, type);
        await documents.PutAsync("shop", "k", new Bill(0), cancel: Cancel);

        await Task.WhenAll(Enumerable.Range(0, 30)
            .Select(_ => documents.IncrementAsync<Bill>("shop", "k", one => one.Net, cancel: Cancel)));

        Assert.Equal(30, (await documents.ReadAsync<Bill>("shop", "k", cancel: Cancel)).Value!.Net);
    }

    [Fact]
    public async Task Each_change_of_a_transaction_builds_on_the_one_before()
    {
        await Cluster.PutAsync("shop", "k", new Bill(1), cancel: Cancel);

        await Cluster.Transaction("shop")
            .Update<Bill>("k", change => change.Increment(bill => bill.Net, 2))
            .Update<Bill>("k", change => change.Increment(bill => bill.Net, -1, atLeast: 2))
            .CommitAsync(cancel: Cancel);

        Assert.Equal("""{"gross":4,"net":2}""", await StoredAsync("k"));
    }

    [Theory]
    [InlineData("shops")]
    [InlineData("documents")]
    public async Task An_update_with_logic_does_not_find_a_missing_document(string type)
    {
        var documents = new DocumentType(Node.Client, type);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() =>
            documents.UpdateAsync<Door>("shop", "k", change => change.Set(door => door.Code, "abc"), cancel: Cancel));

        Assert.Equal(Problem.NotFound, refused.Title);
    }

    [Fact]
    public async Task A_failing_guard_changes_nothing()
    {
        await Cluster.PutAsync("shop", "k", new Bill(1), cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() =>
            UpdateAsync<Bill>(isInTransaction: false, "k", change => change.Increment(bill => bill.Net, -2, atLeast: 0)));

        Assert.True(refused.IsConditionFailed);
        Assert.Equal("""{"gross":2,"net":1}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task A_setter_runs_and_its_additions_are_appended()
    {
        await StoreAsync("k", """{"code":"","history":[{"at":1,"text":"new"}]}""");

        await UpdateAsync<Door>(isInTransaction: false, "k", change => change.Set(door => door.Code, "abc"));

        Assert.Equal("""{"code":"cba","history":[{"at":1,"text":"new"},{"text":"changed"}]}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task An_increment_beyond_its_type_is_refused_and_one_back_into_it_is_not()
    {
        await StoreAsync("empty", """{"left":0}""");
        await StoreAsync("broken", """{"left":-2}""");

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => AddAsync("empty", -1));
        var unreadable = await Assert.ThrowsAsync<JsonException>(() => Cluster.ReadAsync<Stock>("shop", "broken", cancel: Cancel));
        await AddAsync("broken", 1);

        Assert.Equal(("counter-overflow", """{"left":0}"""), (refused.Title, await StoredAsync("empty")));
        Assert.Contains("EditAsync<JsonObject>", unreadable.Message, StringComparison.Ordinal);
        Assert.Equal("""{"left":-1}""", await StoredAsync("broken"));

        Task AddAsync(string key, long by) => Cluster.IncrementAsync<Stock>("shop", key, stock => stock.Left, by, cancel: Cancel);
    }

    [Fact]
    public async Task A_rule_for_basic_steps_sees_no_computed_member()
    {
        Access = OfflineAccessTo("/net");
        await Cluster.PutAsync("shop", "k", new Bill(1), cancel: Cancel);
        var laptop = await StartSyncedAsync();

        await laptop.IncrementAsync<Bill>("k", bill => bill.Net, cancel: Cancel);
        await laptop.SyncAsync(Cancel);

        Assert.Equal((2, 0), (laptop.All<Bill>().Single().Net, laptop.Status.FailedCount));

        static OfflineAccess OfflineAccessTo(string path) =>
            OfflineAccess.Write.Refusing(change => change.Steps.All(step => step.Path == path) ? null : "Only the net.");
    }

    [Fact]
    public async Task An_entry_has_the_key_that_a_put_gives_it()
    {
        await Cluster.PutAsync("shop", "k", new Tally(new() { [Phase.InProgress] = 1 }, new() { [true] = 1 }), cancel: Cancel);

        await UpdateAsync<Tally>(isInTransaction: false, "k", change => change
            .Increment(tally => tally.ByPhase[Phase.InProgress])
            .Increment(tally => tally.ByFlag[true]));

        var read = (await Cluster.ReadAsync<Tally>("shop", "k", cancel: Cancel)).Value!;
        Assert.Equal((2, 2), (read.ByPhase.Single().Value, read.ByFlag.Single().Value));
    }

    private Task UpdateAsync<T>(bool isInTransaction, string key, Action<DocumentChange<T>> change, Guid? id = null) => isInTransaction
        ? Cluster.Transaction("shop").Update(key, change).CommitAsync(id, Cancel)
        : Cluster.UpdateAsync("shop", key, change, new WriteOptions { IdempotencyKey = id }, Cancel);

    private enum Phase
    {
        [JsonStringEnumMemberName("in-progress")]
        InProgress,
    }

    private sealed record Account(string Name)
    {
        public string Login => Name.ToUpperInvariant();
    }

    private sealed record Bill(int Net)
    {
        public int Gross => 2 * Net;
    }

    private sealed record Stock(uint Left);

    private sealed record Tally(Dictionary<Phase, int> ByPhase, Dictionary<bool, int> ByFlag);

    private sealed record Entry(string Text);

    private sealed class Door
    {
        public string Code
        {
            get;
            set
            {
                field = string.Concat(value.Reverse());
                History.Add(new Entry("changed"));
            }
        } = string.Empty;

        public List<Entry> History { get; set; } = [];
    }
}
