using System.Net;
using System.Runtime.InteropServices;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Security;

/// <summary>A kind of request with its own limit for each client.</summary>
internal enum RequestKind
{
    /// <summary>Ends soon.</summary>
    Short,

    /// <summary>A change feed.</summary>
    Watch,

    /// <summary>A command of <c>/commands</c>.</summary>
    Command,

    /// <summary>The sync of a device. Its endpoint counts it, because only the body shows whether it will wait.</summary>
    Device,

    /// <summary>A health check, which is never refused.</summary>
    Health,
}

/// <summary>Limits what one client can use at the same time, so that the others are still served. A client is a token, or an address if it has none.</summary>
/// <remarks>The rate limiter of ASP.NET Core would wake an idle node twenty times a second.</remarks>
internal sealed class ClientLimits(HttpOptions options)
{
    public static readonly Refusal TooMany = new(
        429, "too-many-requests", "This client has too many requests open on this node. Wait for some to end. The limits are in gossip-cluster.http-server (requests-per-client-max, commands-max).")
        { RetryAfter = TimeSpan.FromSeconds(1) };

    private readonly Dictionary<(RequestKind Kind, object? Client), int> _open = [];
    private readonly Lock _gate = new();

    /// <summary>Runs for each request. An endpoint has its <see cref="RequestKind"/> among its metadata, unless it is short.</summary>
    public async Task RunAsync(HttpContext http, RequestDelegate next)
    {
        var kind = http.GetEndpoint()?.Metadata.OfType<RequestKind>().FirstOrDefault() ?? RequestKind.Short;
        if (kind == RequestKind.Device)
        {
            await next(http);
            return;
        }

        using var place = TryEnter(http, kind);
        await (place is null ? TooMany.ExecuteAsync(http) : next(http));
    }

    /// <summary>Counts a request until the result is disposed. Null if the client has too many.</summary>
    public Place? TryEnter(HttpContext http, RequestKind kind)
    {
        var client = (kind, http.User is Caller { Id.Length: > 0 } caller ? caller.Id : (object?)http.Connection.RemoteIpAddress);
        lock (_gate)
        {
            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(_open, client, out _);
            if (count >= LimitOf(kind)) return null;
            count++;
            return new Place(this, client);
        }
    }

    /// <summary>The most open requests of one kind, for each token's id or address.</summary>
    public List<(string? Client, int Count)> CountOpen()
    {
        lock (_gate)
        {
            var clients = _open.Where(open => open.Key.Kind != RequestKind.Health).GroupBy(open => open.Key.Client, open => open.Value);
            return [.. clients.Select(counts => (counts.Key?.ToString(), counts.Max()))];
        }
    }

    private int LimitOf(RequestKind kind) => kind switch
    {
        RequestKind.Health => int.MaxValue,

        // So one client cannot take all places.
        RequestKind.Command => Math.Max(1, options.CommandsMax / 2),
        _ => options.RequestsPerClientMax,
    };

    /// <summary>An open request.</summary>
    public readonly struct Place(ClientLimits limits, (RequestKind, object?) client) : IDisposable
    {
        public void Dispose()
        {
            lock (limits._gate)
            {
                if (--CollectionsMarshal.GetValueRefOrNullRef(limits._open, client) == 0) limits._open.Remove(client);
            }
        }
    }
}

/// <summary>Closes connections of an address that has too many. If the node is full, only addresses with few connections get more, such as those of health checks.</summary>
internal sealed partial class AddressConnections(HttpOptions options, ILoggerFactory logs)
{
    /// <summary>Places beyond <see cref="HttpOptions.ConnectionsMax"/> for addresses with few connections.</summary>
    public const int Reserve = 1_000;

    private const int Few = 16;

    // The memory of one connection that no other limit counts: buffers, headers and a small body.
    private const int BytesOfConnection = 128 << 10;

    private readonly AddressCounter _open = new();
    private readonly RareWarning _warning = new();
    private readonly long _countMax = Math.Min(options.ConnectionsMax, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / BytesOfConnection);
    private long _refused;

    /// <summary>How many connections the node accepts, over HTTP and Redis together.</summary>
    public long CountMax => _countMax;

    /// <inheritdoc cref="AddressCounter.ByAddress"/>
    public IReadOnlyDictionary<IPAddress, int> ByAddress => _open.ByAddress;

    /// <summary>How many connections were closed because there were too many.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Runs for each connection.</summary>
    public async Task RunAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
        var count = _open.Enter(address);
        try
        {
            if (count <= options.ConnectionsPerAddressMax && (_open.Total <= _countMax || count <= Few))
            {
                await next(connection);
                return;
            }

            Interlocked.Increment(ref _refused);
            if (_warning.IsDue()) SayRefused(logs.CreateLogger("gossip/http"), address, count, _open.Total, _countMax);
            connection.Abort(new ConnectionAbortedException("There are too many connections."));
        }
        finally
        {
            _open.Leave(address);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "The node refuses connections of {Address}, which has {Count} of {Total}. The node allows {TotalMax}: connections-max, but only "
        + "one for each 128 KiB of memory. One address may have connections-per-address-max")]
    private static partial void SayRefused(ILogger log, IPAddress address, int count, int total, long totalMax);
}
