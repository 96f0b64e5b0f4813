using System.Text.Json.Nodes;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>A local database that syncs only when it is asked to.</summary>
internal interface IDevice : IAsyncDisposable
{
    /// <summary>Uploads and downloads until nothing is left.</summary>
    Task SyncAsync();

    Task CreateAsync(string key, JsonObject document);

    Task SetAsync(string key, string member, string text);

    /// <summary>Adds 1 to the member <c>count</c>.</summary>
    Task IncrementAsync(string key);

    Task DeleteAsync(string key);

    /// <summary>All documents by their keys, without the database's own members.</summary>
    Task<JsonObject> ReadAllAsync();

    /// <summary>How many refused changes or conflicting revisions the database reports for a document.</summary>
    Task<int> CountReportsAsync(string key);
}
