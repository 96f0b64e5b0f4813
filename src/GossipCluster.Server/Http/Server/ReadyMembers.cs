using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Server;

/// <summary>Finds a member that is ready by sending <c>/health/ready</c> to all of them. All requests use the result for a short time.</summary>
internal sealed class ReadyMembers(MemberAddresses addresses, RelayClient client, TimeProvider clock)
{
    // Longer than a busy member needs to answer a health check.
    public static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan UseFor = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Task<Uri?>? _search;
    private long _searchedAt;

    /// <summary>The first member that reports to be ready; null if none does in time.</summary>
    public Task<Uri?> FindAsync()
    {
        lock (_lock)
        {
            if (_search is { IsCompleted: false } || (_search is not null && clock.GetElapsedTime(_searchedAt) < UseFor)) return _search;
            _searchedAt = clock.GetTimestamp();
            return _search = SearchAsync();
        }
    }

    /// <summary>Discards the result because the member did not accept a request. The next request starts a new search.</summary>
    public void Forget()
    {
        lock (_lock) _search = null;
    }

    private async Task<Uri?> SearchAsync()
    {
        using var timeout = new CancellationTokenSource(SearchTimeout, clock);
        var questions = addresses.All.Select(member => AskAsync(member, timeout.Token)).ToList();
        while (questions.Count > 0)
        {
            var answered = await Task.WhenAny(questions);
            if (await answered is { } ready) return ready;
            questions.Remove(answered);
        }

        return null;
    }

    private async Task<Uri?> AskAsync(Uri member, CancellationToken cancel)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(member, "/health/ready"));
            using var response = await client.Invoker.SendAsync(request, cancel);
            return response.IsSuccessStatusCode ? member : null;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }
}

/// <summary>The HTTP client for requests to other members.</summary>
/// <param name="certificates">Decides which certificates of members are accepted; null for the rules of the system.</param>
/// <param name="connectTimeout">How long a member may take to accept a connection; null for the defaults.</param>
internal sealed class RelayClient(HttpCertificate? certificates = null, TimeSpan? connectTimeout = null) : IDisposable
{
    public HttpMessageInvoker Invoker { get; } =
        Create(certificates, connectTimeout ?? ReadyMembers.SearchTimeout, Timeout.InfiniteTimeSpan);

    /// <summary>
    /// For requests that no other member can answer. It keeps connections only briefly: on an old
    /// one, a machine that is gone would look like a node that hangs.
    /// </summary>
    public HttpMessageInvoker ToNamedNode { get; } =
        Create(certificates, connectTimeout ?? TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(1));

    /// <summary>The same for a node that the links reach. It is alive, so a slow connection is worth the wait.</summary>
    public HttpMessageInvoker ToReachableNode { get; } =
        Create(certificates, connectTimeout ?? TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(1));

    public void Dispose()
    {
        Invoker.Dispose();
        ToNamedNode.Dispose();
        ToReachableNode.Dispose();
    }

    private static HttpMessageInvoker Create(HttpCertificate? certificates, TimeSpan connect, TimeSpan reuse) => new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectTimeout = connect,
        PooledConnectionLifetime = reuse,
        UseCookies = false,
        UseProxy = false,
        SslOptions = { RemoteCertificateValidationCallback = certificates is null ? null : certificates.Accepts },
    });
}
