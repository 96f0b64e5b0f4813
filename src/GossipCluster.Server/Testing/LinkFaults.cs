using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Transport;
using GossipCluster.Actors.Links;
using GossipCluster.Node.Settings;
using Direction = Akka.Remote.Transport.ThrottleTransportAdapter.Direction;

namespace GossipCluster.Node.Testing;

/// <summary>The connection faults that tests have set on this node. They also apply to later ActorSystems of this process.</summary>
/// <remarks>
/// The faults use <c>trttl</c>, a transport adapter of Akka.Remote. It drops the traffic to or from an address, or limits its rate. Sockets stay open, so the node
/// sees a silent network, as in a real network failure. Each peer has one setting. <see cref="FaultyConnection"/> does the same to direct connections.
/// </remarks>
internal sealed class LinkFaults(NodeSettings settings) : IDisposable
{
    private const int AttemptsMax = 4;

    private readonly ConcurrentDictionary<HostPort, Fault> _faults = [];
    private readonly ConcurrentDictionary<FaultyConnection, HostPort> _direct = [];
    private readonly SemaphoreSlim _turn = new(1, 1);
    private ActorSystem? _system;

    /// <summary>Applies the current faults to a new ActorSystem before it sends anything.</summary>
    public async Task BeginAsync(ActorSystem system)
    {
        await _turn.WaitAsync();
        try
        {
            _system = system;
            foreach (var text in settings.Testing.Cut.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            {
                if (HostPort.TryParse(text, out var peer)) _faults.TryAdd(peer, new Fault(Direction.Both, BytesPerSecond: 0));
            }

            foreach (var (peer, fault) in _faults) await SetAsync(peer, fault.Direction, fault.Mode);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Sets the fault for a peer. Between two ActorSystems, it applies from the start of the next one.</summary>
    /// <param name="peer">The address of the other node.</param>
    /// <param name="direction">The direction from this node's point of view.</param>
    /// <param name="bytesPerSecond">0 cuts the link, and null restores it.</param>
    public async Task ApplyAsync(HostPort peer, Direction direction, int? bytesPerSecond)
    {
        await _turn.WaitAsync();
        try
        {
            // The adapter keeps the last setting for each direction of an open connection. A direction that the new fault does not cover must be reset.
            var isNarrower = direction != Direction.Both && _faults.ContainsKey(peer);
            var fault = _faults[peer] = new Fault(direction, bytesPerSecond);
            if (isNarrower) await SetAsync(peer, Direction.Both, Unthrottled.Instance);
            await SetAsync(peer, direction, fault.Mode);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Closes the connections to a node as if they had failed. They are reopened automatically.</summary>
    /// <remarks>Only this side is notified. The adapter of the other side does not pass on that the socket was closed, so that side has a half-open connection until it notices.</remarks>
    public async Task DisconnectAsync(HostPort peer)
    {
        await _turn.WaitAsync();
        try
        {
            foreach (var (connection, _) in _direct.Where(one => one.Value == peer)) connection.Forget();
            await CommandAsync(address => new ForceDisassociateExplicitly(address, DisassociateInfo.Unknown), peer);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Whether at least one direction is cut, so that no connection can be opened.</summary>
    public bool IsCut(HostPort peer) => _faults.GetValueOrDefault(peer) is { BytesPerSecond: 0 };

    /// <summary>Applies present and later faults to a direct connection.</summary>
    public FaultyConnection Wrap(IFrameConnection connection, HostPort peer, IActorRef links)
    {
        var faulty = new FaultyConnection(this, connection, peer, links);
        _direct[faulty] = peer;
        return faulty;
    }

    public void Dispose() => _turn.Dispose();

    private Task SetAsync(HostPort peer, Direction direction, ThrottleMode mode) => CommandAsync(address => new SetThrottle(address, direction, mode), peer);

    /// <summary>Sends a command to the transport. An ActorSystem that is ending does not answer, which is ignored.</summary>
    private async Task CommandAsync(Func<Address, object> command, HostPort peer)
    {
        if (_system is not { WhenTerminated.IsCompleted: false } system) return;
        var provider = (IRemoteActorRefProvider)((ExtendedActorSystem)system).Provider;
        var address = new Address(provider.DefaultAddress.Protocol, system.Name, peer.Host, peer.Port);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await await Task.WhenAny(provider.Transport.ManagementCommand(command(address)), system.WhenTerminated);
                return;
            }
            catch (AggregateException failed) when (failed.GetBaseException() is AskTimeoutException && attempt < AttemptsMax)
            {
                // The adapter postpones commands that arrive while it starts, and then no longer knows whom to answer.
            }
        }
    }

    /// <summary>A direct connection that loses or delays frames.</summary>
    internal sealed class FaultyConnection(LinkFaults faults, IFrameConnection inner, HostPort peer, IActorRef links) : IFrameConnection, IDisposable
    {
        private volatile bool _isForgotten;
        private volatile bool _isClosed;
        private int _bytesDue;

        public string Address => inner.Address;

        private Fault? Fault => _isForgotten ? new Fault(Direction.Both, 0) : faults._faults.GetValueOrDefault(peer);

        private bool Sends => Fault is not { BytesPerSecond: 0, Direction: not Direction.Receive };

        public void Send(ReadOnlySpan<byte> frame)
        {
            if (Sends) inner.Send(frame);
        }

        /// <summary>Whether a received frame goes on. Tests throttle both ends of a link, so the receiver can do it for the sender.</summary>
        public async Task<bool> PassesAsync(int bytes)
        {
            const int stepsPerSecond = 100;
            for (_bytesDue += bytes; _bytesDue > 0 && Fault?.BytesPerSecond is > 0 and { } rate; _bytesDue -= Math.Max(1, rate / stepsPerSecond)) await Task.Delay(1000 / stepsPerSecond);
            _bytesDue = Math.Min(0, _bytesDue);
            if (_isClosed) Close();
            return !_isClosed && Fault is not { BytesPerSecond: 0, Direction: not Direction.Send };
        }

        /// <summary>Ends the connection for this node, and leaves its socket open.</summary>
        public void Forget()
        {
            _isForgotten = true;
            links.Tell(new IFrameTransport.Closed(this), ActorRefs.NoSender);
        }

        /// <summary>During a cut, the peer learns of it only when it sends again afterwards.</summary>
        public void Close()
        {
            _isClosed = true;
            if (Sends) inner.Close();
        }

        public void Dispose() => faults._direct.TryRemove(this, out _);
    }

    private sealed record Fault(Direction Direction, int? BytesPerSecond)
    {
        public ThrottleMode Mode => BytesPerSecond switch
        {
            null => Unthrottled.Instance,
            0 => Blackhole.Instance,
            { } rate => new TokenBucket(rate, rate, 0, 0),
        };
    }
}
