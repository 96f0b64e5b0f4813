using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;

namespace GossipCluster.Offline.Tests;

/// <summary>The network between devices and their application.</summary>
public sealed class Link() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    public ConcurrentQueue<JsonObject> Requests { get; } = [];

    /// <summary>Answers in place of the application, unless it returns null.</summary>
    public Func<JsonObject, HttpResponseMessage?>? Proxy { get; set; }

    /// <summary>Runs before each request.</summary>
    public Func<Task>? Before { get; set; }

    public bool LosesReplies { get; set; }

    public static HttpResponseMessage Answer(int status, string body = "") =>
        new((HttpStatusCode)status) { Content = new StringContent(body) };

    /// <summary>A <see cref="Proxy"/> that imitates a server of version 0.5.</summary>
    public static HttpResponseMessage? RefuseVersion2(JsonObject request) => (int?)request["version"] == 1
        ? null
        : new(HttpStatusCode.BadRequest)
        {
            Content = new StringContent("""{"title":"unsupported-version","status":400}""", null, "application/problem+json"),
        };

    /// <summary>A <see cref="Proxy"/> that imitates a server of version 0.6.</summary>
    public static HttpResponseMessage? RefuseVersion3(JsonObject request) => (int?)request["version"] == 3 ? RefuseVersion2(request) : null;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Before is { } before) await before();

        var body = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsObject();
        var answer = Proxy?.Invoke(body);
        Requests.Enqueue(body);
        answer ??= await base.SendAsync(request, cancellationToken);
        if (!LosesReplies) return answer;

        answer.Dispose();
        throw new HttpRequestException("The reply is lost.");
    }
}
