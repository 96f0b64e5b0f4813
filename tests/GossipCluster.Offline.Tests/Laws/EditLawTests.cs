using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>After an edit, the document reads as the object, and unknown members stay with their objects.</summary>
public sealed class EditLawTests : DeviceTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_class_converts_an_old_document_once(bool isOnDevice)
    {
        await StoreAsync("k", """{"name":"tea","price":5,"origin":"Assam"}""");

        await EditAsync<Priced>(isOnDevice, tea => tea.Name = "green tea");
        Assert.Equal("""{"name":"green tea","origin":"Assam","price":5}""", await StoredAsync("k"));

        await EditAsync<Priced>(isOnDevice, tea => tea.Price++);
        Assert.Equal("""{"name":"green tea","origin":"Assam","price":501,"schema":1}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task Two_devices_cannot_both_convert_a_document()
    {
        await StoreAsync("k", """{"price":5}""");
        OfflineBucket[] laptops = [await StartSyncedAsync("ann"), await StartSyncedAsync("bob")];
        foreach (var laptop in laptops) await laptop.EditAsync<Priced>("k", tea => tea.Price++, EditMode.LaterWins, Cancel);

        foreach (var laptop in laptops) await laptop.SyncAsync(Cancel);

        Assert.Equal((501, 1), (laptops[1].All<Priced>().Single().Price, laptops[1].Status.FailedCount));
    }

    [Fact]
    public async Task A_former_name_goes_with_the_first_change_of_its_member()
    {
        await StoreAsync("k", """{"stock":10}""");

        for (var sale = 0; sale < 3; sale++) await EditAsync<Renamed>(isOnDevice: false, tea => tea.Quantity--);

        Assert.Equal("""{"quantity":7}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task An_edit_that_no_document_would_read_as_is_refused()
    {
        await StoreAsync("k", """{"price":5}""");

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => EditAsync<Doubling>(isOnDevice: false, tea => tea.Price++));

        Assert.Contains("'/price'", refused.Message, StringComparison.Ordinal);
        Assert.Equal("""{"price":5}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task Only_an_atomic_bucket_gives_a_changed_member_the_name_of_its_class()
    {
        var plain = Node.Client.Documents;
        await plain.PutAsync("shop", "k", new Dictionary<string, int> { ["Quantity"] = 1 }, cancel: Cancel);
        await StoreAsync("k", """{"Quantity":1}""");

        await plain.EditAsync<Renamed>("shop", "k", tea => tea.Quantity++, cancel: Cancel);
        await EditAsync<Renamed>(isOnDevice: false, tea => tea.Quantity++);

        Assert.Equal("""{"Quantity":2}""", (await plain.ReadAsync("shop", "k", cancel: Cancel)).Value.GetRawText());
        Assert.Equal("""{"quantity":2}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task A_device_does_not_bring_back_a_name_that_the_office_has_corrected()
    {
        await StoreAsync("k", """{"Quantity":1}""");
        var laptop = await StartSyncedAsync();
        await laptop.EditAsync<Renamed>("k", tea => tea.Quantity = 5, cancel: Cancel);
        await laptop.UpdateAsync<Renamed>("k", change => change.Increment(tea => tea.Quantity), Cancel);
        await EditAsync<Renamed>(isOnDevice: false, tea => tea.Quantity++);

        await laptop.SyncAsync(Cancel);

        Assert.Equal(("""{"quantity":2}""", 2), (await StoredAsync("k"), laptop.Status.FailedCount));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unknown_members_follow_an_instance_or_a_copy_with_its_id(bool isOnDevice)
    {
        await StoreAsync("k", """{"open":[{"$type":"bug","id":1,"title":"a"},{"id":2,"photo":"p","title":"b"}],"done":[]}""");

        await EditAsync<Board>(isOnDevice, board =>
        {
            board.Done.AddRange(board.Open[0], board.Open[1] with { Title = "c" });
            board.Open.Clear();
        });

        var done = (await Cluster.ReadAsync("shop", "k", cancel: Cancel)).Value.GetProperty("done");
        Assert.Equal(("bug", "p"), (done[0].GetProperty("$type").GetString(), done[1].GetProperty("photo").GetString()));
    }

    [Fact]
    public async Task Objects_that_swap_places_take_their_unknown_members_along()
    {
        await StoreAsync("k", """{"aisle":{"name":"bob"},"window":{"allergy":"nuts","name":"ann"}}""");

        await Cluster.EditAsync<Table>("shop", "k", table => new(table.Aisle, table.Window), cancel: Cancel);

        Assert.Equal("""{"aisle":{"allergy":"nuts","name":"ann"},"window":{"name":"bob"}}""", await StoredAsync("k"));
    }

    [Fact]
    public async Task Whole_records_do_not_mix_although_they_share_a_member()
    {
        await Cluster.PutAsync("shop", "job", new Job(), cancel: Cancel);
        var laptop = await StartSyncedAsync(options: new() { SyncsInBackground = false, KeepsRecordsWhole = true });
        await laptop.EditAsync<Job>("job", job => job.Price = new(100, "JPY"), cancel: Cancel);
        await Cluster.WithWholeRecords().EditAsync<Job>("shop", "job", job => job.Price = new(120, "EUR"), cancel: Cancel);

        await laptop.SyncAsync(Cancel);

        Assert.Equal((new Money(120, "EUR"), 1), (laptop.All<Job>().Single().Price, laptop.Status.FailedCount));
    }

    [Fact]
    public async Task Times_and_optional_numbers_add_up()
    {
        await StoreAsync("k", """{"extra":null,"parts":null,"spent":"00:30:00"}""");
        await EditAsync<Effort>(isOnDevice: false, effort => effort.Spent += TimeSpan.FromSeconds(0.5));
        OfflineBucket[] laptops = [await StartSyncedAsync("ann"), await StartSyncedAsync("bob")];
        foreach (var laptop in laptops) await laptop.EditAsync<Effort>("k", Work, cancel: Cancel);

        foreach (var laptop in laptops) await laptop.SyncAsync(Cancel);

        Assert.Equal("""{"extra":120,"parts":4,"spent":9000.5}""", await StoredAsync("k"));
        Assert.Equal(TimeSpan.FromSeconds(9000.5), laptops[1].All<Effort>().Single().Spent);

        static void Work(Effort effort)
        {
            effort.Spent += TimeSpan.FromHours(1);
            effort.Extra = (effort.Extra ?? TimeSpan.Zero) + TimeSpan.FromMinutes(1);
            effort.Parts = (effort.Parts ?? 0) + 2;
        }
    }

    private async Task EditAsync<T>(bool isOnDevice, Action<T> edit)
        where T : class
    {
        if (!isOnDevice)
        {
            await Cluster.EditAsync("shop", "k", edit, cancel: Cancel);
            return;
        }

        var laptop = await StartSyncedAsync();
        await laptop.EditAsync("k", edit, cancel: Cancel);
        await laptop.SyncAsync(Cancel);
    }

    private sealed class Priced : IJsonOnDeserialized
    {
        public string? Name { get; set; }

        public int Price { get; set; }

        public int Schema { get; set; }

        public void OnDeserialized()
        {
            if (Schema == 0) (Price, Schema) = (Price * 100, 1);
        }
    }

    private sealed class Doubling : IJsonOnDeserialized
    {
        public int Price { get; set; }

        public void OnDeserialized() => Price *= 2;
    }

    private sealed class Renamed
    {
        public int Quantity { get; set; }

        public int Stock
        {
            set => Quantity = value;
        }
    }

    private sealed class Effort
    {
        [Sum]
        public TimeSpan Spent { get; set; }

        [Sum]
        public TimeSpan? Extra { get; set; }

        [Sum]
        public int? Parts { get; set; }
    }

    private sealed record Card(int Id, string Title);

    private sealed record Board(List<Card> Open, List<Card> Done);

    private sealed record Guest(string Name);

    private sealed record Table(Guest Window, Guest Aisle);
}
