using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Backup;

/// <summary>Sends replacements that are larger than an ordinary operation. One at a time, because each takes much memory.</summary>
internal sealed class LargeWrites(GossipClusterClient cluster, RetryTimes times) : IDisposable
{
    /// <summary>Only the node can tell how many bytes a value takes in a key. Its JSON can be six times as long.</summary>
    public static readonly OperationLimits Limits = OperationLimits.Default.ForReplacement() with { OperationBytesMax = 512 << 20 };

    // The longest time that the node allows: ten minutes. The client waits longer, because it sends the value first.
    private const string Query = "include_context=false&timeout=0&large=true";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(20);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Returns the result; null if the node lacks the memory, or if it or a proxy takes no request of this size.</summary>
    /// <exception cref="CommandException">The cluster does not answer.</exception>
    public async Task<JsonElement?> TrySendAsync(JsonObject replacement, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            using var patient = new GossipClusterClient(cluster.Options with { RequestTimeout = Timeout });
            using var sender = new BatchSender(patient, times, Query);
            return await sender.ResultAsync(replacement, cancel);
        }
        catch (Exception failed) when (IsTooLarge(failed))
        {
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private static bool IsTooLarge(Exception failed) =>
        failed is GossipClusterException { Status: HttpStatusCode.RequestEntityTooLarge }
            or CommandException { RefusalTitle: "memory-short" };
}
