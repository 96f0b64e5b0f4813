using System.Net;

namespace GossipCluster.Node.Embedding;

/// <summary>Applies <see cref="SettingSpelling"/> to the errors that the application gets from its node.</summary>
/// <remarks>Only to those about the node's limits and state. Other errors repeat the data of the request.</remarks>
internal sealed class SpellingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        var isAboutNode = response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable;
        if (!isAboutNode || response.Content.Headers.ContentEncoding.Count > 0) return response;

        using var original = response.Content;
        var text = await original.ReadAsStringAsync(cancellationToken);
        response.Content = new StringContent(SettingSpelling.Of(text), original.Headers.ContentType);
        return response;
    }
}
