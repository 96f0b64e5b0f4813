using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>PouchDB in a process of Node.js, which runs pouch-device.cjs.</summary>
internal sealed class PouchDevice : IDevice
{
    public const string Database = "orders";

    private readonly Process _process;

    /// <param name="packages">The folder that has <c>node_modules/pouchdb</c>.</param>
    public PouchDevice(string packages, string file, int port)
    {
        var script = Path.Combine(AppContext.BaseDirectory, "Offline", "pouch-device.cjs");
        var remote = Invariant($"http://bench:bench@127.0.0.1:{port}/{Database}");
        var start = new ProcessStartInfo("node", [script, file, remote])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["NODE_PATH"] = Path.Combine(packages, "node_modules");
        _process = Platform.Start(start);
    }

    public Task SyncAsync() => CallAsync("sync");

    public Task CreateAsync(string key, JsonObject document) => CallAsync("create", key, document);

    public Task SetAsync(string key, string member, string text) => CallAsync("set", key, member, text);

    public Task IncrementAsync(string key) => CallAsync("increment", key);

    public Task DeleteAsync(string key) => CallAsync("delete", key);

    public async Task<JsonObject> ReadAllAsync() => (await CallAsync("readAll")).AsObject();

    public async Task<int> CountReportsAsync(string key) => (int)await CallAsync("countConflicts", key);

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task<JsonNode> CallAsync(params object[] call)
    {
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(call));
        var answer = await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"PouchDB failed in {call[0]}.");
        return JsonNode.Parse(answer)!;
    }
}
