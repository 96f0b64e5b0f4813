using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests;

/// <summary>One node: the shard that real nodes run, with a simulated disk, network and clock.</summary>
internal sealed partial class SimNode(Simulation world, NodeName name)
{
    private static readonly TimeSpan FeedInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<ulong, ClientOp> _writes = [];
    private readonly Dictionary<ulong, ClientRead> _reads = [];
    private ShardContext _context = null!;
    private bool _isDying;
    private long _hintBytes;
    private int _fullChecks;
    private bool _endsTurnLater;
    private bool _isTicking;
    private bool _isSlicing;

    public NodeName Name { get; } = name;

    /// <summary>Counts starts and ends of the process. Messages for an earlier incarnation are lost.</summary>
    public int Incarnation { get; private set; }

    public bool IsAlive { get; private set; }

    /// <summary>The time between two ticks of a busy shard. It is long on a node that is slow itself.</summary>
    public TimeSpan TickInterval { get; set; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The index of the ring that the node sees.</summary>
    public int View { get; private set; }

    /// <summary>The protocol of each partition, or of its stand-in; empty while the node is down.</summary>
    public ReplicaProtocol[] Protocols
    {
        get
        {
            var protocols = new ReplicaProtocol[IsAlive ? world.Plan.Partitions : 0];
            for (var partition = 0; partition < protocols.Length; partition++)
                protocols[partition] = Shard.Parts.Replicas.ForRequest(AddressOf(partition)).Protocol;
            return protocols;
        }
    }

    public Ring Ring => IsAlone ? Ring.Of([new RingMember(Name)], world.Plan.Partitions, version: 1_000_000) : world.Rings[View];

    /// <summary>The node has formed a ring of its own, because its other seeds were silent. Takes effect with <see cref="See"/>.</summary>
    public bool IsAlone { get; set; }

    /// <summary>How far the node's clock is behind, if the plan <see cref="SimPlan.HasEqualClocks"/>.</summary>
    public TimeSpan ClockBehind { get; set; }

    /// <summary>The shard of the current or last incarnation. Inputs go through <see cref="Do"/>.</summary>
    public Shard Shard { get; private set; } = null!;

    public IReadOnlyList<ShardPart> Parts => _context.Parts;

    public DamageInjection Damage { get; } = new();

    /// <summary>What audits have reported on this node.</summary>
    public SimJournal Journal { get; } = new();

    /// <summary>True while clients of this node or other nodes wait for an answer.</summary>
    public bool HasRequests => _writes.Count > 0 || _reads.Count > 0 || (IsAlive && Shard.HasRequests);

    /// <summary>True while the shard handles a read repair.</summary>
    public bool IsReceivingRepair { get; private set; }

    private Mutant Mutant => world.Mutant;

    /// <summary>What is durable on this node, even while the node is down.</summary>
    public DotSet ClockOf(int partition) => ReplicaOf(partition).Clock;

    public Replica ReplicaOf(int partition) => IsAlive ? Protocols[partition].Replica : Disk.Peek(partition, world.Plan.Replica);

    /// <summary>The node sees a newer ring.</summary>
    public void See(int view)
    {
        View = view;
        world.Trace($"{Name} sees ring {Ring.Version}");
        var seen = new SimView(Name, Ring)
        {
            NVals = [.. NVals.Order()],
            LimitNVals = world.Plan.HasLimits && KnowsTypes ? [world.Plan.N] : [],
            AtomicTypes = world.Plan.HasAtomicBucket && KnowsTypes ? [("redis", world.Plan.N)] : [],
            Departed = [.. world.Rings.Take(View).SelectMany(ring => ring.Members).Select(member => member.Name).Distinct().Where(name => !Ring.Contains(name))],
            HasOtherSeeds = IsAlone,
            Indexes = [.. world.Indexes],
            FirstRegion = $"r{world.DefaultHomeIn(View)}",
            EvictingTypes = ["caches", nameof(Core.Data.Items.DataType.Set)],
            DiskTypes = world.Plan.DiskType is { } onDisk ? [onDisk] : [],
            HasLeft = !Ring.Contains(Name),
            Priorities = world.Plan.Priorities,
            RetryWindow = world.Plan.RetryWindow ?? TimeSpan.FromMinutes(5),
        };
        if (world.Homes.TryGetValue(View, out var home)) seen = seen with { Homes = seen.Homes.Add("redis", home) };
        Do(shard => shard.See(seen));
    }

    /// <summary>Starts a client's write.</summary>
    /// <param name="op">The client's operation.</param>
    /// <param name="isChosen">Act as if another node, with another ring, had chosen this one as the coordinator.</param>
    public void Write(ClientOp op, bool isChosen = false)
    {
        if (!IsAlive) return;
        var attempt = new WriteAttempt(world, op, this, origin: null, isChosen);
        var address = AddressOf(op.Partition);
        if (isChosen)
        {
            var other = world.Nodes.First(node => node != this || world.Nodes.Count == 1).Name;
            var forward = new CoordinationMessage.Forward(ulong.MaxValue - op.Number, op.Key, op.Type, op.Operation, op.Quorum, op.Timeout, TimeSpan.MaxValue, op.Observed, false, op.Id, op.TimeToLive);
            Do(shard => shard.Receive(other, address, forward, TimeSpan.Zero, attempt));
            return;
        }

        var request = NumberOfNextRequest();
        attempt.Number = request;
        world.Attempts.Add(request, attempt);
        _writes.Add(request, op);
        var command = new WriteCommand(op.Key, op.Type, op.Operation, op.Quorum) { Timeout = op.Timeout, Observed = op.Observed, Id = op.Id, TimeToLive = op.TimeToLive, ReturnValue = op.ReturnsValue };
        var reply = new SimReply<WriteReply>(this, written => Answer(_writes, request, () => op.Answered(written)));
        Do(shard => shard.Write(reply, command, address, attempt));
    }

    /// <summary>Starts a client's read.</summary>
    public void Read(ClientRead read)
    {
        if (!IsAlive) return;
        read.Primaries = [.. Ring.PreferenceList(read.Partition).RegionsFor(Name).First().Take(read.Quorum.N)];
        read.RingVersion = Ring.Version;
        read.PatientUntil = world.Now + new ReadOptions { HedgeDelay = world.Plan.HedgeDelay, RequestTimeout = read.Timeout }.Patience;
        var request = NumberOfNextRequest();
        _reads.Add(request, read);
        world.Remember(read);
        var command =
            new ReadCommand(read.Key, read.Quorum) { Timeout = read.Timeout, AtLeast = read.Token, AwaitRepair = read.AwaitsRepair };
        var reply = new SimReply<ReadReply>(this, found => Answer(_reads, request, () => read.Answered(found)));
        Do(shard => shard.Read(reply, command, AddressOf(read.Partition), read));
    }

    /// <summary>Starts another request, for example of an operator.</summary>
    public SimRequest Ask(Action<Shard, SimRequest> ask)
    {
        var request = new SimRequest();
        Do(shard => ask(shard, request));
        return request;
    }

    /// <summary>Starts a conversation that the shard would start at another time, or never.</summary>
    public void Run(int partition, Action<ReplicaProtocol> input) =>
        Do(shard => input(shard.Parts.Replicas[AddressOf(partition)].Protocol));

    /// <summary>Passes an input to the shard. The node may crash while processing it; then later effects do not happen.</summary>
    public void Do(Action<Shard> input)
    {
        if (!IsAlive) return;
        Shard.Now = world.Now;
        world.ChangeMemoryOf(this);
        ChangeColdKeys();

        // Packing can make room for hints between two checks.
        if (_fullChecks > 0 && Shard.Parts.Hints.Progress.Bytes < world.Plan.Shard.Repair.HintBytesMax) _fullChecks = 0;
        input(Shard);
        Shard.RunEffects();
        if (world.Plan.TurnTime is not { } time) Shard.EndTurn();
        else if (Shard.HasOpenTurn) EndTurnAfter(time);
        if (_isDying) Crash("crashes between two effects");
        else TickSoon();
        if (IsAlive) SliceSoon();
        if (IsAlive) DeliverLocalSoon();
    }

    private static void Answer<T>(Dictionary<ulong, T> open, ulong request, Action answered)
    {
        Check.That(open.Remove(request), $"request {request} is answered twice");
        answered();
    }

    private ulong NumberOfNextRequest() => _context.NextNumber() + 1;

    private void EndTurnAfter(TimeSpan time)
    {
        if (_endsTurnLater) return;
        _endsTurnLater = true;
        var incarnation = Incarnation;
        world.After(time, () =>
        {
            if (Incarnation != incarnation) return;
            _endsTurnLater = false;
            Do(shard => shard.EndTurn());
        });
    }

    private ReplicaAddress AddressOf(int partition) => new(world.Plan.N, partition);

    private void SliceSoon()
    {
        if (_isSlicing || !Shard.HasSlices || world.Plan.SliceInterval is not { } interval) return;
        _isSlicing = true;
        var incarnation = Incarnation;
        world.After(interval, () =>
        {
            if (Incarnation != incarnation) return;
            _isSlicing = false;
            Do(shard => shard.Parts.Work.Step());
        });
    }

    private void TickSoon()
    {
        if (_isTicking || !Shard.IsBusy) return;
        _isTicking = true;
        var incarnation = Incarnation;
        world.After(TickInterval, () =>
        {
            if (Incarnation != incarnation) return;
            _isTicking = false;
            Do(shard => shard.Tick());
        });
    }

    /// <summary>From now on the node's own schedule starts all repairs.</summary>
    public void FollowSchedule()
    {
        Do(shard => shard.PauseHandoff(false));
        Every(world.Plan.Shard.Repair.SyncInterval, () =>
        {
            Do(shard => shard.Check());
            if (IsAlive) CheckHints();
            if (IsAlive) StartPeriod();
        });
    }

    private void TickFeeds()
    {
        var interval = world.Plan.IsAutomatic ? world.Plan.Shard.Repair.SyncInterval : FeedInterval;
        Every(interval, () => Do(shard => shard.TickFeeds()));
    }

    /// <summary>Repeats an action until this incarnation ends.</summary>
    private void Every(TimeSpan interval, Action action)
    {
        if (!IsAlive) return;
        var incarnation = Incarnation;
        world.After(interval, () =>
        {
            if (Incarnation == incarnation) action();
            if (Incarnation == incarnation) Every(interval, action);
        });
    }

    /// <summary>
    /// A node that has reached its limit of hints accepts no more until it has dropped some. Hints that it accepted earlier may become durable
    /// after the next check, or later if they are joined in slices or the disk stalls.
    /// </summary>
    private void CheckHints()
    {
        // After a change of the ring, a node keeps what it had until other nodes have it.
        if (world.Rings.Count > 1) return;
        var bytes = Shard.Count().HintBytes;

        // A compaction of retired ids takes some bytes, and is never refused.
        Check.That(_fullChecks < 2 || bytes <= _hintBytes + 500, $"{Name} has no room for hints, but they grew from {_hintBytes} to {bytes} bytes");
        var isStalled = world.Plan.HasStallingDisks && Protocols.Any(protocol => !protocol.IsPrimary && protocol.Commit.IsWriting);
        var mayGrow = bytes < world.Plan.Shard.Repair.HintBytesMax || isStalled || Protocols.Any(protocol => protocol.Commit.IsPaused);
        _hintBytes = bytes;
        _fullChecks = mayGrow ? 0 : _fullChecks + 1;
    }

    private sealed class SimReply<T>(SimNode node, Action<T> answered) : IReply<T>
    {
        public void Send(T reply)
        {
            if (!node.Dies) answered(reply);
        }
    }

    private sealed record SimView(NodeName Self, Ring Ring) : ShardView(Self, Ring)
    {
        public override bool Can(NodeName peer, Capability capability) => true;
    }
}

/// <summary>A request that is neither a client's write nor a read, and what came back.</summary>
internal sealed class SimRequest : IReply<object?>, IReply<int?>, IListReply
{
    public bool IsAnswered { get; private set; }

    public object? Reply { get; private set; }

    /// <summary>The parts of a listing.</summary>
    public List<IReadOnlyList<string>?> Parts { get; } = [];

    void IReply<object?>.Send(object? reply) => (IsAnswered, Reply) = (true, reply);

    void IReply<int?>.Send(int? reply) => (IsAnswered, Reply) = (true, reply);

    void IListReply.Add(IReadOnlyList<string>? names) => Parts.Add(names);

    void IListReply.End() => IsAnswered = true;
}
