using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>Sends the writes of many callers in few requests to <c>/batch</c>. It repeats them, so that must do no harm.</summary>
/// <param name="cluster">One or more nodes.</param>
/// <param name="times">How long a write is repeated.</param>
/// <param name="query">The parameters of each request.</param>
internal sealed class BatchSender(GossipClusterClient cluster, RetryTimes times, string query) : IDisposable
{
    // Far below the limits of a node for a batch. A longer write goes alone.
    public const int WritesMax = 500;
    public const int LengthMax = 4 << 20;

    private const int RequestsMax = 4;

    private readonly Queue<Write> _waiting = [];
    private readonly SemaphoreSlim _turns = new(RequestsMax);

    /// <summary>Writes an operation of a batch. Returns null, or why the cluster refuses this one.</summary>
    /// <exception cref="CommandException">The cluster takes no such writes, or does not answer.</exception>
    public async Task<string?> SendAsync(JsonObject entry, CancellationToken cancel) => RefusalOf(await ResultAsync(entry, cancel));

    /// <summary>Runs an operation of a batch, and returns its result.</summary>
    /// <exception cref="CommandException">The cluster does not answer.</exception>
    public async Task<JsonElement> ResultAsync(JsonObject entry, CancellationToken cancel)
    {
        var write = new Write(entry.ToJsonString(JoinedOperation.Relaxed));
        lock (_waiting) _waiting.Enqueue(write);

        // Each caller sends what waits when its turn comes. Usually an earlier caller has taken its write along.
        await _turns.WaitAsync(cancel);
        var writes = TakeWaiting();
        try
        {
            if (writes.Count > 0) await times.RepeatAsync(() => SendOnceAsync(writes, cancel), cancel);
        }
        catch (Exception failed)
        {
            foreach (var open in writes) open.Result.TrySetException(failed);
            throw;
        }
        finally
        {
            _turns.Release();
        }

        return await write.Result.Task.WaitAsync(cancel);
    }

    public void Dispose() => _turns.Dispose();

    /// <summary>Null for a success. Throws for a refusal that all other writes would get too.</summary>
    public static string? RefusalOf(JsonElement result) => (result.GetProperty("status").GetInt32(), result.TextOf("title")) switch
    {
        (< 400, _) => null,
        (_, "bad-batch-operation") => throw new CommandException("The node is too old for this command. Upgrade the cluster."),
        (401 or 403, _) or (_, LoadNotice.OlderNodes) => throw new CommandException(result.TextOf("error")),
        _ => result.TextOf("error"),
    };

    private static bool IsPassing(JsonElement result) => result.GetProperty("status").GetInt32() is 429 or >= 500;

    private List<Write> TakeWaiting()
    {
        var writes = new List<Write>();
        var length = 0L;
        lock (_waiting)
        {
            while (writes.Count < WritesMax && _waiting.TryPeek(out var next))
            {
                length += next.Json.Length;
                if (writes.Count > 0 && length > LengthMax) break;
                writes.Add(_waiting.Dequeue());
            }
        }

        return writes;
    }

    /// <summary>Sends the writes that have no result yet, and throws unless all have one afterwards.</summary>
    private async Task<int> SendOnceAsync(List<Write> writes, CancellationToken cancel)
    {
        var open = writes.FindAll(write => !write.Result.Task.IsCompleted);
        var body = $"{{\"operations\":[{string.Join(',', open.Select(write => write.Json))}]}}";
        var answer = await cluster.JsonAsync(HttpMethod.Post, $"/batch?{query}", body, cancel);
        string? trouble = null;
        foreach (var (write, result) in open.Zip(answer.GetProperty("results").EnumerateArray()))
        {
            if (IsPassing(result)) trouble = result.TextOf("error");
            else write.Result.SetResult(result);
        }

        return open.TrueForAll(write => write.Result.Task.IsCompleted) ? open.Count
            : throw new GossipClusterException(Failure.Unavailable, trouble ?? "The node has not answered all writes.");
    }

    private sealed record Write(string Json)
    {
        public TaskCompletionSource<JsonElement> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
