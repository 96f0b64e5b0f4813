using System.Runtime.CompilerServices;
using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// A whole cluster in one thread with one seed: the real shard in virtual time, with a faulty network, crashes, and lost or outdated
/// disks.
/// </summary>
/// <remarks>
/// Checked whenever something becomes durable: no dot is used twice, and the live items of a replica are those that its clock implies. So
/// equal clocks mean equal states, and removed items do not return. Checked for every read: the result matches its token. Checked at the
/// end: primaries are equal, acknowledged writes exist, removes have removed what was observed, counters are exact, fallbacks are empty,
/// and every token can be used.
/// </remarks>
internal sealed partial class Simulation : ISeededRun
{
    private const int StepsPerInvariantCheck = 16;
    private readonly Random _random;
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly StringBuilder? _trace;
    private readonly List<(Key Key, DataType Type, DotSet Clock, SeenShares? Seen)> _tokens = [];
    private readonly SimNode[] _nodes;
    private readonly Key[] _keys;
    private readonly IClients? _clients;
    private long _order;
    private int _eventCount;
    private bool _calm;
    private TimeSpan _skipped;

    public Simulation(SimPlan plan, bool trace = false, IClients? clients = null)
    {
        Plan = plan;
        _random = new Random(plan.Seed * 31 + 7);
        _times = new Random(plan.Seed);
        _trace = trace ? new StringBuilder() : null;
        Net = new SimNet(this);
        Lost = new LostData(this);
        IsScheduled = plan.IsAutomatic;
        Oracles = [.. Enumerable.Range(0, plan.Partitions).Select(_ => new Oracle())];
        _nodes = [.. "ABCDEFGHIJKLMNO".Take(plan.Nodes).Select(letter => new SimNode(this, NodeName.Of(letter.ToString())))];
        Rings.Add(Ring.Of(_nodes.Take(plan.FirstMembers).Select(node => MemberOf(node.Name)), plan.Partitions, version: 1));
        _clients = clients;
        _keys = [.. clients?.Keys ?? Types.Select((type, i) => Key.Of(type.ToString(), "b", $"k{i}"))];
        if (clients is not null) Types = Array.ConvertAll(_keys, _ => clients.Type);
        Watcher = plan.IsAutomatic || plan.IsWatched ? new SimWatcher(this, KeyOf(WatchedType).Type, plan.N, plan.Partitions) : null;
    }

    public SimPlan Plan { get; }

    /// <summary>
    /// The mutant that is active now. AnyView ends with the faults: what must be detected is lost data, not that two nodes keep different
    /// rings.
    /// </summary>
    public Mutant Mutant => _calm && Plan.Mutant == Mutant.AnyView ? Mutant.None : Plan.Mutant;

    public SimNet Net { get; }

    public IReadOnlyList<SimNode> Nodes => _nodes;

    public Oracle[] Oracles { get; }

    /// <summary>A client of the change feed, in runs that use the shard's own schedule.</summary>
    public SimWatcher? Watcher { get; }

    /// <summary>A node learns of a change with <see cref="SimNode.See"/>.</summary>
    public IReadOnlyList<IndexDefinition> Indexes { get; set; } = [];

    /// <summary>Rules of a feature that a test can replace after the nodes have started.</summary>
    public FeatureList<object> ReplacedRules { get; set; } = new();

    public List<Ring> Rings { get; } = [];

    /// <summary>For the index of a ring, the home that an operator has chosen in it for the bucket type of Redis keys.</summary>
    public Dictionary<int, string> Homes { get; } = [];

    /// <summary>For the index of a ring, the default home, where the run chooses it.</summary>
    public Dictionary<int, int> DefaultHomes { get; } = [];

    /// <summary>All attempts to coordinate writes, by their numbers.</summary>
    public Dictionary<ulong, WriteAttempt> Attempts { get; } = [];

    public TimeSpan Now { get; private set; }

    public string TraceText => _trace?.ToString() ?? string.Empty;

    /// <summary>All writes of clients.</summary>
    public List<ClientOp> Ops { get; } = [];

    public CheckCounts Checks { get; } = new();

    public LostData Lost { get; }

    /// <summary>True while the shards' own schedules start repairs. They always do after the faults have ended.</summary>
    public bool IsScheduled { get; private set; }

    /// <summary>Gets the result of each read.</summary>
    public Action<Key, DataValue?>? ValueRead { get; set; }

    Simulation ISeededRun.World => this;

    private DataType WatchedType => _clients?.Type ?? DataType.Set;

    private DataType[] Types { get; } =
        [DataType.Counter, DataType.Set, DataType.Map, DataType.Register, DataType.Set, DataType.Flag, DataType.GSet, DataType.Hll];

    /// <summary>Returns the exception that ends a run; null if no invariant is violated.</summary>
    public static Exception? BrokenBy(SimPlan plan)
    {
        try
        {
            new Simulation(plan).Run();
            return null;
        }
        catch (Exception broken)
        {
            return broken;
        }
    }

    public void Run()
    {
        foreach (var node in _nodes) node.Start();
        Advance(TimeSpan.FromSeconds(1));
        if (Plan.StartsSynced) Round();
        for (var step = 0; step < Plan.Steps; step++)
        {
            Step();
            if (step == Plan.Steps / 2 && _clients is null) AddToGrowOnlySetIfEmpty();
            Watcher?.Follow(Pick(_nodes));
            Advance(_burstAt is null ? Delay(12) : TimeSpan.Zero);
            if (step % StepsPerInvariantCheck == 0) BeginInvariantChecks();
            ContinueInvariantChecks();
        }

        foreach (var running in _invariantChecks) running.InvariantCheck.End();

        End();
    }

    public SimNode Node(NodeName name) => Array.Find(_nodes, node => node.Name == name)!;

    public int RegionOf(NodeName name) => (name.Text[0] - 'A') % Plan.Regions;

    /// <summary>Unless the run chooses it, every second ring moves the home of decisions.</summary>
    public int DefaultHomeIn(int view) => DefaultHomes.GetValueOrDefault(view, view / 2 % Plan.Regions);

    public RingMember MemberOf(NodeName name) => new(name, Region: Plan.Regions > 1 ? $"r{RegionOf(name)}" : string.Empty);

    public bool Reaches(SimNode from, NodeName to) => Node(to).IsAlive && !Net.IsCut(from.Name, to) && !Net.IsCut(to, from.Name);

    public bool Chance(double probability) => probability > 0 && _random.NextDouble() < probability;

    public bool CrashesHere() => !_calm && Chance(Plan.CrashBetweenEffects);

    public bool WritesFail() => !_calm && Chance(Plan.WriteFailure);

    public bool WriteStalls() => !_calm && Plan.HasStallingDisks && Chance(.03);

    public TimeSpan Delay(int millisecondsMax) => TimeSpan.FromMilliseconds(_random.NextDouble() * millisecondsMax);

    public ulong Random64() => (ulong)_random.NextInt64(1, long.MaxValue);

    /// <summary>A node's wall clock. The clocks differ by hours, but less if clients repeat writes: nodes refuse what is older than the time for that.</summary>
    public DateTimeOffset Clock(SimNode node) => Plan.HasEqualClocks ? ClientClock - node.ClockBehind
        : ClientClock + (Array.IndexOf(_nodes, node) * (Plan.RetryWindow / 10 ?? TimeSpan.FromHours(3)));

    private DateTimeOffset ClientClock => DateTimeOffset.UnixEpoch + TimeSpan.FromDays(1) + Now + _skipped;

    /// <summary>Moves the time of day forward on all nodes. Timeouts do not notice.</summary>
    public void SkipTime(TimeSpan time) => _skipped += time;

    public void After(TimeSpan delay, Action action) => At(Now + delay, action);

    public void At(TimeSpan time, Action action) => _events.Enqueue(action, (time < Now ? Now : time, _order++));

    /// <summary>How often each event occurred. Shows whether runs reach the situations in which the rules matter.</summary>
    public Dictionary<string, int> Tally { get; } = new(StringComparer.Ordinal);

    public void Count(string what) => Tally[what] = Tally.GetValueOrDefault(what) + 1;

    /// <summary>True in a run that is repeated because it failed.</summary>
    public bool IsTraced => _trace is not null;

    public void Trace([InterpolatedStringHandlerArgument("")] LazyText line)
    {
        if (IsTraced) Trace(line.ToString());
    }

    public void Trace(string line) => _trace?.Append(System.Globalization.CultureInfo.InvariantCulture, $"{Now.TotalMilliseconds,8:0.0} {line}\n");

    /// <summary>For a mutant: adds dots to every clock, as if superseding took no dots.</summary>
    public void EverybodyKnows(int partition, DotSet dots)
    {
        foreach (var node in _nodes.Where(node => node.IsAlive)) node.Protocols[partition].Replica.DamageClock(dots);
    }

    /// <summary>For tests that control the run themselves.</summary>
    public IReadOnlyList<SimNode> All => _nodes;

    public SimNode NodeAt(int index) => _nodes[index];

    public void StartAll()
    {
        _calm = true;
        Net.IsFaulty = false;
        foreach (var node in _nodes) node.Start();
        Advance(TimeSpan.FromSeconds(3));
    }

    /// <summary>Increments a counter by one. Returns the increment: 0 if the node cannot write yet.</summary>
    public int Increment(SimNode node, Key key)
    {
        var op = Write(node, key, DataType.Counter, new Operation.Increment(1));
        Advance(TimeSpan.FromMilliseconds(50));
        return op.Write is null ? 0 : 1;
    }

    /// <summary>Every node checks twice, a message's lifetime apart, whether its retired ids can be compacted.</summary>
    public void CompactEverywhere()
    {
        for (var look = 0; look < 4; look++)
        {
            foreach (var node in _nodes)
            {
                for (var partition = 0; partition < Plan.Partitions; partition++)
                    node.Run(partition, protocol => protocol.Ids.TryCompact(Now, TimeSpan.FromMilliseconds(Plan.DelayMax)));
            }

            Advance(TimeSpan.FromMilliseconds(30));
        }
    }

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];

    private void Step()
    {
        var x = _random.NextDouble();
        var writer = x < .42 ? _burstAt ?? Pick(_nodes) : null;
        _burstAt = Plan.TurnTime is not null && Chance(.7) ? writer : null;
        if (writer is not null) ClientWrites(writer);
        else if (x < .54) ClientReads();
        else if (x < .80) Housekeeping();
        else if (x < (Plan.FoldsCounters ? .82 : .92)) Nemesis();
        else if (Plan.FoldsCounters) SettleEverywhere();
    }

    private void SettleEverywhere()
    {
        if (Chance(.2)) Pick(_nodes).Start();
        var partition = PartitionOf(KeyOf(Plan.BusyType!.Value));
        foreach (var node in _nodes.Where(node => node.IsAlive))
        {
            var peer = Pick(_nodes.Where(other => other != node).ToList()).Name;
            node.Run(partition, protocol =>
            {
                if (protocol.IsPrimary) protocol.Sync.Start(peer);
                else protocol.Fallback.OfferTo(peer);
                protocol.Settling.StartRound();
            });
        }
    }

    /// <summary>The type of a key. Scenarios may also use other keys, whose type matters to no check.</summary>
    private DataType TypeOf(Key key) => Array.IndexOf(_keys, key) is >= 0 and var i ? Types[i] : default;

    /// <summary>Read repair: one node sends its state of a key to the other.</summary>
    public void Repair(Key key, SimNode behind, SimNode by)
    {
        var partition = PartitionOf(key);
        var clock = behind.Protocols[partition].Replica.Clock;
        by.Run(partition, protocol => protocol.RepairPeer(behind.Name, key, clock));
    }

    public int PartitionOf(Key key) => Rings[0].PartitionOf(key.Hash);

    /// <summary>Returns one of the keys of a data type.</summary>
    public Key KeyOf(DataType type, int which = 0) => _keys.Where((_, i) => Types[i] == type).ElementAt(which);

    public void Housekeeping()
    {
        var node = Pick(_nodes);
        if (!node.IsAlive) return;
        var partition = _random.Next(Plan.Partitions);
        var peer = Pick(_nodes).Name;
        if (peer == node.Name) return;
        if (Plan.Expires) Reclaim(node);
        node.Run(partition, protocol =>
        {
            if (Plan.RetryWindow is not null && Chance(.2)) protocol.Settling.StartRound();
            else if (Chance(.4) && protocol.Replica.Compactions.RetiredIds.Count > 0)
                protocol.Ids.TryCompact(Now, TimeSpan.FromMilliseconds(Plan.DelayMax));
            else if (protocol.IsPrimary) protocol.Sync.Start(peer);
            else if (Chance(.2)) protocol.Fallback.TryDropHints(Plan.W, 1 + _random.Next(3));
            else if (Plan.Mutant == Mutant.AnyView && Chance(.5)) protocol.Sync.Start(peer);
            else protocol.Fallback.OfferTo(peer);
        });
        if (Plan.Mutant == Mutant.DropKeep) node.KeepDropped(partition);
    }

    public void Advance(TimeSpan time)
    {
        Watch();
        var end = Now + time;
        while (_events.TryPeek(out _, out var next) && next.At <= end) RunNext();
        Now = end;
    }

    /// <summary>Corrects wrong results of the failure detectors after a delay.</summary>
    public void Watch()
    {
        foreach (var node in _nodes) node.Watch();
    }

    /// <summary>Advances in small steps until a condition is true. Returns false if it is not in time.</summary>
    public bool AdvanceUntil(Func<bool> isSo, TimeSpan within)
    {
        var end = Now + within;
        while (!isSo() && Now < end) Advance(TimeSpan.FromMilliseconds(50));
        return isSo();
    }

    /// <summary>Processes events one by one until a condition is true.</summary>
    public void AdvanceUntil(Func<bool> isSo)
    {
        while (!isSo()) RunNext();
    }

    private void RunNext()
    {
        Check.That(++_eventCount <= Plan.EventsMax, $"the run does not end within {Plan.EventsMax} events");
        _events.TryDequeue(out var action, out var due);
        Now = due.At;
        action!();
    }
}
