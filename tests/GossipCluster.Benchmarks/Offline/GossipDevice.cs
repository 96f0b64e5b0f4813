using System.Text.Json.Nodes;
using GossipCluster.Offline;

namespace GossipCluster.Benchmarks.Offline;

internal sealed class GossipDevice(HttpClient http, OfflineCopy copy) : IDevice
{
    private readonly OfflineBucket _bucket = copy.Bucket("orders");

    public static async Task<IDevice> OpenAsync(string file, int port)
    {
        var http = SyncApplication.ClientOf(port, user: Path.GetFileName(file));
        return new GossipDevice(http, await OfflineCopy.OpenAsync(file, http, new OfflineOptions { SyncsInBackground = false }));
    }

    public Task SyncAsync() => _bucket.SyncAsync();

    public Task CreateAsync(string key, JsonObject document) => _bucket.CreateAsync(key, document);

    public Task SetAsync(string key, string member, string text) =>
        _bucket.UpdateAsync<Dictionary<string, string>>(key, change => change.Set(document => document[member], text));

    public Task IncrementAsync(string key) => _bucket.IncrementAsync<Dictionary<string, long>>(key, document => document["count"]);

    public Task DeleteAsync(string key) => _bucket.DeleteAsync(key);

    public Task<JsonObject> ReadAllAsync()
    {
        var all = new JsonObject();
        foreach (var (key, document) in _bucket.Entries<JsonObject>()) all[key] = document;
        return Task.FromResult(all);
    }

    public Task<int> CountReportsAsync(string key) => Task.FromResult(_bucket.FailedChanges().Count(change => change.Keys.Contains(key)));

    public async ValueTask DisposeAsync()
    {
        await copy.DisposeAsync();
        http.Dispose();
    }
}
