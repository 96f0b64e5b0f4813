using System.Globalization;

namespace GossipCluster.Client;

/// <summary>The request of a device, after the application has checked it. The node trusts all of it.</summary>
public sealed class DeviceSync
{
    /// <summary>An atomic type of documents.</summary>
    public required string BucketType { get; init; }

    /// <summary>The bucket of which the device has a copy.</summary>
    public required string Bucket { get; init; }

    /// <summary>The user whom the application has authenticated.</summary>
    public required string User { get; init; }

    /// <summary>The body of the request.</summary>
    public required string Json { get; init; }

    /// <summary>The <c>wait</c> of the body. It is added to the time limit of the request.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>How many devices the user may have in this bucket; null for 100.</summary>
    public int? DevicesMax { get; init; }

    /// <summary>Other requests for devices take the same way, so that each decorator of the client passes them on.</summary>
    internal string Route { get; init; } = "sync";

    /// <summary>True for a request without a body.</summary>
    internal bool OnlyReads => Json.Length == 0 && Route != "sync";
}

/// <content>Requests for offline copies.</content>
public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public async Task<HttpResponseMessage> SyncDeviceAsync(DeviceSync sync, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(sync);
        var path = $"{new DataKey(sync.BucketType, sync.Bucket, null).BucketPath}/{sync.Route}";
        if (sync.Route != MigrationNotes.Route) path += $"?user={Uri.EscapeDataString(sync.User)}";
        if (sync.DevicesMax is { } count) path += string.Create(CultureInfo.InvariantCulture, $"&devices_max={count}");

        // The device's mark makes it safe to repeat.
        var response = await SendAsync(
            sync.OnlyReads ? HttpMethod.Get : HttpMethod.Post, path, sync.OnlyReads ? null : sync.Json, context: null, repeatable: true,
            cancel, HttpCompletionOption.ResponseHeadersRead, wait: sync.Wait);
        if (response.IsSuccessStatusCode && !Problem.IsWebPage(response)) return response;

        using (response) throw await FailureOfAsync(response, cancel);
    }

    private async Task<GossipClusterException> FailureOfAsync(HttpResponseMessage unread, CancellationToken cancel)
    {
        if (unread.IsSuccessStatusCode) return NotJson(unread, wrong: null);
        try
        {
            return NotDone(unread, await Problem.OfAsync(unread, cancel).WaitAsync(_requestTimeout, cancel));
        }
        catch (Exception cut) when (cut is HttpRequestException or TimeoutException)
        {
            return new GossipClusterException(Failure.NoAnswer, "The answer of the node is incomplete.", cut);
        }
    }
}
