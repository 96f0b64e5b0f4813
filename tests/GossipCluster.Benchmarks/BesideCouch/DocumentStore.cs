using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json;

namespace GossipCluster.Benchmarks.BesideCouch;

/// <summary>Three nodes that each keep a copy of every order. A request that fails ends the benchmark.</summary>
internal abstract class DocumentStore : IAsyncDisposable
{
    public const int NodeCount = 3;

    protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private const int OrdersInBatch = 100;

    /// <summary>The CPU time of all nodes so far.</summary>
    public TimeSpan Cpu => TimeSpan.FromSeconds(ProcessIds.Sum(CpuSecondsOf));

    protected HttpClient Http { get; } = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false }) { Timeout = Patience };

    protected abstract IEnumerable<int> ProcessIds { get; }

    /// <summary>Creates a collection with an index on each of some members, and fills it.</summary>
    public async Task LoadAsync(string collection, int orders, params string[] indexed)
    {
        await CreateAsync(collection, indexed);
        var batches = Enumerable.Range(0, orders).Chunk(OrdersInBatch);
        var options = new ParallelOptions { MaxDegreeOfParallelism = NodeCount };
        await Parallel.ForEachAsync(batches, options, async (batch, _) => await AddAsync(collection, batch));
    }

    /// <summary>Sets one member of an order, and waits until so many copies have the change.</summary>
    public abstract Task EditAsync(int node, string collection, int order, string member, string text, int copies = 2);

    /// <summary>Reads an order from all copies.</summary>
    public abstract Task<JsonElement> ReadAsync(string collection, int order);

    /// <summary>Fetches the orders of a customer, and returns their number.</summary>
    public abstract Task<int> QueryAsync(int node, string collection, string customer);

    /// <summary>Kills the other nodes first, and then starts those of these that do not run.</summary>
    public abstract Task RunOnlyAsync(params int[] nodes);

    public virtual ValueTask DisposeAsync()
    {
        Http.Dispose();
        return ValueTask.CompletedTask;
    }

    public abstract Uri UrlOf(int node);

    protected abstract Task CreateAsync(string collection, string[] indexed);

    protected abstract Task AddAsync(string collection, int[] orders);

    protected async Task<JsonElement> SendAsync(int node, HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(UrlOf(node % NodeCount), path));
        if (json is not null) request.Content = new StringContent(json, new MediaTypeHeaderValue("application/json"));

        using var response = await Http.SendAsync(request);
        if (!response.IsSuccessStatusCode) throw new HttpRequestException($"{method} {path}: {await response.Content.ReadAsStringAsync()}");

        var body = await response.Content.ReadAsByteArrayAsync();
        return body.Length == 0 ? default : JsonElement.Parse(body);
    }

    private static double CpuSecondsOf(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.TotalProcessorTime.TotalSeconds;
    }
}
