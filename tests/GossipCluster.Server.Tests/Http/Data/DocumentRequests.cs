using System.Text;
using System.Text.Json;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>Requests for the key <c>k</c> in a new bucket of documents.</summary>
internal sealed class DocumentRequests(Uri address, string type = "documents") : IHttpNode
{
    public static readonly (string, string) Problems = ("Accept", "application/json, application/problem+json");

    public Uri Address => address;

    public string Bucket { get; } = $"{Guid.NewGuid():n}";

    public string Path => $"/types/{type}/buckets/{Bucket}";

    public static string ProblemOf(Reply reply) =>
        reply.Status < 400 ? reply.ToString() : $"{reply.Status} {JsonElement.Parse(reply.Body).GetProperty("title")}";

    public Task<Reply> ReadAsync(string key = "k") => this.GetAsync($"{Path}/documents/{key}");

    public async Task<string> TextAsync(string key = "k") => (await ReadAsync(key)).Body;

    public Task<Reply> PutAsync(string json, params (string, string)[] headers) => WriteAsync("PUT", "documents/k", json, headers);

    public Task<Reply> PatchAsync(string json, params (string, string)[] headers) => WriteAsync("PATCH", "documents/k", json, headers);

    public Task<Reply> EditAsync(string json, params (string, string)[] headers) => WriteAsync("POST", "datatypes/k", json, headers);

    public Task<Reply> DeleteAsync(params (string, string)[] headers) => WriteAsync("DELETE", "documents/k", string.Empty, headers);

    public Task<Reply> AtomicAsync(string operations, params (string, string)[] headers) =>
        WriteAsync("POST", "batch", $$"""{"operations":[{{operations}}]}""", headers);

    /// <summary>Sends one operation to <c>/batch</c>, and returns its result.</summary>
    public async Task<JsonElement> InBatchAsync(string members)
    {
        var body = $$"""{"operations":[{"type":"{{type}}","bucket":"{{Bucket}}","key":"k",{{members}}}]}""";
        return JsonElement.Parse((await this.PostAsync("/batch", body)).Body).GetProperty("results")[0];
    }

    public Task<Reply> WriteAsync(string method, string resource, string json, params (string, string)[] headers)
    {
        var contentType = method == "PATCH" ? "application/merge-patch+json" : "application/json";
        return this.SendAsync(method, $"{Path}/{resource}", Encoding.UTF8.GetBytes(json), contentType, [Problems, .. headers]);
    }
}
