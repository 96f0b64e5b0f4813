using System.Collections.Immutable;
using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using GossipCluster.Actors.Configuration;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Node.Settings;

/// <summary>Settings of this node's HTTP server. Only <see cref="TokenKeys"/> must be the same on all nodes of a cluster.</summary>
internal sealed record HttpOptions
{
    public const string Section = "gossip-cluster:http-server";

    /// <summary>The keys that sign context tokens. All nodes of a cluster share them, so that any node accepts the tokens of another.</summary>
    [Browsable(false)]
    public required TokenKeys TokenKeys { get; init; }

    /// <summary>Whether an event loop may send small answers. Never inside an application, because its code would then run there.</summary>
    [Browsable(false)]
    public bool AnswersOnLoop { get; init; }

    /// <summary>The largest body of one operation.</summary>
    /// <value>Bytes, 1 KiB to 64 MiB. Default: 10 MiB, enough for the largest operation (8 MiB) as JSON.</value>
    [Range(1024, 64 << 20)]
    public int BodyBytesMax { get; init; } = 10 << 20;

    /// <summary>The largest body of a batch.</summary>
    /// <value>Bytes, 1 KiB to 256 MiB. Default: 32 MiB, about 3 KB for each operation of the largest batch.</value>
    [Range(1024, 256 << 20)]
    public int BatchBodyBytesMax { get; init; } = 32 << 20;

    /// <summary>The largest number of operations in one batch.</summary>
    /// <value>1 to 1,000,000. Default: 10,000, about a quarter of a second of work for a node, so that other requests are not delayed for long.</value>
    [Range(1, 1_000_000)]
    public int BatchOperationsMax { get; init; } = 10_000;

    /// <summary>The largest total size of large bodies in memory, over all connections. Beyond it, large bodies are refused with 503.</summary>
    /// <value>Bytes, at least 1 MiB. Default: 256 MiB. Over HTTP/1.1, bodies up to 64 KiB do not count, because the number of connections limits them.</value>
    [Range(1L << 20, long.MaxValue)]
    public long BodiesBytesMax { get; init; } = 256L << 20;

    /// <summary>The time limit of requests that do not set one.</summary>
    /// <value>1 ms to 10 minutes. Default: 5 s, much longer than a working replica needs to answer.</value>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:10:00")]
    public TimeSpan TimeoutDefault { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The longest time limit that a request can set. It also applies to requests with <c>timeout=0</c>.</summary>
    /// <value>1 ms to 1 hour. Default: 60 s, as in Riak.</value>
    [Range(typeof(TimeSpan), "00:00:00.001", "01:00:00")]
    public TimeSpan TimeoutMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The longest request line. Longer ones are refused with 414.</summary>
    /// <value>Bytes, 1 KiB to 256 KiB. Default: 32 KiB, enough for the longest percent-encoded key and the longest context as a parameter.</value>
    [Range(1024, 256 << 10)]
    public int RequestLineBytesMax { get; init; } = 32 << 10;

    /// <summary>The largest total size of the headers of a request. Larger ones are refused with 431.</summary>
    /// <value>Bytes, 1 KiB to 256 KiB. Default: 64 KiB, enough for the longest context and the headers that proxies add.</value>
    [Range(1024, 256 << 10)]
    public int RequestHeadersBytesMax { get; init; } = 64 << 10;

    /// <summary>The largest number of headers of a request. More are refused with 431.</summary>
    /// <value>8 to 1,000. Default: 100.</value>
    [Range(8, 1000)]
    public int RequestHeaderCountMax { get; init; } = 100;

    /// <summary>The time limit for receiving the headers of a request, so that incomplete requests do not hold connections.</summary>
    /// <value>100 ms to 10 minutes. Default: 15 s.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan RequestHeadersTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long an idle connection stays open.</summary>
    /// <value>1 s to 1 day. Default: 130 s, longer than in common load balancers, so that the node is never the first to close a connection.</value>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(130);

    /// <summary>How long running requests may continue after the node has started to stop. After that, their connections are closed.</summary>
    /// <value>0 to 10 minutes. Default: 5 s, the default time limit of a request.</value>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan StopPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The lowest speed at which a client may send a body or receive an answer, after the first 5 s. Slower clients are disconnected.</summary>
    /// <value>Bytes a second, at least 1. Default: 240.</value>
    [Range(1, int.MaxValue)]
    public int BytesPerSecondMin { get; init; } = 240;

    /// <summary>The largest number of open connections. Further ones are closed without an answer.</summary>
    /// <value>At least 1. Default: 20,000.</value>
    [Range(1, int.MaxValue)]
    public int ConnectionsMax { get; init; } = 20_000;

    /// <summary>The largest number of open connections from one address. Further ones are closed without an answer, so that others still reach the node.</summary>
    /// <value>At least 1. Default: 5,000.</value>
    [Range(1, int.MaxValue)]
    public int ConnectionsPerAddressMax { get; init; } = 5_000;

    /// <summary>The largest number of requests that one client (a token, or an address without one) can have open; the same number again of change feeds. Further ones are refused with 429.</summary>
    /// <value>At least 1. Default: 2,000.</value>
    [Range(1, int.MaxValue)]
    public int RequestsPerClientMax { get; init; } = 2_000;

    /// <summary>The largest number of commands (<c>/commands</c>) that run at the same time. Further ones are refused with 503.</summary>
    /// <value>1 to 1,000. Default: 16.</value>
    [Range(1, 1000)]
    public int CommandsMax { get; init; } = 16;

    /// <summary>How long a command (<c>/commands</c>) may run. After that, the node stops it.</summary>
    /// <value>1 s to 1 day. Default: 1 h, enough to wait for a long handoff.</value>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan CommandTimeMax { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Limits on the size of an operation. These are the limits of the store, checked while a body is read.</summary>
    /// <value>Default: <see cref="OperationLimits.Default"/>.</value>
    public OperationLimits Limits { get; init; } = OperationLimits.Default;

    /// <summary>The web sites whose pages may use this node from a browser (CORS). They have the same rights as the node's own pages.</summary>
    /// <value>Origins such as https://app.example, separated by commas. Default: none.</value>
    public ImmutableArray<string> CorsOrigins { get; init; } = [];

    /// <summary>Whether the node serves the interactive documentation at <c>/docs</c>. The page needs no internet access.</summary>
    /// <value>Default: true.</value>
    public bool Docs { get; init; } = true;

    /// <summary>Validates the settings. Returns one message for each error.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [.. HoconOptions.RangeErrorsOf(this)];
        if (TimeoutDefault > TimeoutMax) errors.Add($"{Section}: {nameof(TimeoutDefault)} must not be longer than {nameof(TimeoutMax)}.");
        foreach (var origin in CorsOrigins.Where(origin => !Uri.TryCreate(origin, UriKind.Absolute, out var page) || !string.Equals(page.GetLeftPart(UriPartial.Authority), origin, StringComparison.OrdinalIgnoreCase)))
            errors.Add($"{Section}: {nameof(CorsOrigins)} contains '{origin}', which is not a valid origin. Write https://HOST or https://HOST:PORT.");
        return errors;
    }
}
