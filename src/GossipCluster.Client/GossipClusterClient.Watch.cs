using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace GossipCluster.Client;

/// <content>Watches: changes as server-sent events. If a connection ends, the client continues on the next node.</content>
public sealed partial class GossipClusterClient
{
    /// <summary>Ends the watches that are open when the application begins to stop. The web server would wait for their requests.</summary>
    internal CancellationToken Stopping { get; set; }

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(DataKey key, WatchOptions? options = null, CancellationToken cancel = default) =>
        FollowUntilStopAsync(() => key.WatchPath, options, cancel);

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchTypeAsync(string bucketType, WatchOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucketType);
        return FollowUntilStopAsync(() => $"/types/{Uri.EscapeDataString(bucketType)}/watch", options, cancel);
    }

    private async IAsyncEnumerable<WatchEvent> FollowUntilStopAsync(
        Func<string> path, WatchOptions? options, [EnumeratorCancellation] CancellationToken cancel)
    {
        // A loop that watches again must not spin until its own token is cancelled.
        var stop = options is { OutlastsStop: true } || Stopping.IsCancellationRequested ? CancellationToken.None : Stopping;
        using var either = stop.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(cancel, stop) : null;
        await using var events = FollowAsync(path, options, either?.Token ?? cancel).GetAsyncEnumerator(CancellationToken.None);
        while (await HasNextAsync()) yield return events.Current;

        async ValueTask<bool> HasNextAsync()
        {
            try
            {
                return await events.MoveNextAsync();
            }
            catch (OperationCanceledException) when (either is { IsCancellationRequested: true })
            {
                cancel.ThrowIfCancellationRequested();
                return false;
            }
        }
    }

    private async IAsyncEnumerable<WatchEvent> FollowAsync(
        Func<string> path, WatchOptions? options, [EnumeratorCancellation] CancellationToken cancel)
    {
        options ??= new WatchOptions();
        RequireHeader(options.After, "position");
        var (after, snapshot, wasConnected) = (options.After, options.Snapshot, false);
        var tried = new List<NodeRotation.Node>();
        while (true)
        {
            if (tried.Count == _nodes.Count)
            {
                options.OnUnavailable?.Invoke();
                await Task.Delay(options.RetryAfter, cancel);
                tried.Clear();
            }

            var node = _nodes.Next(tried);
            tried.Add(node);
            var hanging = node.Hanging.Token;
            using var response = await ConnectAsync(node, path() + options.Query(snapshot), after, cancel);
            if (response is null) continue;

            // Without a position the node cannot know what the watcher missed since the last connection.
            if (wasConnected && after is null) yield return new WatchEvent.Reset();
            wasConnected = true;
            snapshot = true;
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
            while (await NextAsync(lines, options.SilenceMax, hanging, cancel) is { } received)
            {
                if (received is WatchEvent.Position position) after = position.Id;

                // The watcher discards its keys now, and the old position would not bring them back.
                if (received is WatchEvent.Reset) after = null;
                if (tried.Count > 1) tried.RemoveAll(other => other != node);
                yield return received;
            }

            _nodes.Failed(node);
        }
    }

    /// <summary>Opens a watch on one node. Returns null if the caller must try the next node.</summary>
    private async Task<HttpResponseMessage?> ConnectAsync(
        NodeRotation.Node node, string pathAndQuery, string? after, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Address + pathAndQuery, PathAsItIs));
        request.Headers.TryAddWithoutValidation("Accept", $"text/event-stream, {Problem.MediaType}");
        if (after is not null) request.Headers.TryAddWithoutValidation("Last-Event-ID", after);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(_requestTimeout);
        HttpResponseMessage? response = null;
        try
        {
            var http = node.SeemsSlow ? _connections.Patient : _connections.Pooled;
            response = await SendAsync(http, node, request, HttpCompletionOption.ResponseHeadersRead, deadline.Token);
            if (response.StatusCode == HttpStatusCode.OK) return response;
            if ((int)response.StatusCode < 500) await ThrowUnlessDoneAsync(response, cancel);
        }
        catch (Exception failed) when (failed is HttpRequestException or IOException
            || (failed is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            // The caller tries the next node.
            if (failed is OperationCanceledException) node.Timeouts++;
        }
        catch
        {
            response?.Dispose();
            throw;
        }

        response?.Dispose();
        _nodes.Failed(node);
        return null;
    }

    /// <summary>The next event; null if the connection has ended or was silent for too long.</summary>
    private static async Task<WatchEvent?> NextAsync(
        StreamReader lines, TimeSpan silenceMax, CancellationToken hanging, CancellationToken cancel)
    {
        string? id = null, name = null, data = null;
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancel, hanging);
        try
        {
            while (true)
            {
                silence.CancelAfter(silenceMax);
                var line = await lines.ReadLineAsync(silence.Token);
                if (line is null || (line.Length == 0 && name == "end")) return null;
                if (line.Length == 0)
                {
                    if (name is not null && data is not null && EventOf(id, name, data) is { } received) return received;
                    (id, name, data) = (null, null, null);
                    continue;
                }

                if (line.StartsWith("id: ", StringComparison.Ordinal)) id = line[4..];
                else if (line.StartsWith("event: ", StringComparison.Ordinal)) name = line[7..];
                else if (line.StartsWith("data: ", StringComparison.Ordinal)) data = line[6..];
            }
        }
        catch (Exception ended) when (ended is IOException or HttpRequestException
            || (ended is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Parses an event; null for a kind that only later servers send.</summary>
    private static WatchEvent? EventOf(string? id, string name, string data)
    {
        using var document = JsonDocument.Parse(data);
        var json = document.RootElement;
        return name switch
        {
            "change" => new WatchEvent.Changed(
                json.GetProperty("key").GetString()!, json.GetProperty("type").GetString()!, json.GetProperty("value").Clone(),
                json.GetProperty("context").GetString()!)
            {
                Bucket = TextOrNull(json, "bucket"),
            },
            "deleted" or "expired" => new WatchEvent.Deleted(json.GetProperty("key").GetString()!, json.GetProperty("context").GetString()!)
            {
                Bucket = TextOrNull(json, "bucket"),
                HasExpired = name == "expired",
            },
            "position" => new WatchEvent.Position(id == WatchEvent.AnewId ? null : id),
            "missed" => new WatchEvent.Missed(json.GetProperty("keys").GetInt32()),
            "reset" => new WatchEvent.Reset(),
            _ => null,
        };
    }
}
