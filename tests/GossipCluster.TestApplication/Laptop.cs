using GossipCluster.Offline;

namespace GossipCluster.TestApplication;

/// <summary>The offline copy of one technician, and its connection to the <see cref="SyncEndpoint"/>.</summary>
internal sealed class Laptop : IAsyncDisposable
{
    private readonly Uplink _uplink;
    private readonly HttpClient _http;

    private Laptop(Uplink uplink, HttpClient http, OfflineCopy copy)
    {
        _uplink = uplink;
        _http = http;
        Copy = copy;
    }

    public OfflineCopy Copy { get; }

    public OfflineBucket Work => Copy.Bucket(SyncEndpoint.Bucket);

    public static async Task<Laptop> OpenAsync(Uri endpoint, string folder, string user, OfflineOptions options)
    {
        var uplink = new Uplink();
        var http = new HttpClient(uplink) { BaseAddress = endpoint, DefaultRequestHeaders = { { SyncEndpoint.UserHeader, user } } };
        var copy = await OfflineCopy.OpenAsync(Path.Combine(folder, $"{user}.db"), http, options);
        return new Laptop(uplink, http, copy);
    }

    /// <summary>The cluster applies the waiting changes, but the laptop does not learn that.</summary>
    public async Task SyncWithoutReplyAsync()
    {
        _uplink.LosesReplies = true;
        await Check.ThrowsAsync<Exception>(() => Work.SyncAsync());
        _uplink.LosesReplies = false;
    }

    public async ValueTask DisposeAsync()
    {
        await Copy.DisposeAsync();
        _http.Dispose();
    }

    private sealed class Uplink() : DelegatingHandler(new SocketsHttpHandler())
    {
        public bool LosesReplies { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);

            // An older endpoint first refuses the version of the protocol.
            if (!LosesReplies || !response.IsSuccessStatusCode) return response;

            response.Dispose();
            throw new HttpRequestException("The reply is lost.");
        }
    }
}
