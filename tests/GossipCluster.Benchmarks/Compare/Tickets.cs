using System.Net.Http.Headers;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>Documents of 2 kB, in a bucket type whose values are in memory or on disk.</summary>
internal static class Tickets
{
    private const string Type = "/types/tickets";
    private const int TextLength = 2000;

    public static HttpRequestMessage Declare(bool isOnDisk)
    {
        var storage = isOnDisk ? ",\"storage\":\"disk\"" : null;
        return WithBody(HttpMethod.Put, Type, $$"""{"props":{"datatype":"document"{{storage}} } }""");
    }

    public static HttpRequestMessage Put(int key)
    {
        var text = new Random(key).GetString("abcdefghijklmnopqrstuvwxyz ", TextLength);
        return WithBody(HttpMethod.Put, PathOf(key), $$"""{"state":"open","views":0,"text":"{{text}}"}""");
    }

    public static HttpRequestMessage Read(int keys) => new(HttpMethod.Get, PathOf(Random.Shared.Next(keys)));

    public static HttpRequestMessage Patch(int keys)
    {
        var json = Invariant($$"""{"views":{{Random.Shared.Next(1_000)}}}""");
        return WithBody(HttpMethod.Patch, PathOf(Random.Shared.Next(keys)), json, "application/merge-patch+json");
    }

    private static string PathOf(int key) => Invariant($"{Type}/buckets/bench/documents/key-{key}");

    private static HttpRequestMessage WithBody(HttpMethod method, string path, string json, string mediaType = "application/json") =>
        new(method, path) { Content = new StringContent(json, new MediaTypeHeaderValue(mediaType)) };
}
