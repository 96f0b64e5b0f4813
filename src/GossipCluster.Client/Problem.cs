using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The content of an error answer: problem details (RFC 9457), or plain text from servers that do not send those.</summary>
/// <param name="Title">The error code for programs; null for plain text.</param>
/// <param name="Sentence">The error message for people.</param>
internal sealed record Problem(string? Title, string Sentence)
{
    /// <summary>The media type. The client accepts it with every request.</summary>
    public const string MediaType = "application/problem+json";

    /// <summary>The title if a key does not exist.</summary>
    public const string NotFound = "not-found";

    /// <summary>The title if a key does not meet the condition of a write.</summary>
    public const string ConditionFailed = "condition-failed";

    /// <summary>The title if a document does not meet a guard.</summary>
    public const string GuardFailed = "guard-failed";

    /// <summary>A guard has failed that only one primary has checked.</summary>
    public const string LocalGuardFailed = "local-guard-failed";

    /// <summary>The title if a write would break a unique index.</summary>
    public const string DuplicateValue = "duplicate-value";

    /// <summary>The cluster has nodes that would not understand the write.</summary>
    public const string OlderNodes = "older-nodes";

    /// <summary>The title if a document lacks the object, integer or array that a step needs.</summary>
    public const string DocumentMismatch = "document-mismatch";

    /// <summary>The title if a bucket type does not exist.</summary>
    public const string UnknownType = "unknown-bucket-type";

    /// <summary>The title if no index fits a query.</summary>
    public const string NoSuchIndex = "no-such-index";

    /// <summary>The title if a limit has too little stock.</summary>
    public const string LimitReached = "limit-reached";

    /// <summary>The title if the node cannot serve now and has done nothing, so that another node can be tried.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>The title if an idempotency key is too old. The write may have been applied when it was sent before.</summary>
    public const string IdExpired = "idempotency-key-expired";

    /// <inheritdoc cref="GossipClusterException.IsSoldOut"/>
    public bool IsSoldOut { get; private init; }

    /// <inheritdoc cref="GossipClusterException.MissingIndex"/>
    public string? MissingIndex { get; private init; }

    /// <summary>True if a scan was refused because of its budget.</summary>
    public bool IsOverBudget { get; private init; }

    /// <summary>True if the node says that it has not applied the write, although the title leaves that open.</summary>
    public bool IsUnapplied { get; private init; }

    /// <summary>True if the node has passed the write to another one, which then became unreachable.</summary>
    public bool IsCoordinatorLost { get; private init; }

    /// <summary>True if a key does not exist. Servers that do not send problem details say that in a JSON body.</summary>
    public bool IsMissingKey => Title == NotFound || (Title is null && Sentence.Contains("\"notfound\"", StringComparison.Ordinal));

    /// <summary>True if the answer is HTML, which a node never sends to a request for JSON.</summary>
    public static bool IsWebPage(HttpResponseMessage response) => response.Content.Headers.ContentType?.MediaType == "text/html";

    /// <summary>Reads the problem from an error answer.</summary>
    public static async Task<Problem> OfAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        var body = (await response.Content.ReadAsStringAsync(cancel)).TrimEnd('\n');
        if (!response.IsSuccessStatusCode && (IsWebPage(response) || body.Length == 0)) return OfOtherServer(response);
        if (response.Content.Headers.ContentType?.MediaType != MediaType) return new Problem(null, body);
        try
        {
            using var json = JsonDocument.Parse(body);
            return new Problem(TextOf(json.RootElement, "title"), TextOf(json.RootElement, "detail") ?? body)
            {
                IsSoldOut = TextOf(json.RootElement, "stock") == "sold-out",
                MissingIndex = TextOf(json.RootElement, "title") == NoSuchIndex ? TextOf(json.RootElement, "index") : null,
                IsOverBudget = TextOf(json.RootElement, "title") == NoSuchIndex && json.RootElement.TryGetProperty("budget", out _),
                IsCoordinatorLost = TextOf(json.RootElement, "coordinator") == "lost",
                IsUnapplied = json.RootElement.ValueKind == JsonValueKind.Object
                    && json.RootElement.TryGetProperty("applied", out var applied) && applied.ValueKind == JsonValueKind.False,
            };
        }
        catch (JsonException)
        {
            // A proxy between client and node may have cut the body. Show what arrived.
            return new Problem(null, body);
        }
    }

    private static Problem OfOtherServer(HttpResponseMessage response)
    {
        var status = $"{(int)response.StatusCode} {response.ReasonPhrase}".TrimEnd();
        var cause = IsWebPage(response) ? "with a web page. It comes from a proxy or another server, not from a node" : "without a reason";
        return new Problem(null, $"{response.RequestMessage?.RequestUri?.Authority} answered {status} {cause}.");
    }

    private static string? TextOf(JsonElement problem, string name) =>
        problem.ValueKind == JsonValueKind.Object && problem.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
