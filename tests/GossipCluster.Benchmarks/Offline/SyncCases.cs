using System.Text.Json.Nodes;
using GossipCluster.Benchmarks.BesideCouch;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>What a sync costs, and what concurrent changes give. All traffic of the measured device passes the relay.</summary>
/// <param name="forget">Makes the servers forget what they remember of a device only for a while.</param>
internal sealed class SyncCases(IDevice other, IDevice measured, ByteRelay relay, Func<Task> forget)
{
    private const int DocumentCount = 2_000;

    public async Task RunAsync()
    {
        await CreateAsync(first: 0);
        var bytes = (await other.ReadAllAsync()).Sum(document => document.Value!.ToJsonString().Length);
        await MeasureAsync(Invariant($"first sync of {bytes / 1000.0:N0} kB"));

        // PouchDB's second sync still asks the server about each document that the first one has downloaded.
        await MeasureAsync("the sync after that");
        await MeasureAsync("nothing changed");

        await ChangeAsync(other, first: 0, count: 20);
        await MeasureAsync("20 documents changed");

        foreach (var count in (int[])[20, 200])
        {
            await ChangeAsync(other, first: count, count);
            await forget();
            await MeasureAsync(Invariant($"{count} documents changed during a long absence"));
        }

        await ChangeAsync(measured, first: 1_000, count: 20);
        await MeasureAsync("20 edits uploaded");

        await measured.SyncAsync();
        await CreateAsync(first: DocumentCount);
        foreach (var order in Enumerable.Range(DocumentCount, DocumentCount)) await other.DeleteAsync(Orders.KeyOf(order));
        await MeasureAsync("2,000 created and deleted meanwhile");

        await RaceAsync("both add 1 and edit different members", "added", AddAndEditAsync);
        await RaceAsync("a delete races with an edit", "deleted", DeleteAndEditAsync);
    }

    /// <summary>An order of 420 or 421 bytes.</summary>
    private static JsonObject DocumentOf(int order)
    {
        var json = Orders.Create(order);
        foreach (var member in (string[])["coupon", "channel", "invoice"]) json.Remove(member);
        json["note"] = "";
        json["note"] = Random.Shared.GetHexString(420 + (order % 2) - json.ToJsonString().Length);
        return json;
    }

    private async Task CreateAsync(int first)
    {
        foreach (var order in Enumerable.Range(first, DocumentCount)) await other.CreateAsync(Orders.KeyOf(order), DocumentOf(order));
        await SyncOtherAsync();
    }

    private async Task ChangeAsync(IDevice device, int first, int count)
    {
        await measured.SyncAsync();
        foreach (var order in Enumerable.Range(first, count)) await device.SetAsync(Orders.KeyOf(order), "city", Orders.NewText());
        await SyncOtherAsync();
    }

    /// <summary>Also waits for nodes that have just started.</summary>
    private Task SyncOtherAsync() => Eventually.TrueAsync(
        async _ =>
        {
            await other.SyncAsync();
            return null;
        },
        TimeSpan.FromMinutes(2));

    private async Task MeasureAsync(string name)
    {
        await SyncOtherAsync();
        var before = relay.ByteCount;
        await measured.SyncAsync();
        var bytes = relay.ByteCount - before;
        await SyncOtherAsync();
        await ReadEqualCopiesAsync();
        Console.WriteLine(Invariant($"| {name} | {bytes / 1000.0:N1} kB |"));
    }

    private async Task AddAndEditAsync(string key)
    {
        await other.IncrementAsync(key);
        await other.SetAsync(key, "city", "new");
        await measured.IncrementAsync(key);
        await measured.SetAsync(key, "note", "new");
    }

    private async Task DeleteAndEditAsync(string key)
    {
        await other.DeleteAsync(key);
        await measured.SetAsync(key, "note", "new");
    }

    private async Task RaceAsync(string name, string key, Func<string, Task> changeOnBoth)
    {
        await other.CreateAsync(key, new JsonObject { ["city"] = "old", ["count"] = 0, ["note"] = "old" });
        await SyncBothAsync();
        await changeOnBoth(key);
        await SyncBothAsync();

        var result = (await ReadEqualCopiesAsync())[key]?.ToJsonString() ?? "no document";
        Console.WriteLine(Invariant($"| {name} | {result}; refusals or conflicts: {await measured.CountReportsAsync(key)} |"));
    }

    private async Task SyncBothAsync()
    {
        await other.SyncAsync();
        await measured.SyncAsync();
        await other.SyncAsync();
    }

    private async Task<JsonObject> ReadEqualCopiesAsync()
    {
        var copy = await measured.ReadAllAsync();
        return JsonNode.DeepEquals(copy, await other.ReadAllAsync()) ? copy : throw new InvalidOperationException("The copies differ.");
    }
}
