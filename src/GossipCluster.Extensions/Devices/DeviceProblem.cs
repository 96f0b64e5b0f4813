using System.Globalization;
using System.Text.Json.Nodes;
using GossipCluster.Json.Devices.Requests;
using Microsoft.AspNetCore.Http;

namespace GossipCluster.Extensions.Devices;

/// <summary>An error that a device gets (RFC 9457). It says nothing about the cluster's nodes, addresses or settings.</summary>
internal sealed record DeviceProblem(int Status, string Title, string Detail, int RetrySeconds = 0)
{
    public static readonly DeviceProblem NotSignedIn = new(401, "not-signed-in", "The request has no signed-in user with a name.");

    public static readonly DeviceProblem BadUser =
        new(403, "not-allowed", "The name of a user must have at most 256 bytes, and no control characters.");

    public static readonly DeviceProblem NotAllowed = new(403, "not-allowed", "This user may not sync this bucket.");

    public static readonly DeviceProblem BadBucket = new(
        400, "bad-bucket", "The query must name one bucket of 1 to 1,024 bytes, without control characters or the segments '.' and '..'.");

    public static readonly DeviceProblem OnlyBasicSteps =
        new(400, "bad-sync", "A rule of this endpoint knows only basic steps. Its developer can pass OfflineStepSet.Extended to Refusing.");

    public static readonly DeviceProblem OwnAccess = new(400, "bad-sync", "A device cannot send the member access.");

    public static readonly DeviceProblem NotJson =
        new(415, "content-type-not-supported", "The body must be application/json, and not compressed.");

    public static readonly DeviceProblem TooLarge =
        new(413, "body-too-large", $"The body is larger than {SyncRequest.BytesMax} bytes. Send fewer changes.");

    public static readonly DeviceProblem TooManyOpen = TooMany("This user has too many requests open.");

    public static readonly DeviceProblem TooManyWaiting = TooMany("This user has too many requests that wait. Ask without wait.");

    public static readonly DeviceProblem TooManyBytes = TooMany("This user has too many large requests open.");

    public static readonly DeviceProblem Unavailable = new(503, "unavailable", "The server cannot sync now. Try again later.", 1);

    public static DeviceProblem TooFast(int retrySeconds) => TooMany("This user syncs too often.") with { RetrySeconds = retrySeconds };

    public Task SendAsync(HttpResponse response)
    {
        response.StatusCode = Status;
        response.ContentType = "application/problem+json";
        if (RetrySeconds > 0) response.Headers.RetryAfter = RetrySeconds.ToString(CultureInfo.InvariantCulture);

        var json = new JsonObject { ["title"] = Title, ["status"] = Status, ["detail"] = Detail };
        return response.WriteAsync(json.ToJsonString(), response.HttpContext.RequestAborted);
    }

    private static DeviceProblem TooMany(string detail) => new(429, "too-many-requests", detail, 1);
}
