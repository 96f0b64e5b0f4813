namespace GossipCluster.Actors.Links;

/// <summary>Checks that Akka.Remote reaches a peer whose frames use a direct connection. Akka.Remote does not notice every useless connection (<see cref="SilentConnections"/>).</summary>
/// <remarks>A probe is a frame of one byte, which says whether the probes of the other side arrive. So both sides notice a failure in one direction.</remarks>
internal sealed class RemoteProbe(TimeSpan interval)
{
    private TimeSpan? _sentAt;
    private TimeSpan? _receivedAt;
    private bool _peerReceives;

    /// <summary>The next probe; null if none is due.</summary>
    public byte[]? Next(TimeSpan now)
    {
        // While it does not work, probes go more often, so that a new connection proves itself before it is reset.
        if (now - _sentAt < (Works(now) ? interval : interval / 4)) return null;
        _sentAt = now;
        return [Receives(now) ? (byte)1 : (byte)0];
    }

    public void Receive(byte probe, TimeSpan now)
    {
        if (!Receives(now)) _sentAt = null;
        (_receivedAt, _peerReceives) = (now, probe == 1);
    }

    public bool Works(TimeSpan now) => _peerReceives && Receives(now);

    private bool Receives(TimeSpan now) => now - _receivedAt <= 1.5 * interval;
}
