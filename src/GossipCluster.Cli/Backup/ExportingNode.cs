using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>A node from which a backup copies partitions, with what the backup has learned about it. Thread-safe.</summary>
internal sealed class ExportingNode(GossipClusterClient entry, Uri address) : IDisposable
{
    private const string IdleHeader = "GossipCluster-Idle";

    private static readonly TimeSpan PartitionTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    private readonly GossipClusterClient _client = entry.ForOther(address, PartitionTimeout);
    private volatile Task<bool>? _probe;
    private volatile Task<bool>? _renewal;

    /// <summary>What the node said with its last export; null before the first one.</summary>
    public bool? IsIdle { get; private set; }

    /// <summary>False if the node is down or hangs. It is then asked again in the background, so that no partition waits.</summary>
    public async Task<bool> AnswersAsync(CancellationToken cancel)
    {
        if (await (_probe ??= ProbeAsync(cancel))) return true;

        var renewal = _renewal;
        if (renewal is { IsCompleted: false }) return false;

        var isBack = renewal is not null && await renewal;
        if (isBack) _probe = renewal;
        _renewal = isBack ? null : ProbeAsync(cancel);
        return isBack;
    }

    /// <summary>Lets the next <see cref="AnswersAsync"/> ask again.</summary>
    public void ForgetProbe() => _probe = null;

    /// <summary>Begins an export. The caller reads the answer, and disposes of it.</summary>
    public async Task<HttpResponseMessage> ExportAsync(int nVal, int partition, string request, CancellationToken cancel)
    {
        var path = $"/cluster/backup/{nVal}/{partition}";
        var response = await _client.SendAsync(HttpMethod.Post, path, request, HttpCompletionOption.ResponseHeadersRead, cancel);
        IsIdle = response.Headers.Contains(IdleHeader);
        return response;
    }

    public void Dispose() => _client.Dispose();

    private async Task<bool> ProbeAsync(CancellationToken cancel)
    {
        using var brief = new GossipClusterClient(_client.Options with { RequestTimeout = ProbeTimeout, SingleAddressAttempts = 1 });
        try
        {
            using var answer = await brief.SendAsync(HttpMethod.Get, "/health/live", cancel: cancel);
            return true;
        }
        catch (GossipClusterException failed)
        {
            // A proxy may refuse this path and still pass exports on.
            return failed.Failure == Failure.Refused;
        }
    }
}
