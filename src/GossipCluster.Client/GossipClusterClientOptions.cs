using System.Net.Security;

namespace GossipCluster.Client;

/// <summary>Settings of a client.</summary>
public sealed record GossipClusterClientOptions
{
    private const string AddressRule = "The address of a node must start with http:// or https://, as in http://127.0.0.1:8091.";

    private readonly TimeSpan? _connectTimeout;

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
    /// <value>
    /// Default: about 2 s, after which the client tries the next node. But unless you set this, it waits up to 30 s if no other node
    /// answers.
    /// </value>
    public TimeSpan ConnectTimeout
    {
        get => _connectTimeout ?? TimeSpan.FromSeconds(2);
        init => _connectTimeout = value;
    }

    /// <summary>
    /// How often a request is tried if <see cref="Nodes"/> has one address, such as a load balancer or a Kubernetes service.
    /// </summary>
    /// <value>1 to 100. Default: 4. A request is repeated only where that is safe. With several addresses, each is tried once.</value>
    public int SingleAddressAttempts { get; init; } = 4;

    /// <summary>Creates the handler that sends the requests, for example through a proxy. The client disposes of it.</summary>
    /// <value>Default: direct connections without redirects. Only the default uses <see cref="CertificateCheck"/> and <see cref="ConnectTimeout"/>.</value>
    public Func<HttpMessageHandler>? Handler { get; init; }

    /// <inheritdoc cref="IGossipCluster.Clock"/>
    /// <value>Default: the system's clock.</value>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The mode of edits of documents that name none.</summary>
    /// <value>Default: <see cref="EditMode.Merge"/>. Behind a decorator, use <see cref="DocumentType.With(EditMode)"/> instead.</value>
    public EditMode EditMode { get; init; }

    /// <summary>True if <see cref="Handler"/> calls a node in this process. Errors then name no address, because none was used.</summary>
    internal bool IsInProcess { get; init; }

    internal bool HasConnectTimeout => _connectTimeout is not null;

    /// <summary>The nodes, without the token.</summary>
    public override string ToString() => string.Join(',', Nodes);

    /// <summary>What is wrong with the settings; null if nothing is.</summary>
    internal string? ErrorOf() =>
        Nodes.Count == 0 ? "Name at least one node."
        : Nodes.Any(node => node is not { IsAbsoluteUri: true, Scheme: "http" or "https" }) ? AddressRule
        : Token is not null && !GossipClusterClient.FitsHeader(Token.Trim()) ? "The token contains a character that no token has."
        : !IsTimeLimit(RequestTimeout) ? $"{nameof(RequestTimeout)} must be above 0 and at most 24 days, or infinite."
        : !IsTimeLimit(ConnectTimeout) ? $"{nameof(ConnectTimeout)} must be above 0 and at most 24 days, or infinite."
        : Clock is null ? $"{nameof(Clock)} must not be null."
        : SingleAddressAttempts is < 1 or > 100 ? $"{nameof(SingleAddressAttempts)} must be 1 to 100."
        : null;

    private static bool IsTimeLimit(TimeSpan time) =>
        time == Timeout.InfiniteTimeSpan || time is { Ticks: > 0, TotalMilliseconds: <= int.MaxValue };
}
