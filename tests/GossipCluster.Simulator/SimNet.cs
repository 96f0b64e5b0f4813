using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// A network that loses, duplicates, delays and reorders messages, can be cut in one or both directions, and can hold messages for a test.
/// </summary>
internal sealed class SimNet(Simulation world)
{
    private static readonly bool AreTraced = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_TRACE_MESSAGES") == "1";

    private readonly HashSet<(NodeName From, NodeName To)> _cuts = [];
    private readonly List<HeldMessages> _holds = [];
    private readonly Dictionary<(NodeName From, NodeName To), TimeSpan> _feedArrivals = [];

    public bool IsFaulty { get; set; } = true;

    public void Cut(NodeName from, NodeName to) => _cuts.Add((from, to));

    public void HealAll() => _cuts.Clear();

    public bool IsCut(NodeName from, NodeName to) => _cuts.Contains((from, to));

    /// <summary>Sends a message. It is delivered even if the sender stops, and lost if the receiver is down.</summary>
    public void Send(SimMessage message)
    {
        if (_holds.Find(hold => hold.Takes(message)) is { } held)
        {
            held.Keep(message);
            return;
        }

        if (IsFaulty && world.Chance(world.Plan.Loss)) return;
        Post(message);
        if (IsFaulty && world.Chance(world.Plan.Duplication)) Post(message);
    }

    /// <summary>From now on holds the messages that match.</summary>
    public HeldMessages Hold(Predicate<SimMessage> which)
    {
        var held = new HeldMessages(this, which);
        _holds.Add(held);
        return held;
    }

    /// <summary>From now on holds the data for new primaries, as if their partitions were large. Their syncs are repeated later.</summary>
    public HeldMessages HoldCopies() => Hold(message =>
        message.Content is PeerMessage.SyncPart or PeerMessage.TransferNeeded or PeerMessage.TransferPart
        && world.Node(message.To) is { IsAlive: true, View: > 0, Protocols: [{ Role: { IsPrimary: true, HasSynced: false } } only] }
        && !only.Replica.Voters.IsListed(message.To));

    /// <summary>The least delay between two regions, in milliseconds. Each pair has another one.</summary>
    public int DistanceOf(int from, int to) => from == to ? 0 : world.Plan.RegionDelay * (from + to) / ((2 * world.Plan.Regions) - 3);

    public void StopHolding(HeldMessages held) => _holds.Remove(held);

    public void Post(SimMessage message)
    {
        var distance = DistanceOf(world.RegionOf(message.From), world.RegionOf(message.To));
        var jitter = world.Delay(IsFaulty ? world.Plan.DelayMax - distance : 3);
        var arrival = world.Now + TimeSpan.FromMilliseconds(distance) + jitter;

        // A link keeps the order of one lane. Only the change feed relies on it.
        if (message.Content is CoordinationMessage.FeedPart)
        {
            if (_feedArrivals.GetValueOrDefault((message.From, message.To)) is var last && last > arrival) arrival = last;
            _feedArrivals[(message.From, message.To)] = arrival;
        }

        world.At(arrival, () =>
        {
            var receiver = world.Node(message.To);
            if (!receiver.IsAlive || IsCut(message.From, message.To)) return;
            if (AreTraced) world.Trace($"  {message.From} -> {message.To} {message.Content}");
            message.Deliver(receiver);
        });
    }
}

/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Content">The content, so that tests can select messages.</param>
/// <param name="Deliver">Delivers the message to the receiver.</param>
internal sealed record SimMessage(NodeName From, NodeName To, object Content, Action<SimNode> Deliver);

/// <summary>Messages that stay in transit until a test delivers them.</summary>
internal sealed class HeldMessages(SimNet net, Predicate<SimMessage> which)
{
    private readonly List<SimMessage> _messages = [];

    public int Count => _messages.Count;

    public IEnumerable<object> Contents => _messages.Select(message => message.Content);

    public bool Takes(SimMessage message) => which(message);

    public void Keep(SimMessage message) => _messages.Add(message);

    /// <summary>Keeps the held messages, and lets new ones through.</summary>
    public void Close() => net.StopHolding(this);

    /// <summary>Delivers the held messages, and continues to hold new ones.</summary>
    public void Deliver()
    {
        Repeat();
        _messages.Clear();
    }

    /// <summary>Delivers the held messages and keeps them, so that they can be delivered again.</summary>
    public void Repeat()
    {
        foreach (var message in _messages) net.Post(message);
    }

    /// <summary>Delivers the held messages, and lets new ones through.</summary>
    public void Release()
    {
        Close();
        Deliver();
    }
}
