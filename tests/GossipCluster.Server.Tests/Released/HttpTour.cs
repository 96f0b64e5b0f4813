using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Node.Tests.Http;
using Microsoft.Net.Http.Headers;

namespace GossipCluster.Node.Tests.Released;

/// <summary>Sends the requests of HttpTour.txt, and describes what the server has accepted, read and answered.</summary>
internal sealed class HttpTour(WatchedServer server)
{
    // These belong to HTTP itself, to browsers, proxies and libraries, or to this test.
    private static readonly HashSet<string> OtherHeaders = new(
        [
            .. typeof(HeaderNames).GetFields().Select(field => (string)field.GetValue(null)!)
                .Except(["Location", "Link", "ETag"]),
            "Sec-Fetch-Site", "X-Accel-Buffering", "X-Prometheus-Scrape-Timeout-Seconds",
            WatchedServer.RouteHeader, WatchedServer.ReadsHeader,
        ],
        StringComparer.OrdinalIgnoreCase);

    private readonly Dictionary<string, string> _variables = new() { ["$uuid"] = Guid.CreateVersion7().ToString() };

    public async Task<HashSet<string>> RunAsync()
    {
        HashSet<string> lines = [];
        foreach (var step in File.ReadLines(Path.Combine(ReleasedList.Folder, "HttpTour.txt")).Where(line => line is not ("" or ['#', ..])))
            lines.UnionWith(await SendAsync(_variables.Aggregate(step, (text, variable) => text.Replace(variable.Key, variable.Value))));
        return lines;
    }

    private async Task<IEnumerable<string>> SendAsync(string step)
    {
        var words = step.Split(' ', 5);
        var (status, method, accept, path, body) = (words[0], words[1], words[2], words[3], words.ElementAtOrDefault(4));

        // Without any query, the code does not look for parameters.
        var target = path.Contains('?') ? path : $"{path}?unused";
        var bytes = body is null ? null : Encoding.UTF8.GetBytes(body);
        var reply = await server.SendAsync(method, target, bytes, "application/json", ("Accept", AcceptOf(accept)));
        Assert.True(status == $"{reply.Status}", $"{step}\nwas answered with {reply}");

        if (reply.Token is { } context) _variables["$context"] = context;
        if (path == "/cluster/tokens" && method == "POST") _variables["$token"] = (string)JsonNode.Parse(reply.Body)!["id"]!;
        if (path.Contains("/sync?user=")) _variables["$mark"] = (string)JsonNode.Parse(reply.Body)!["mark"]!;
        return LinesOf(path, body, reply).Select(line => $"{reply.Header(WatchedServer.RouteHeader)} {method} {line}");
    }

    private static string AcceptOf(string word) => word switch
    {
        "json" => "application/json",
        "problem" => "application/json, application/problem+json",
        _ => "*/*",
    };

    private static IEnumerable<string> LinesOf(string path, string? body, Reply reply)
    {
        // What one route accepts and answers for a key depends on the data type.
        var type = path.Contains("/datatypes/") ? $" of {path.Split('/')[2]}" : null;
        var format = reply.Message.Content.Headers.ContentType?.MediaType;
        var members = format switch
        {
            "text/event-stream" => JsonMembers.OfEvents(reply.Body),
            [.., 'j', 's', 'o', 'n'] when path != "/openapi/v1.json" => JsonMembers.Of(reply.Body),
            _ => [],
        };
        var reads = reply.Header(WatchedServer.ReadsHeader)?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return
        [
            $"answers {reply.Status} {format}".TrimEnd(),
            .. members.Select(member => $"answers {reply.Status}{type} {member}"),
            .. reply.Message.Headers.Where(header => !OtherHeaders.Contains(header.Key)).Select(header => $"answers header {header.Key}"),
            .. JsonMembers.Of(body ?? string.Empty).Select(member => $"reads body{type} {member}"),
            .. from read in reads
               where read.Split(' ') is not ["header", var name] || !OtherHeaders.Contains(name)
               select $"reads {read}",
        ];
    }
}
