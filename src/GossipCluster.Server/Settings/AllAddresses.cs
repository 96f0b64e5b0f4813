using System.Net.Sockets;

namespace GossipCluster.Node.Settings;

/// <summary>Makes <c>[::]</c> mean all addresses of the machine, so that one image works with IPv4, IPv6 or both.</summary>
internal static class AllAddresses
{
    /// <summary>With IPv6, a socket on <c>[::]</c> accepts both families. Without it, such a socket cannot be opened.</summary>
    public static NodeOptions ForThisMachine(NodeOptions options) => Socket.OSSupportsIPv6 ? options : options with
    {
        Http = AsIPv4(options.Http),
        Redis = AsIPv4(options.Redis),
        RedisAtomic = AsIPv4(options.RedisAtomic),
        RemoteBind = AsIPv4(options.RemoteBind),
    };

    private static string AsIPv4(string address) =>
        address == "::" ? "0.0.0.0" : address.Replace("[::]", "0.0.0.0", StringComparison.Ordinal);
}
