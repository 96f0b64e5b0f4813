namespace GossipCluster.Actors.Links;

/// <summary>The direct connections of a node, by the address of the peer.</summary>
/// <remarks>
/// Either side connects if it has no connection, so there can be two. Each side sends on the one that it got first, which keeps
/// frames in order. If one closes, all are closed, because the others may be half open. The exception is a connection that neither side
/// has used: a slow network also delivers the attempts that the peer has given up.
/// </remarks>
internal sealed class DirectConnections(IFrameTransport? transport, TimeSpan resetAfter)
{
    private const int ConnectionsToPeerMax = 8;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(900);

    private readonly Dictionary<string, List<IFrameConnection>> _open = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _triedAt = new(StringComparer.Ordinal);
    private readonly SilentConnections _silent = new(resetAfter);

    public bool HasTransport => transport is not null;

    /// <summary>Extra time before a reset or another attempt to connect, while this node is slow itself.</summary>
    public TimeSpan Grace
    {
        get => _silent.Grace;
        set => _silent.Grace = value;
    }

    /// <summary>The connection on which to send; null if there is none.</summary>
    public IFrameConnection? To(string address) => _open.TryGetValue(address, out var all) ? all[0] : null;

    /// <summary>Tries to connect, unless the last attempt was a moment ago.</summary>
    public void Connect(string address, TimeSpan now)
    {
        if (_triedAt.TryGetValue(address, out var before) && now - before < RetryInterval + (Grace / 2)) return;
        if (_triedAt.Count >= SilentConnections.AddressesMax) _triedAt.Clear();
        _triedAt[address] = now;
        transport?.Connect(address);
    }

    public void Add(IFrameConnection connection, TimeSpan now)
    {
        if (_open.TryGetValue(connection.Address, out var all) && all.Count < ConnectionsToPeerMax) all.Add(connection);
        else if (all is null && _open.Count < SilentConnections.AddressesMax) _open[connection.Address] = [connection];
        else connection.Close();
        _silent.Made(connection.Address, now);
    }

    /// <summary>A connection has ended. False if this node had closed it, or if it carried no frames.</summary>
    public bool Remove(IFrameConnection connection, bool wasUnused = false)
    {
        if (!_open.TryGetValue(connection.Address, out var all) || !all.Contains(connection)) return false;
        if (wasUnused && all[0] != connection)
        {
            all.Remove(connection);
            return false;
        }

        Close(connection.Address);
        return true;
    }

    /// <summary>Closes the connections to addresses that have been unreachable for too long, and returns these addresses.</summary>
    public string[] CloseSilent(IReadOnlySet<string?> reachable, TimeSpan now)
    {
        string[] silent = [.. _open.Keys.Where(address => _silent.MustReset(address, reachable.Contains(address), now))];
        foreach (var address in silent) Close(address);
        return silent;
    }

    public void CloseAll()
    {
        foreach (var address in _open.Keys.ToArray()) Close(address);
    }

    public void Close(string address)
    {
        _open.Remove(address, out var all);
        foreach (var connection in all ?? []) connection.Close();
    }
}
