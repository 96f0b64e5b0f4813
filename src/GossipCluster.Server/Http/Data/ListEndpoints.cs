using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Data;

/// <summary>Lists keys and buckets.</summary>
internal sealed class ListEndpoints(StoreGateway gateway)
{
    // Lists are sent in steps of this size, so that no more than one step waits in memory for a slow client.
    private const int StepBytes = 64 << 10;

    public void Map(IEndpointRouteBuilder lists)
    {
        lists.MapRead("/types/{type}/buckets/{bucket}/keys", KeysAsync).WithQuery("keys", "prefix", "limit", "timeout");
        lists.MapRead("/types/{type}/buckets", BucketsAsync).WithQuery("buckets", "prefix", "limit", "timeout");
    }

    /// <summary>List the keys of a bucket</summary>
    internal Task<IResult> KeysAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        return ListAsync(http, "keys", "{}", cancel => gateway.Store.KeysAsync(path.Type, path.Bucket, cancel));
    }

    /// <summary>List the buckets of a type</summary>
    internal Task<IResult> BucketsAsync(HttpContext http)
    {
        return ListAsync(http, "buckets", """{"buckets":[]}""", AllAsync);

        async IAsyncEnumerable<IReadOnlyList<string>?> AllAsync([EnumeratorCancellation] CancellationToken cancel)
        {
            yield return await gateway.Store.BucketsAsync(RequestPath.Of(http).Type, cancel);
        }
    }

    /// <summary>Sends a list while it is being collected: one object with all names, or one object for each part and an empty one at the end.</summary>
    private async Task<IResult> ListAsync(HttpContext http, string member, string unasked, Func<CancellationToken, IAsyncEnumerable<IReadOnlyList<string>?>> list)
    {
        if (gateway.Resolve(RequestPath.Of(http).Type, bucket: string.Empty, out _) is { } unknown) return unknown;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        var asked = http.Request.Query.First(member);
        if (asked is not ("true" or "stream")) return new Answer(StatusCodes.Status200OK, Negotiation.Json, Encoding.UTF8.GetBytes(unasked));
        var (prefix, left) = (http.Request.Query.First("prefix") ?? string.Empty, int.MaxValue);
        if (http.Request.Query.First("limit") is { } limit && !(int.TryParse(limit, NumberStyles.None, CultureInfo.InvariantCulture, out left) && left > 0))
            return Refusal.BadParameter("'limit' must be an integer of 1 or more.");
        http.Response.ContentType = Negotiation.Json;
        if (HttpMethods.IsHead(http.Request.Method)) return Results.Empty;

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        if (http.Request.Query.ContainsKey("timeout")) deadline.CancelAfter(parameters.Timeout);
        using var json = new JsonBuffer();
        var (begin, isStream, isFirst) = (Encoding.UTF8.GetBytes($"{{\"{member}\":["), asked == "stream", true);
        try
        {
            if (!isStream) json.Raw(begin);
            await foreach (var part in list(deadline.Token).WithCancellation(deadline.Token))
            {
                // A partition has no reachable replica, and an incomplete list would look like a complete one.
                if (part is null)
                    return Break(http, Refusal.Again("listing-incomplete", "Some keys have no reachable replica, so the list would be incomplete. Try again later.", TimeSpan.FromSeconds(5)));
                var names = part.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Take(left).ToList();
                if (names.Count == 0) continue;
                if (isStream) json.Raw(begin);
                isFirst |= isStream;
                foreach (var name in names)
                {
                    if (!isFirst) json.Raw((byte)',');
                    isFirst = false;
                    json.String(name);
                    if (json.Length >= StepBytes) await SendAsync(http, json);
                }

                if (isStream) await SendAsync(http, json.Raw("]}"u8));
                left -= names.Count;
                if (left == 0) break;
            }
        }
        catch (OperationCanceledException) when (!http.RequestAborted.IsCancellationRequested)
        {
            return Break(http, Refusal.Again("timed-out", "request timed out"));
        }

        if (isStream) json.Raw(begin);
        json.Raw("]}"u8);
        if (isStream || http.Response.HasStarted) await SendAsync(http, json);
        else await new Answer(StatusCodes.Status200OK, Negotiation.Json, json.Written).ExecuteAsync(http);
        return Results.Empty;
    }

    private static async Task SendAsync(HttpContext http, JsonBuffer json)
    {
        await http.Response.BodyWriter.WriteAsync(json.Written, http.RequestAborted);
        json.Clear();
    }

    private static IResult Break(HttpContext http, Refusal refusal)
    {
        if (!http.Response.HasStarted) return refusal;

        // Aborting the connection shows the client that the list is incomplete.
        http.Abort();
        return Results.Empty;
    }
}
