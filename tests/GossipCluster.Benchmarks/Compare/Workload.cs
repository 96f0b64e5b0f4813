using System.Net.Http.Headers;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>A kind of load. Each connection sends one request at a time, to a random one of the given number of keys.</summary>
internal sealed record Workload(string Name, int Connections, int OperationsInRequest, Func<int, HttpRequestMessage> Request)
{
    public static IReadOnlyList<Workload> All { get; } =
    [
        new("write", 64, 1, Increment),
        new("read", 64, 1, keys => new HttpRequestMessage(HttpMethod.Get, PathOf("counters", keys))),
        new("set-add", 64, 1, keys => Post(PathOf("sets", keys), Invariant($$"""{"add":"element-{{Random.Shared.Next(16):00000000}}"}"""))),
        new("batch", 16, 100, keys => Increments(Enumerable.Range(0, 100).Select(_ => Random.Shared.Next(keys)))),
        new("one-writer", 1, 1, Increment),
        new("idle", 0, 1, Increment),
    ];

    public static Workload Named(string name) => All.FirstOrDefault(one => one.Name == name) ?? throw new ArgumentException($"There is no workload '{name}'.", nameof(name));

    public static HttpRequestMessage Increments(IEnumerable<int> keys) => Post(
        "/batch", $$"""{"operations":[{{string.Join(',', keys.Select(key => Invariant($$$"""{"type":"counters","bucket":"bench","key":"key-{{{key}}}","op":{"increment":1}}""")))}}]}""");

    private static HttpRequestMessage Increment(int keys) => Post(PathOf("counters", keys), """{"increment":1}""");

    private static string PathOf(string type, int keys) => Invariant($"/types/{type}/buckets/bench/datatypes/key-{Random.Shared.Next(keys)}");

    private static HttpRequestMessage Post(string path, string json) => new(HttpMethod.Post, path) { Content = new StringContent(json, new MediaTypeHeaderValue("application/json")) };
}
