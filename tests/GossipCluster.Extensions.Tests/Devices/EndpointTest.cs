using System.Security.Claims;
using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions.Tests.Devices;

/// <summary>An application with the endpoint for devices. It signs in whomever the header <c>User</c> names.</summary>
public abstract class EndpointTest : ApplicationTest, IAsyncLifetime
{
    protected const string Register = """{"version":1,"device":"till"}""";
    protected const string Everything = """{"version":1,"device":"till","ranges":[{"prefix":"","tags":[]}]}""";
    protected const string Sale = """[{"key":"tea","op":{"default":{"":{}},"increment":{"/sold":1}}}]""";

    protected WebApplication App { get; private set; } = null!;

    protected HttpClient Http { get; set; } = null!;

    protected OfflineAccess Access { get; set; } = OfflineAccess.Write;

    public async ValueTask InitializeAsync() => await Node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);

    public async ValueTask DisposeAsync()
    {
        Http?.Dispose();
        if (App is not null) await App.StopAsync(CancellationToken.None);
        if (App is not null) await App.DisposeAsync();
        Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>The first changes of a run.</summary>
    protected static string Upload(string mark, params string[] changes)
    {
        var numbered = changes.Select((operations, i) =>
            $$"""{"run":"00000000000000aa","start":1,"number":{{i + 1}},"operations":{{operations}}}""");
        return $$"""{"version":1,"device":"till","mark":"{{mark}}","epoch":0,"changes":[{{string.Join(',', numbered)}}]}""";
    }

    /// <summary>Waits until an empty bucket gets a document.</summary>
    protected static string Wait(string mark) =>
        $$"""{"version":1,"device":"till","mark":"{{mark}}","epoch":0,"wait":60,"ranges":[{"prefix":"","sum":"0000000000000000"}]}""";

    protected async Task MapAsync(OfflineEndpointOptions? options = null, Func<OfflineRequest, ValueTask<OfflineAccess>>? authorize = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Services.AddRouting().AddSingleton(Node.Client).AddSingleton<ILoggerProvider>(Log);
        await MapAsync(builder, options, authorize);
        Http = App.GetTestClient();
    }

    protected Task MapAsync(
        WebApplicationBuilder builder, OfflineEndpointOptions? options, Func<OfflineRequest, ValueTask<OfflineAccess>>? authorize)
    {
        App = builder.Build();
        App.Use((http, next) =>
        {
            if (http.Request.Headers["User"] is [{ } name]) http.User = new(new ClaimsIdentity([new Claim("sub", name)], "test"));
            return next(http);
        });
        App.MapGossipOffline("/sync", "shops", authorize ?? (_ => ValueTask.FromResult(Access)), options);
        return App.StartAsync(Cancel);
    }

    protected async Task<string> RegisterAsync(string user = "ann") => (string)(await SyncAsync(Register, user)).Json["mark"]!;

    protected Task<Reply> SyncAsync(string json, string? user = "ann", string query = "bucket=north") =>
        SendAsync(new StringContent(json, Encoding.UTF8, "application/json"), user, query, Cancel);

    protected async Task<Reply> SendAsync(HttpContent body, string? user, string query, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/sync?{query}") { Content = body };
        if (user is not null) request.Headers.Add("User", user);
        using var response = await Http.SendAsync(request, cancel);
        var json = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancel))!;
        return new Reply((int)response.StatusCode, json, response.Headers.RetryAfter?.Delta);
    }

    /// <summary>Sends a request for the bucket directly to the node.</summary>
    protected async Task<string> AskNodeAsync(string method, string path, string? json = null) =>
        (await ((GossipClusterClient)Node.Client).JsonAsync(new(method), $"/types/shops/buckets/north/{path}", json, Cancel)).ToString();

    protected sealed record Reply(int Status, JsonNode Json, TimeSpan? RetryAfter)
    {
        public string Summary => $"{Status} {Json["title"]}".TrimEnd();

        /// <summary>For each processed change of the first run: <c>applied</c>, or the error.</summary>
        public IEnumerable<string> Outcomes =>
            from number in Enumerable.Range(1, (int)Run["last"]!)
            let span = Run["refused"]?.AsArray().FirstOrDefault(span => (int)span!["first"]! <= number && number <= (int)span["last"]!)
            select (string?)span?["error"] ?? "applied";

        public JsonNode Run => Json["outcomes"]?["runs"]?[0] ?? throw new InvalidOperationException($"No outcomes in {Json}");
    }
}
