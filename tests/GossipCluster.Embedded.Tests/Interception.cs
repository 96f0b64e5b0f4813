using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests;

/// <summary>Lets a test delay, drop or answer requests. It gets the address with the body, and a function that sends the request.</summary>
internal sealed class Interception(Interception.Handler handle, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    public delegate Task<HttpResponseMessage> Handler(string request, Func<Task<HttpResponseMessage>> send);

    /// <summary>A client that repeats no request by itself.</summary>
    public static GossipClusterClient ClientOf(InMemoryNode node, Handler handle)
    {
        var options = ((GossipClusterClient)node.Client).Options;
        return new(options with { Handler = () => new Interception(handle, options.Handler!()), SingleAddressAttempts = 1 });
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? null : await request.Content.ReadAsStringAsync(cancellationToken);
        return await handle($"{request.Method} {request.RequestUri} {body}", () =>
        {
            // The client may have given up, and disposed of its request.
            var copy = new HttpRequestMessage(request.Method, request.RequestUri);
            if (body is not null) copy.Content = new StringContent(body, request.Content!.Headers.ContentType);
            foreach (var (name, values) in request.Headers) copy.Headers.TryAddWithoutValidation(name, values);
            return base.SendAsync(copy, CancellationToken.None);
        });
    }
}
