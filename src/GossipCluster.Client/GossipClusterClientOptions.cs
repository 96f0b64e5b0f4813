using System.Net.Security;

namespace GossipCluster.Client;

/// <summary>Settings of a client.</summary>
public sealed record GossipClusterClientOptions
{
    /// <summary>Base addresses of one or more nodes of the cluster. The client spreads requests over those that are ready.</summary>
    public required IReadOnlyList<Uri> Nodes { get; init; }

    /// <summary>The access token with which the client identifies itself. It is sent only to <see cref="Nodes"/>.</summary>
    /// <value>Such as <c>gct_…</c>, from <c>gossip token create</c>. Default: none, enough for nodes that are open to everybody.</value>
    public string? Token { get; init; }

    /// <summary>Decides which certificates of HTTPS nodes are accepted, for example those of an authority of your own.</summary>
    /// <value>Default: those that the machine trusts.</value>
    public RemoteCertificateValidationCallback? CertificateCheck { get; init; }

    /// <summary>The time limit for a request, including attempts on further nodes.</summary>
    /// <value>Default: 10 s. A node waits up to 5 s for its replicas, so its own error arrives before this limit.</value>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit for opening a connection.</summary>
    /// <value>Default: 2 s. After that the client tries the next node.</value>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Creates the handler that sends the requests, for example through a proxy. The client disposes of it.</summary>
    /// <value>Default: direct connections without redirects. Only the default uses <see cref="CertificateCheck"/> and <see cref="ConnectTimeout"/>.</value>
    public Func<HttpMessageHandler>? Handler { get; init; }

    /// <summary>The nodes, without the token.</summary>
    public override string ToString() => string.Join(',', Nodes);
}
