using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Writing;

/// <summary>Sends replacements that are larger than an ordinary operation. One at a time, because each takes much memory.</summary>
internal sealed class LargeWrites(GossipClusterClient cluster, RetryTimes times) : IDisposable
{
    /// <summary>Only the node can tell how many bytes a value takes in a key. Its JSON can be six times as long.</summary>
    public static readonly OperationLimits Limits = OperationLimits.Default.ForReplacement() with { OperationBytesMax = 512 << 20 };

    // The longest time that the node allows: ten minutes. The client waits longer, because it sends the value first.
    private const string Query = "include_context=false&timeout=0&large=true";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(20);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Returns the result, or why the node cannot take the value in one write.</summary>
    /// <exception cref="CommandException">The cluster does not answer.</exception>
    public async Task<WholeWrite> SendAsync(JsonObject replacement, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            using var patient = new GossipClusterClient(cluster.Options with { RequestTimeout = Timeout });
            using var sender = new BatchSender(patient, times, Query);
            return new WholeWrite(await sender.ResultAsync(replacement, cancel));
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.RequestEntityTooLarge)
        {
            return WholeWrite.Impossible("it exceeds the setting http-server.bodies-bytes-max, or the limit of a proxy");
        }
        catch (CommandException refused) when (refused.RefusalTitle == "memory-short")
        {
            return WholeWrite.Impossible("the node has too little free memory");
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();
}

/// <summary>The end of an attempt to replace a key in one write.</summary>
/// <param name="Result">The result of the write; null if one write cannot hold the value. The key is then unchanged.</param>
/// <param name="Obstacle">Why it cannot, as a part of a sentence.</param>
internal readonly record struct WholeWrite(JsonElement? Result, string? Obstacle = null)
{
    public static WholeWrite Impossible(string obstacle) => new(Result: null, obstacle);
}
