using System.Net.Http.Headers;
using System.Net.Sockets;

namespace GossipCluster.Client;

/// <summary>The connections of a client to its nodes.</summary>
/// <remarks>
/// With several addresses, every connection may take long, because <see cref="NodeRotation"/> finds a silent node. A single address can
/// have a dead node behind it, so the first attempts give up soon.
/// </remarks>
internal sealed class Connections : IDisposable
{
    private static readonly TimeSpan PatientConnectTimeout = TimeSpan.FromSeconds(30);

    public Connections(GossipClusterClientOptions options)
    {
        var patience = options.HasConnectTimeout ? options.ConnectTimeout : PatientConnectTimeout;
        var isSingle = options is { Handler: null, Nodes.Count: 1 };
        Patient = Create(options, patience, Timeout.InfiniteTimeSpan);
        Pooled = isSingle && !options.HasConnectTimeout ? Create(options, options.ConnectTimeout, Timeout.InfiniteTimeSpan) : Patient;
        Unpooled = isSingle ? Create(options, options.ConnectTimeout, TimeSpan.Zero) : Patient;
    }

    public HttpClient Pooled { get; }

    /// <summary>A Kubernetes service chooses the node for each connection, so a retry over an open one would reach the same node.</summary>
    public HttpClient Unpooled { get; }

    /// <summary>Waits for a connection on a slow network, where the others would give up every time.</summary>
    public HttpClient Patient { get; }

    /// <summary>Chooses the connections for an attempt.</summary>
    /// <param name="mayWait">True if waiting for this node promises more than a further attempt.</param>
    /// <param name="isRepeat">True if the request has tried this address before.</param>
    public HttpClient For(bool mayWait, bool isRepeat)
    {
        if (mayWait && Patient != Pooled) return Patient;
        return isRepeat ? Unpooled : Pooled;
    }

    public void Dispose()
    {
        Pooled.Dispose();
        Unpooled.Dispose();
        Patient.Dispose();
    }

    private static HttpClient Create(GossipClusterClientOptions options, TimeSpan connectTimeout, TimeSpan connectionLifetime)
    {
        var http = new HttpClient(new Decompression(new ConnectionErrors(options.Handler?.Invoke() ?? new SocketsHttpHandler
        {
            ConnectTimeout = connectTimeout,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
            PooledConnectionLifetime = connectionLifetime,
            UseCookies = false,
            AllowAutoRedirect = false,
            SslOptions = { RemoteCertificateValidationCallback = options.CertificateCheck },
            UseProxy = false,
        })))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

        // Each request would copy a parsed header.
        http.DefaultRequestHeaders.TryAddWithoutValidation("Accept", $"application/json, {Problem.MediaType}");

        // A token from a file often ends with a line break.
        if (options.Token is { } token) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        return http;
    }

    /// <summary>.NET throws a socket exception if a connection is reset while it opens. To callers it is a failed connection.</summary>
    private sealed class ConnectionErrors(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (SocketException reset)
            {
                throw new HttpRequestException(HttpRequestError.ConnectionError, reset.Message, reset);
            }
        }
    }
}
