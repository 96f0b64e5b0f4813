namespace GossipCluster.Actors.Links;

/// <summary>Decides when to reset connections that are open and useless. Pure: time comes in as an argument.</summary>
/// <remarks>
/// A connection of Akka.Remote can be open and useless until somebody closes it:
/// <code>
///   late handshake   n1 -&gt; n2 is open and serves both directions. n1 then accepts an old connection attempt that n2 has given up, and reads only from that one, even
///                    after n2 closes it. What n2 sends arrives on the first connection, where n1 no longer reads
///   half open        n1 has lost a connection without n2 noticing. n1 connects again and n2 receives; n2 still writes into the old connection
///   restart          the same after a crash of n1, where there were two connections
/// </code>
/// Links notice it, because they expect frames from the other end. Before there is a link, the metadata actor notices that a seed does not answer. A peer whose process is
/// still starting also sends nothing: for its sake the time doubles with each reset.
/// </remarks>
internal sealed class SilentConnections(TimeSpan resetAfter)
{
    /// <summary>How many addresses are remembered. At the limit all are forgotten; each is added again with its next connection.</summary>
    public const int AddressesMax = 4096;

    /// <summary>The longest time before a reset, as a multiple of <c>resetAfter</c>.</summary>
    public const int PatienceMax = 16;

    private readonly Dictionary<string, Standing> _standings = new(StringComparer.Ordinal);
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private string[] _members = [];

    /// <summary>Extra time before a reset, while this node is slow itself.</summary>
    public TimeSpan Grace { get; set; }

    /// <summary>Whether a connection to an address is being opened. That time is no silence, and a reset would only delay it.</summary>
    public Func<string, bool> IsOpening { get; init; } = static _ => false;

    /// <summary>A connection was opened, by either side.</summary>
    public void Made(string address, TimeSpan now)
    {
        if (!_standings.TryGetValue(address, out var standing))
        {
            if (_standings.Count >= AddressesMax) _standings.Clear();
            _standings[address] = standing = new Standing { Patience = resetAfter };
        }

        standing.MadeAt = now;
    }

    /// <summary>Whether to reset the connections to this address now. Call it often; it is true once for each connection that was opened.</summary>
    public bool MustReset(string address, bool isReachable, TimeSpan now)
    {
        if (!_standings.TryGetValue(address, out var standing)) return false;
        if (isReachable)
        {
            (standing.SilentSince, standing.Patience) = (null, resetAfter);
            return false;
        }

        if (IsOpening(address)) standing.SilentSince = now;
        var silentSince = standing.SilentSince ??= now;
        var patience = standing.Patience + Grace;
        if (standing.MadeAt is not { } madeAt || now - silentSince < patience || now - madeAt < patience) return false;
        (standing.MadeAt, standing.SilentSince) = (null, null);
        standing.Patience = TimeSpan.FromTicks(Math.Min(standing.Patience.Ticks * 2, resetAfter.Ticks * PatienceMax));
        return true;
    }

    /// <summary>This address must answer from now on: a seed, a former holder of the node's name, or a silent member.</summary>
    public void Asked(string address) => _asked.Add(address);

    /// <summary>These members of Akka.Cluster must answer. Those of the last call that are not among them have answered.</summary>
    public void SetSilentMembers(IEnumerable<string> addresses)
    {
        var before = _members;
        _members = [.. addresses];
        foreach (var address in before.Except(_members, StringComparer.Ordinal)) Answered(address);
        _asked.UnionWith(_members);
    }

    /// <summary>The address has answered.</summary>
    public void Answered(string address)
    {
        _asked.Remove(address);
        if (_standings.TryGetValue(address, out var standing)) (standing.SilentSince, standing.Patience) = (null, resetAfter);
    }

    /// <summary>The addresses that must answer and whose connections to reset now; each is returned once for each connection that was opened.</summary>
    public IReadOnlyList<string> Unanswered(TimeSpan now) => [.. _asked.Where(address => MustReset(address, isReachable: false, now))];

    private sealed class Standing
    {
        public TimeSpan? MadeAt { get; set; }

        public TimeSpan? SilentSince { get; set; }

        public TimeSpan Patience { get; set; }
    }
}
