using System.Net;
using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests;

/// <summary>Stands in for a node and passes requests on to it. A test can act or answer at the moment of a request.</summary>
internal sealed class HttpRelay : IDisposable
{
    private readonly PortLease _port = PortLease.Take();
    private readonly HttpListener _listener = new();
    private readonly HttpClient _client = new();
    private readonly Uri _node;

    public HttpRelay(ClusterNode node, Intercept intercept)
    {
        _node = node.Url;
        _listener.Prefixes.Add(Url.AbsoluteUri);
        _listener.Start();
        _ = AcceptAsync(intercept);
    }

    /// <summary>Returns the body of the answer. An <see cref="IOException"/> makes it a 502, as if the answer was lost.</summary>
    /// <remarks>An <see cref="HttpRequestException"/> with a status makes it a refusal, whose problem is the message.</remarks>
    /// <param name="request">The method, the path and the body, with spaces in between.</param>
    /// <param name="forward">Sends the request to the node, and returns its answer.</param>
    public delegate Task<string> Intercept(string request, Func<Task<string>> forward);

    public Uri Url => new($"http://127.0.0.1:{_port.Port}");

    public void Dispose()
    {
        _listener.Close();
        _client.Dispose();
        _port.Dispose();
    }

    private async Task AcceptAsync(Intercept intercept)
    {
        // The task fails when the test ends.
        while (true) _ = ServeAsync(await _listener.GetContextAsync(), intercept);
    }

    private async Task ServeAsync(HttpListenerContext http, Intercept intercept)
    {
        using var reader = new StreamReader(http.Request.InputStream);
        var body = await reader.ReadToEndAsync();
        var answer = string.Empty;
        try
        {
            answer = await intercept($"{http.Request.HttpMethod} {http.Request.RawUrl} {body}", () => ForwardAsync(http, body));
        }
        catch (HttpRequestException refusal) when (refusal.StatusCode is { } status)
        {
            http.Response.StatusCode = (int)status;
            http.Response.ContentType = "application/problem+json";
            answer = refusal.Message;
        }
        catch (Exception lost) when (lost is IOException or HttpRequestException)
        {
            http.Response.StatusCode = (int)HttpStatusCode.BadGateway;
        }

        http.Response.Close(Encoding.UTF8.GetBytes(answer), willBlock: false);
    }

    private async Task<string> ForwardAsync(HttpListenerContext http, string body)
    {
        var asItIs = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var url = new Uri($"http://{_node.Authority}{http.Request.RawUrl}", asItIs);
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.HttpMethod), url);
        if (body.Length > 0) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        foreach (var name in (string[])["Accept", "Authorization"])
        {
            if (http.Request.Headers[name] is { } value) request.Headers.TryAddWithoutValidation(name, value);
        }

        using var response = await _client.SendAsync(request);
        http.Response.StatusCode = (int)response.StatusCode;
        http.Response.ContentType = response.Content.Headers.ContentType?.ToString();

        // Backup and restore connect to the addresses of the members.
        return (await response.Content.ReadAsStringAsync()).Replace(_node.Authority, Url.Authority, StringComparison.Ordinal);
    }
}
