using System.Net;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Data;

/// <summary>The client of an HTTP request. It keeps no reference to the request, which may end before the shard asks.</summary>
internal sealed class HttpSource(HttpContext http) : IRequestSource
{
    private readonly IPAddress? _address = http.Connection.RemoteIpAddress;
    private readonly int _port = http.Connection.RemotePort;

    public string? ClientAddress =>
        _address is null ? null : new IPEndPoint(_address.IsIPv4MappedToIPv6 ? _address.MapToIPv4() : _address, _port).ToString();

    public string ClientName { get; } = (http.User as Caller)?.Name ?? string.Empty;
}
