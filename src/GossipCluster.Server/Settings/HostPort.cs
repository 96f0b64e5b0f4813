using System.Globalization;
using System.Net;

namespace GossipCluster.Node.Settings;

/// <summary>An address given as HOST:PORT.</summary>
/// <param name="Host">A name or an IP address. An IPv6 address is in brackets and in its shortest form, because Akka compares addresses as text.</param>
/// <param name="Port">0 to 65,535.</param>
internal readonly record struct HostPort(string Host, int Port)
{
    public static bool TryParse(string? text, out HostPort address)
    {
        address = default;
        var colon = text?.LastIndexOf(':') ?? -1;
        if (colon < 1) return false;
        var host = text![..colon];
        var kind = Uri.CheckHostName(host);
        if (kind == UriHostNameType.Unknown || (kind == UriHostNameType.IPv6 && host[0] != '[')) return false;
        if (!int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port > ushort.MaxValue) return false;
        IPAddress? ip = null;
        if (kind == UriHostNameType.IPv6 && !IPAddress.TryParse(host, out ip)) return false;
        address = new HostPort(ip is null ? host : $"[{ip}]", port);
        return true;
    }

    public override string ToString() => $"{Host}:{Port}";
}
