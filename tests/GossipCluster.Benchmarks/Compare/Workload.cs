using System.Net.Http.Headers;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>A kind of load. Each connection sends one request at a time, to a random one of the given number of keys.</summary>
internal sealed record Workload(string Name, int Connections, int OperationsInRequest, Func<int, HttpRequestMessage> Request)
{
    public const string LargeKey = "large-key";
    public const string OneElement = "one-element";

    public static IReadOnlyList<Workload> All { get; } =
    [
        new("write", 64, 1, Increment),
        new("read", 64, 1, keys => new HttpRequestMessage(HttpMethod.Get, PathOf("counters", keys))),
        new("set-add", 64, 1, keys => Post(PathOf("sets", keys), Invariant($$"""{"add":"element-{{Random.Shared.Next(16):00000000}}"}"""))),
        new("patch", 64, 1, Patch),
        new("ticket-read", 64, 1, Tickets.Read) { NeedsTickets = true },
        new("ticket-patch", 64, 1, Tickets.Patch) { NeedsTickets = true },
        new("edit", 16, 1, Increment) { ClientCall = nameof(ClientEdits.OfMember) },
        new("typed-increment", 16, 1, Increment) { ClientCall = nameof(ClientEdits.OfIncrement) },
        new(OneElement, 0, 1, Increment),
        new("batch", 16, 100, keys => Increments(Enumerable.Range(0, 100).Select(_ => Random.Shared.Next(keys)))),
        new("one-writer", 1, 1, Increment),
        new("set", 64, 1, Increment) { Command = "SET" },
        new("one-set", 1, 1, Increment) { Command = "SET" },
        new("pipeline", 64, 16, Increment) { Command = "SET" },
        new("get", 64, 1, Increment) { Command = "GET" },
        new("get-pipeline", 64, 16, Increment) { Command = "GET" },
        new("idle", 0, 1, Increment),
        new(LargeKey, 0, 1, Increment),
    ];

    /// <summary>The command that is sent to the Redis port of the first node; null for HTTP requests.</summary>
    public string? Command { get; init; }

    /// <summary>The method of <see cref="ClientEdits"/> that makes the calls; null for requests without the .NET client.</summary>
    public string? ClientCall { get; init; }

    /// <summary>True if the requests go to <see cref="Tickets"/>, which must be stored first.</summary>
    public bool NeedsTickets { get; init; }

    public static Workload Named(string name) => All.FirstOrDefault(one => one.Name == name) ?? throw new ArgumentException($"There is no workload '{name}'.", nameof(name));

    public static HttpRequestMessage Increments(IEnumerable<int> keys) => Post(
        "/batch", $$"""{"operations":[{{string.Join(',', keys.Select(key => Invariant($$$"""{"type":"counters","bucket":"bench","key":"key-{{{key}}}","op":{"increment":1}}""")))}}]}""");

    /// <summary>Steps that build a set of a million elements, and delete it again.</summary>
    public static IEnumerable<(string Name, Func<HttpRequestMessage> Request)> OnLargeKey()
    {
        const string Path = "/types/sets/buckets/bench/datatypes/large";
        const string Write = $"{Path}?w=all&timeout=30000";
        for (var part = 0; part < 10; part++)
        {
            var elements = Elements(part);
            yield return ("add 100,000 elements", () => Post(Write, $$"""{"add_all":[{{elements}}]}"""));
        }

        yield return ("read the set", () => new HttpRequestMessage(HttpMethod.Get, $"{Path}?timeout=30000"));
        yield return ("remove 100,000 elements", () => Post(Write, $$"""{"remove_all":[{{Elements(0)}}]}"""));
        yield return ("add one, with `returnbody`", () => Post($"{Write}&returnbody=true", """{"add":"one"}"""));
        yield return ("delete the set", () => new HttpRequestMessage(HttpMethod.Delete, Write.Replace("datatypes", "keys", StringComparison.Ordinal)));

        static string Elements(int part) => string.Join(',', Enumerable.Range(part * 100_000, 100_000).Select(i => Invariant($"\"element-{i * 7_919L % 10_000_019:D7}\"")));
    }

    private static HttpRequestMessage Increment(int keys) => Post(PathOf("counters", keys), """{"increment":1}""");

    private static HttpRequestMessage Patch(int keys)
    {
        var path = Invariant($"/types/documents/buckets/bench/documents/key-{Random.Shared.Next(keys)}");
        var json = Invariant($$"""{"state":"open","total":{{Random.Shared.Next(1_000)}}}""");
        return new(HttpMethod.Patch, path) { Content = new StringContent(json, new MediaTypeHeaderValue("application/merge-patch+json")) };
    }

    private static string PathOf(string type, int keys) => Invariant($"/types/{type}/buckets/bench/datatypes/key-{Random.Shared.Next(keys)}");

    private static HttpRequestMessage Post(string path, string json) => new(HttpMethod.Post, path) { Content = new StringContent(json, new MediaTypeHeaderValue("application/json")) };
}
