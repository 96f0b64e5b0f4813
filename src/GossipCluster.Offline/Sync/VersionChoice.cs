using System.Net;

namespace GossipCluster.Offline.Sync;

/// <summary>Chooses the version of HTTP, which is the only way to get another connection from an <see cref="HttpClient"/>.</summary>
/// <remarks>
/// Each upload aborts a long poll. With HTTP/1.1 that closes the connection, and the next one costs a TLS handshake. HTTP/2 keeps its
/// connection, but it also keeps one that a router has forgotten. So after a silence, all buckets use HTTP/1.1 until the client has
/// dropped the idle connection. Thread-safe.
/// </remarks>
internal sealed class VersionChoice(HttpClient http, Uri address, TimeProvider clock)
{
    // By default, a client drops a connection that has been idle for a minute.
    private static readonly TimeSpan DetourTime = TimeSpan.FromMinutes(5);

    private volatile Detour? _detour;
    private volatile bool _hasHttp11Worked;

    private bool MayChoose => address.Scheme != Uri.UriSchemeHttp && http.DefaultVersionPolicy == HttpVersionPolicy.RequestVersionOrLower;

    /// <param name="isLong">True if the request may take so long that a dead connection would be noticed late.</param>
    public Version For(bool isLong)
    {
        if (!MayChoose) return http.DefaultRequestVersion;
        if (_detour is { } detour && clock.GetElapsedTime(detour.Start) < DetourTime) return detour.Version;
        return isLong ? HttpVersion.Version11 : HttpVersion.Version20;
    }

    public void NoteSilence(Version used)
    {
        if (used == HttpVersion.Version20) _detour = new Detour(HttpVersion.Version11, clock.GetTimestamp());
    }

    public void NoteReply(Version used)
    {
        if (used == HttpVersion.Version11) _hasHttp11Worked = true;
    }

    public bool IsUnprovenFallback(Version used) => MayChoose && used == HttpVersion.Version11 && !_hasHttp11Worked;

    /// <summary>A server may take only HTTP/2.</summary>
    public void NoteRejection() => _detour = new Detour(HttpVersion.Version20, clock.GetTimestamp());

    private sealed record Detour(Version Version, long Start);
}
