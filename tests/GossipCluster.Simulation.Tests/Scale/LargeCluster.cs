using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>What follows from the ring entries of a table. All nodes that have the same entries share one.</summary>
internal sealed record Membership(Ring Ring, NodeName[] Names, MemberList Peers);

/// <summary>Many whole nodes in virtual time: shards, links, failure detection, dissemination and metadata, but no Akka.Cluster.</summary>
/// <remarks>It begins as a cluster that has formed: each primary has synced, has its list of voters, and has taken its census.</remarks>
internal sealed class LargeCluster
{
    public const int N = 3;

    /// <summary>The time of a frame, and of a write to disk.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(1);

    private readonly Random _random;
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly Queue<Action> _immediate = new();
    private readonly Queue<Frame> _frames = new();
    private readonly Dictionary<NodeName, LargeNode> _byName = [];
    private readonly Dictionary<ulong, Membership> _memberships = [];
    private readonly List<object> _updates = [];
    private long _order;

    public LargeCluster(LargePlan plan)
    {
        Plan = plan;
        _random = new Random(plan.Seed);
        for (var index = 0; index < plan.Nodes; index++) Start(isFounder: true);
        var table = Nodes.Aggregate(MetadataTable.Empty, (known, node) => known.Merge(EntryOf(node, known)));
        var membership = MembershipOf(table);
        Ring = membership.Ring;
        foreach (var node in Nodes)
        {
            node.Gossip.Table = table;
            node.Links.Learn(membership.Names);

            // One node after another, so that a million frames are not on their way at once.
            Wait(Delay.TotalSeconds);
        }

        Wait(1);
        foreach (var node in Nodes) node.Found(membership);
        Wait(plan.CalmSeconds);
    }

    public LargePlan Plan { get; }

    public List<LargeNode> Nodes { get; } = [];

    public IEnumerable<LargeNode> Live => Nodes.Where(node => !node.IsAway);

    /// <summary>The newest ring.</summary>
    public Ring Ring { get; private set; }

    public TimeSpan Now { get; private set; }

    public DateTimeOffset WallClock => DateTimeOffset.UnixEpoch + TimeSpan.FromDays(1) + Now;

    /// <summary>The share of frames that is lost.</summary>
    public double Loss { get; set; }

    /// <summary>The time of a frame. It is longer on overloaded machines.</summary>
    public TimeSpan FrameDelay { get; set; } = Delay;

    /// <summary>Says whether frames from one node to another are lost; null if no link is cut.</summary>
    public Func<LargeNode, LargeNode, bool>? IsCut { get; set; }

    /// <summary>How often a node has found a running peer unreachable although their link was not cut.</summary>
    public int FalseAlarms { get; private set; }

    /// <summary>Null outside <see cref="Count"/>.</summary>
    public Traffic? Traffic { get; private set; }

    public LargeNode this[NodeName name] => _byName[name];

    public ulong Random() => (ulong)_random.NextInt64(1, long.MaxValue);

    public Random NewRandom() => new(_random.Next());

    public LargeNode AnyNode() => Nodes[_random.Next(Nodes.Count)];

    public void After(TimeSpan delay, Action action)
    {
        if (delay == TimeSpan.Zero) _immediate.Enqueue(action);
        else _events.Enqueue(action, (Now + delay, _order++));
    }

    /// <summary>Repeats an action, from a random moment of the first interval on.</summary>
    public void Every(TimeSpan interval, Action action)
    {
        After(Delay + (interval * _random.NextDouble()), Repeat);

        void Repeat()
        {
            After(interval, Repeat);
            action();
        }
    }

    public void Send(LargeNode from, NodeName to, in LinkHead head, List<Action<LargeNode>>? messages)
    {
        Traffic?.Frames += 1;
        var node = _byName[to];
        var isLost = node.IsAway || IsCut?.Invoke(from, node) == true || (Loss > 0 && _random.NextDouble() < Loss);
        if (!isLost) _frames.Enqueue(new Frame(Now + FrameDelay, from.Name, node, head, messages));
    }

    public void NoteUnreachable(LargeNode observer, NodeName peer)
    {
        var node = _byName[peer];
        if (!node.IsAway && IsCut?.Invoke(observer, node) != true && IsCut?.Invoke(node, observer) != true) FalseAlarms++;
    }

    /// <summary>Dissemination carries only the number of an update.</summary>
    public byte[] PayloadOf(object update)
    {
        _updates.Add(update);
        return BitConverter.GetBytes(_updates.Count - 1);
    }

    public object UpdateOf(ReadOnlyMemory<byte> payload) => _updates[BitConverter.ToInt32(payload.Span)];

    public Membership MembershipOf(MetadataTable table)
    {
        var hash = table.Under(MetadataName.RingPrefix).Aggregate(0UL, (sum, entry) => unchecked(sum + entry.Hash));
        if (_memberships.TryGetValue(hash, out var known)) return known;

        var ring = table.Ring(Plan.Partitions);
        NodeName[] names = [.. ring.Members.Select(member => member.Name)];
        _memberships[hash] = new Membership(ring, names, MemberList.Of(names.Select(name => new PeerId(name, 1))));
        return _memberships[hash];
    }

    /// <summary>Returns what is sent during an action.</summary>
    public Traffic Count(Action action)
    {
        var traffic = new Traffic();
        Traffic = traffic;
        action();
        Traffic = null;
        return traffic;
    }

    public void Wait(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (TryRunNext(end))
        {
        }

        Now = end;
    }

    /// <summary>Returns how long it took. Fails after two minutes.</summary>
    public TimeSpan WaitUntil(Func<bool> isDone, string what, double stepSeconds = .05)
    {
        var start = Now;
        while (!isDone())
        {
            Check.That(Now - start < TimeSpan.FromMinutes(2), $"{Nodes.Count} nodes wait in vain until {what}");
            Wait(stepSeconds);
        }

        return Now - start;
    }

    /// <summary>Starts a node that has got the metadata from a seed, and adds itself to the ring.</summary>
    public LargeNode BeginJoin()
    {
        var table = Live.First().Gossip.Table;
        var node = Start(isFounder: false);
        node.Gossip.Table = table;
        node.Gossip.Write(EntryOf(node, table));
        Ring = MembershipOf(node.Gossip.Table).Ring;
        return node;
    }

    /// <summary>Adds a member, and waits until all data has moved.</summary>
    public LargeNode Join()
    {
        var node = BeginJoin();
        WaitUntilSettled();
        return node;
    }

    public void WaitUntilSettled()
    {
        var isWhole = Nodes.TrueForAll(node => !node.IsAway);
        WaitUntil(() => Live.All(node => node.HasSettled(Ring, isWhole)), "the ring has settled", stepSeconds: .25);
        Wait(3);
    }

    /// <summary>Waits until each running node reaches exactly those that it can. Returns how long that took.</summary>
    public TimeSpan WaitUntilKnown()
    {
        var expected = Live.ToDictionary(node => node, node => Live.Count(other => other != node && CanTalk(node, other)));
        return WaitUntil(() => expected.All(node => node.Key.Links.Reachable.Count == node.Value), "all know who is reachable");
    }

    public bool CanTalk(LargeNode one, LargeNode other) =>
        !one.IsAway && !other.IsAway && IsCut?.Invoke(one, other) != true && IsCut?.Invoke(other, one) != true;

    private static MetadataEntry EntryOf(LargeNode node, MetadataTable table) =>
        table.Next(MetadataName.Ring(node.Name), node.Name, table.EntryOf(new RingMember(node.Name), RingStanding.Member).ToValue());

    private LargeNode Start(bool isFounder)
    {
        var node = new LargeNode(this, Nodes.Count, isFounder);
        Nodes.Add(node);
        _byName.Add(node.Name, node);
        return node;
    }

    private bool TryRunNext(TimeSpan end)
    {
        if (_immediate.TryDequeue(out var action))
        {
            action();
            return true;
        }

        var eventAt = _events.TryPeek(out _, out var due) ? due.At : TimeSpan.MaxValue;
        if (_frames.TryPeek(out var frame) && frame.At <= eventAt && frame.At <= end)
        {
            _frames.Dequeue();
            if (frame.At > Now) Now = frame.At;
            if (!frame.To.IsAway) frame.To.Links.Receive(frame.From, frame.Head, frame.Messages);
            return true;
        }

        if (eventAt > end) return false;
        Now = eventAt;
        _events.Dequeue()();
        return true;
    }

    private readonly record struct Frame(TimeSpan At, NodeName From, LargeNode To, LinkHead Head, List<Action<LargeNode>>? Messages);
}
