using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Tests.Reference;
using Microsoft.AspNetCore.Routing;

namespace GossipCluster.Node.Tests.Released;

/// <summary>The routes of the HTTP API, with their parameters, headers and JSON members, and the titles of problems.</summary>
[Slow]
public sealed partial class ReleasedHttpTests(WatchedServer server) : IClassFixture<WatchedServer>
{
    private const string Watch = "/types/{type}/buckets/{bucket}/watch GET answers 200";

    private static readonly string Source = string.Concat(Directory
        .EnumerateDirectories(Path.Combine(ReferencePages.Repository, "src")).SelectMany(Directory.EnumerateDirectories)
        .Where(folder => Path.GetExtension(Path.GetDirectoryName(folder)) is ".Server" or ".Node")
        .Where(folder => Path.GetFileName(folder) is "Http" or "Security" or "Extras")
        .SelectMany(folder => Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)).Select(File.ReadAllText));

    [Fact]
    public async Task The_HTTP_API_only_grows()
    {
        List<string> routes =
        [
            .. from endpoint in server.Endpoints
               from method in endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods
               where !IsFileOfALibrary(endpoint)
               select $"{WatchedServer.RouteOf(endpoint)} {method}",
        ];

        var seen = await new HttpTour(server).RunAsync();

        var titles = ProblemTitles().Matches(Source).Select(title => $"problem {title.Groups["title"]}");
        string[] lines = [.. routes, .. seen, .. RareMembers(), .. titles];
        ReleasedList.AssertIs("http.txt", lines);
        var words = lines.SelectMany(line => line.Split([' ', '.', ':', '[', '"'])).ToHashSet();
        string[] missed =
        [
            .. routes.Where(route => !route.EndsWith(" HEAD", StringComparison.Ordinal))
                .Where(route => !seen.Any(line => line.StartsWith(route + ' ', StringComparison.Ordinal))),
            .. MembersInTheCode().Where(member => !words.Contains(member)),
        ];
        Assert.True(missed.Length == 0, $"Add requests to HttpTour.txt that use: {string.Join(", ", missed.Distinct())}");
    }

    private static bool IsFileOfALibrary(RouteEndpoint endpoint) => Path.GetExtension(endpoint.RoutePattern.RawText) is ".js" or ".svg";

    /// <summary>What a request cannot cause in a sample: the state of a node in trouble, and the positions of a feed.</summary>
    private static IEnumerable<string> RareMembers() =>
    [
        .. MembersOf(Sample.Of<NodeReport>(), string.Empty).Select(member => $"/cluster/report GET answers 200 {member}"),
        .. MembersOf(Sample.Of<NodeOverview>(), ".nodes[]").Select(member => $"/cluster/overview GET answers 200 {member}"),
        .. MembersOf(Sample.Of<Commands.Top.TopReport>(), string.Empty).Select(member => $"/cluster/top GET answers 200 {member}"),
        "/types/{type}/buckets/{bucket}/query GET answers 200 .partial: boolean",
        "/types/{type}/buckets/{bucket}/sync POST answers 200 .ranges[].documents[].too_large: boolean",
        "/types/{type}/buckets/{bucket}/datatypes/{key} POST answers 503 .coordinator: string",
        "/cluster/overview GET answers 200 .risk: string",
        "/batch POST answers 200 .results[].idempotency: string",
        "/cluster/backup/{n}/{partition} POST answers 200 .torn: boolean",
        "/cluster/backup/{n}/{partition} POST answers header GossipCluster-Idle",
        $"/types/{{type}}/buckets/{{bucket}}/datatypes/{{key}} POST answers header {Answer.IdempotencyStateHeader}",
        .. from id in (string?[])["a", null]
           from member in JsonMembers.OfEvents(Encoding.UTF8.GetString(WatchForm.Position(id)))
           select $"{Watch} {member}",
    ];

    private static List<string> MembersOf(object value, string path) =>
        JsonMembers.Of(Encoding.UTF8.GetString(Answer.Serialize(value)), path);

    /// <summary>The names in anonymous answers, in typed requests, and in JSON that is read or written by hand.</summary>
    private static IEnumerable<string> MembersInTheCode() =>
    [
        .. from type in typeof(Answer).Assembly.GetTypes()
           where type.Name.Contains("AnonymousType") || type.GetCustomAttribute<JsonUnmappedMemberHandlingAttribute>() is not null
           from property in type.GetProperties()
           where char.IsUpper(property.Name[0])
           select JsonNamingPolicy.SnakeCaseLower.ConvertName(property.Name),
        .. HandWrittenMembers().Matches(Source).Select(member => member.Groups["name"].Value),
    ];

    [GeneratedRegex("""(\(\s*[45]\d\d,|Again\()\s*"(?<title>[a-z-]+)",""", RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex ProblemTitles();

    [GeneratedRegex("""(Name|SequenceEqual)\("(?<name>\w+)"u8|"(?<name>\w+)" => Take""", RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex HandWrittenMembers();
}
