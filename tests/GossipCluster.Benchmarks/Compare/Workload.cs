using System.Net.Http.Headers;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>A kind of load. Each connection sends one request at a time.</summary>
internal sealed record Workload(string Name, int Connections, int OperationsInRequest, Func<HttpRequestMessage> Request)
{
    public const int KeyCount = 10_000;

    public static IReadOnlyList<Workload> All { get; } =
    [
        new("write", 64, 1, Increment),
        new("read", 64, 1, () => new HttpRequestMessage(HttpMethod.Get, PathOf("counters"))),
        new("set-add", 64, 1, () => Post(PathOf("sets"), Invariant($$"""{"add":"element-{{Random.Shared.Next(16):00000000}}"}"""))),
        new("batch", 16, 100, () => Increments(Enumerable.Range(0, 100).Select(_ => Random.Shared.Next(KeyCount)))),
        new("one-writer", 1, 1, Increment),
        new("idle", 0, 1, Increment),
    ];

    public static Workload Named(string name) => All.FirstOrDefault(one => one.Name == name) ?? throw new ArgumentException($"There is no workload '{name}'.", nameof(name));

    public static HttpRequestMessage Increments(IEnumerable<int> keys) => Post(
        "/batch", $$"""{"operations":[{{string.Join(',', keys.Select(key => Invariant($$$"""{"type":"counters","bucket":"bench","key":"key-{{{key}}}","op":{"increment":1}}""")))}}]}""");

    private static HttpRequestMessage Increment() => Post(PathOf("counters"), """{"increment":1}""");

    private static string PathOf(string type) => Invariant($"/types/{type}/buckets/bench/datatypes/key-{Random.Shared.Next(KeyCount)}");

    private static HttpRequestMessage Post(string path, string json) => new(HttpMethod.Post, path) { Content = new StringContent(json, new MediaTypeHeaderValue("application/json")) };
}
