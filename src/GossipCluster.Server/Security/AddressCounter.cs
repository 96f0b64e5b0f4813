using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace GossipCluster.Node.Security;

/// <summary>Counts connections by the address that they come from. An IPv6 address counts as its network of 64 bits, because one machine can use all addresses of that.</summary>
internal sealed class AddressCounter
{
    private readonly ConcurrentDictionary<IPAddress, int> _counts = new();
    private int _total;

    /// <summary>The connections of all addresses.</summary>
    public int Total => Volatile.Read(ref _total);

    /// <summary>The connections of each address.</summary>
    public IReadOnlyDictionary<IPAddress, int> ByAddress => _counts;

    /// <summary>Adds a connection. Returns how many the address has now.</summary>
    public int Enter(IPAddress address)
    {
        Interlocked.Increment(ref _total);
        return _counts.AddOrUpdate(NetworkOf(address), 1, (_, count) => count + 1);
    }

    /// <summary>Removes a connection.</summary>
    public void Leave(IPAddress address)
    {
        Interlocked.Decrement(ref _total);
        var network = NetworkOf(address);
        if (_counts.AddOrUpdate(network, 0, (_, count) => count - 1) <= 0) _counts.TryRemove(KeyValuePair.Create(network, 0));
    }

    private static IPAddress NetworkOf(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) return address.MapToIPv4();
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return address;
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out _);
        bytes[8..].Clear();
        return new IPAddress(bytes);
    }
}
