// A device for the tests that kill it, fill its disk, or compile it ahead of time. Arguments: the task, a folder, the server.
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Client;
using GossipCluster.Offline;
using GossipCluster.TestDevice;

var (task, folder) = (args[0], args[1]);
using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(args[2]) };
var options = new OfflineOptions { JsonContext = DeviceJson.Default, SyncsInBackground = task == "sell" };
await (task switch
{
    "once" => SellOnceAsync(),
    "sell" => SellOnAsync(),
    "fill" => FillAsync(),
    "rekey" => ChangeKeysAsync(),
    _ => TourAsync(),
});

Task<OfflineCopy> OpenAsync() => OfflineCopy.OpenAsync(Path.Combine(folder, "till.db"), http, options);

Task<OfflineCopy> OpenEncryptedAsync(string key, string previous) => OfflineCopy.OpenAsync(Path.Combine(folder, "till.db"), http, new()
{
    JsonContext = DeviceJson.Default,
    SyncsInBackground = false,
    EncryptionKey = SHA256.HashData(Encoding.UTF8.GetBytes(key)),
    PreviousEncryptionKey = SHA256.HashData(Encoding.UTF8.GetBytes(previous)),
});

static async Task SellAsync(OfflineBucket shop, int count)
{
    for (var sold = 0; sold < count; sold++)
    {
        var key = $"order-{Guid.NewGuid()}";
        await shop.Transaction()
            .Create(key, new Order { Note = new string('x', 3_000) })
            .UpdateOrCreate("totals", new Totals(0), change => change.Increment(totals => totals.Count))
            .CommitAsync();
        Console.WriteLine(key);
    }
}

async Task SellOnceAsync()
{
    await using var copy = await OpenEncryptedAsync("a", previous: "b");
    await SellAsync(copy.Bucket("shop"), count: 1);
}

async Task SellOnAsync()
{
    await using var copy = await OpenAsync();
    await copy.Bucket("shop").SyncAsync();

    // On Unix, this would drop the locks of SQLite itself.
    File.Copy(Path.Combine(folder, "till.db"), Path.Combine(folder, "copied.db"), overwrite: true);
    await SellAsync(copy.Bucket("shop"), count: 10_000);
}

async Task ChangeKeysAsync()
{
    for (var round = 0; round < 1_000; round++)
    {
        await using var copy = await (round % 2 == 0 ? OpenEncryptedAsync("a", previous: "b") : OpenEncryptedAsync("b", previous: "a"));
        await SellAsync(copy.Bucket("shop"), count: 1);
    }
}

async Task FillAsync()
{
    var filler = Path.Combine(folder, "filler");
    await File.WriteAllBytesAsync(filler, new byte[1_800_000]);
    await using (var full = await OpenAsync())
    {
        await PrintErrorAsync(SellAsync(full.Bucket("shop"), count: 1_000));
    }

    // An encrypted copy has no room, so the file must still open without a key.
    await PrintErrorAsync(OpenEncryptedAsync("a", previous: "b"));
    await using var copy = await OpenAsync();
    await PrintErrorAsync(copy.SyncAsync());
    File.Delete(filler);
    await SellAsync(copy.Bucket("shop"), count: 1);
    await copy.SyncAsync();
}

static async Task PrintErrorAsync(Task work)
{
    try
    {
        await work;
    }
    catch (IOException failed)
    {
        Console.WriteLine(failed.Message);
    }
}

// Expressions are the part of queries that depends on the compiler. An index translates them without a node.
static void PrintIndex(string[] notes, HashSet<int> counts)
{
    var index = DocumentIndex.On<Receipt>(one => one.Note.ToLowerInvariant())
        .Where(one => notes.Contains("ring") && notes.Contains(one.Note) && one.Day > DayOfWeek.Friday && one.Total >= 1.5m)
        .Where(one => one.Parts.Any(part => counts.Contains(part.Count)) && one.Paid > DateTime.UnixEpoch.AddDays(1));
    Console.WriteLine(index.ToName(DeviceJson.Default));
}

async Task TourAsync()
{
    PrintIndex(["ring"], [1, 2]);
    await using (var first = await OpenAsync())
    {
        var offline = first.Bucket("shop");
        await SellAsync(offline, count: 2);
        await offline.EditOrCreateAsync("cart", new Order(), cart => cart.Note = "ring");
        await offline.AppendAsync("cart", (Order cart) => cart.Tags, "gift");
        await offline.IncrementAsync<Order>("cart", cart => cart.Items[task], 3);
        await offline.CreateAsync("taken", new Order());
        await offline.EditOrCreateAsync("tally", new Tally(), tally => tally.Spent += TimeSpan.FromMinutes(1));
        await offline.UpdateAsync<Tally>("tally", change => change
            .Set(tally => tally.Name, " ann ")
            .Increment(tally => tally.ByDay[DayOfWeek.Monday])
            .Increment(tally => tally.ByHour[9]));
    }

    await using var copy = await OpenEncryptedAsync("a", previous: "b");
    var shop = copy.Bucket("shop");
    await shop.CreateAsync("receipt/1", new Receipt("ring", DayOfWeek.Monday, DateTime.UnixEpoch, [], 1.5m));
    await copy.SyncAsync();
    await shop.CreateAsync("receipt/2", new Receipt("ring", DayOfWeek.Monday, DateTime.UnixEpoch.AddDays(1), []));

    var rings = shop.Query<Receipt>().Where(one => one.Note == "ring").OrderByDescending(one => one.Paid);
    Console.WriteLine(string.Join(' ', (await rings.FirstOrDefaultAsync())?.Key, await rings.SumAsync(one => one.Total)));
    var read = shop.All<Order>("cart").Single();
    Console.WriteLine(string.Join(' ', read.Note, read.Tags[0], read.Items[task], shop.FailedChanges()[0].Error));
}
