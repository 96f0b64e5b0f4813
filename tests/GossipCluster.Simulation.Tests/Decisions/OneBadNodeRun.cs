using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>One member is dead, slow or full for good, while others restart, join and leave. Decisions and sales must go on.</summary>
/// <remarks>In every fourth run, the n_val is 5 and is created after the fault. In another fourth, there are two regions.</remarks>
internal sealed class OneBadNodeRun : ISeededRun
{
    public static readonly Promise Decides = new("a healthy majority decides in time", _ => true);
    public static readonly Promise Sells = new("a healthy majority sells in time", _ => true);

    private const int Steps = 8;
    private const long Stock = 1_000_000;

    private static readonly Key Limit = Key.Of("limits", "b", "k");

    // A restarted voter waits 2 s for an absent voter, and a slow disk shows only in a write of 1.5 s.
    private static readonly TimeSpan AfterFault = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Random _random;
    private readonly Story _story;
    private readonly SimNode _bad;
    private TimeSpan _faultAt;
    private bool _lacksMemory;

    // During a split, the nodes that clients ask.
    private SimNode[]? _side;
    private int _home;
    private long _increments;
    private long _uncertainIncrements;

    public OneBadNodeRun(int seed, bool trace = false)
    {
        _random = new Random(seed);
        var plan = Story.Calm(seed) with
        {
            Deciding = DecidingMutant.None, HasLimits = true, Nodes = 7, FirstMembers = Pick([3, 3, 4, 5]), EventsMax = 1_000_000,
            DelayMax = Pick([3, 10]),
        };
        if (seed % 4 == 1) plan = plan with { N = 5, W = 3, FirstMembers = Pick([5, 6]), HasFounders = true };
        if (seed % 4 == 2) plan = Story.TwoRegions(plan) with { Nodes = 8, RegionDelay = 20 };
        _story = new Story(new Simulation(plan, trace));
        _bad = _story.Member(_random.Next(3 * plan.Regions));
    }

    public Simulation World => _story.World;

    private Ring Ring => World.Rings[^1];

    /// <summary>The time for a fault or a restart also covers the steps that follow within it.</summary>
    private TimeSpan Bound => _faultAt + AfterFault - World.Now is var untilNoticed && untilNoticed > PauseMax ? untilNoticed : PauseMax;

    private SimNode[] HealthyMembers => [.. (_side ?? World.Nodes).Where(node => node != _bad && Ring.Contains(node.Name))];

    /// <summary>A client in another region also waits until changes have crossed, which does not depend on the voters.</summary>
    private SimNode[] HealthyMembersAtHome => [.. HealthyMembers.Where(node => World.RegionOf(node.Name) == _home)];

    private NodeName[] Primaries => [.. Ring.PreferenceList(0).Regions[_home].Take(World.Plan.N)];

    private SimNode[] HealthyPrimaries => [.. Primaries.Select(World.Node).Where(node => node != _bad)];

    private bool IsBadNodeNew =>
        Primaries.Contains(_bad.Name) && !HealthyPrimaries[0].ReplicaOf(0).Voters.Groups[0].Configuration.Includes(_bad.Name);

    private IEnumerable<NodeName[]> PastPrimaries =>
        HealthyPrimaries.SelectMany(node => node.ReplicaOf(0).Voters.Groups[0].Past).Select(past => past.Nodes.ToArray());

    public void Run()
    {
        World.StartAll();
        if (!World.Plan.HasFounders) CheckServed();
        Pick<Action>([() => _bad.Crash("dies"), () => _bad.DiskFault = DiskFault.IsSlow, FillDisk, FillMemory])();
        _faultAt = World.Now;
        if (World.Plan.HasFounders) foreach (var node in World.Nodes) node.LearnTypes();
        CheckServed();

        Action[] ofKind = World.Plan.Regions > 1 ? [MoveHome, ChangeHomeInCut] : [ChangeRingWithSlowCopy, ChangeRingOnBothSides];
        for (var step = 0; step < Steps; step++)
        {
            Pick([Restart, Restart, ChangeRing, ChangeRing, .. ofKind])();
            World.Advance(World.Delay(500));
            CheckServed();
        }
    }

    private void FillDisk()
    {
        _bad.DiskFault = DiskFault.RefusesWrites;
        _bad.Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
    }

    private void FillMemory()
    {
        _lacksMemory = true;
        var percent = Pick([88, 93, 97]);
        World.Trace($"{_bad.Name} uses {percent} % of its memory");
        _bad.Do(shard => shard.SeeMemory(new MemoryUse(percent * 1_000, LimitBytes: 100_000)));
    }

    private void Restart()
    {
        var node = Pick(HealthyMembers);
        node.Crash("is killed");
        World.Advance(World.Delay(500));
        node.Start();
        _faultAt = World.Now;
        CheckServed();
    }

    private void ChangeRing()
    {
        AddRing(Changed(Ring));
        ShowRing(World.Nodes);
        CheckServed();
    }

    private void MoveHome()
    {
        _home = 1 - _home;
        AddRing(Ring.WithWeight(_bad.Name, Ring.Find(_bad.Name)!.Weight + 1));
        ShowRing(World.Nodes);
        CheckServed();
    }

    /// <summary>The voters of a limit are in both regions, so only decisions have a majority.</summary>
    private void ChangeHomeInCut()
    {
        if (!TryAwaitListOfRing()) return;

        _side = [.. World.Nodes.Where(node => World.RegionOf(node.Name) == _home)];
        _story.Split(_side);
        AddRing(Changed(Ring));
        ShowRing(_side);
        Probe.CheckAll(World, Bound, new Probe(Decides, BeginDecision));

        _side = null;
        World.Net.HealAll();
        ShowRing(World.Nodes);
        CheckServed();
    }

    /// <summary>The copies of earlier changes end first. Otherwise no primary might have the data.</summary>
    private void ChangeRingWithSlowCopy()
    {
        if (!TryAwaitListOfRing()) return;

        var copies = World.Net.HoldCopies();
        ChangeRing();
        _story.Wait(1);
        CheckServed();
        copies.Release();
    }

    /// <summary>False if the old voters must go on, because a new primary has no memory for its copy.</summary>
    private bool TryAwaitListOfRing()
    {
        var hasEnded = World.AdvanceUntil(() => HasListOfRing() && !PastPrimaries.Any(), TimeSpan.FromSeconds(30));
        Check.That(hasEnded || (_lacksMemory && IsBadNodeNew), "the primaries do not become the voters");
        return hasEnded;
    }

    /// <summary>If the bad node is a new primary, a former one may vote in its place.</summary>
    private bool HasListOfRing() => HealthyPrimaries.All(node =>
        node.ReplicaOf(0).Voters is { Groups: [{ IsSealed: false } group, ..] } voters
        && group.Configuration.Voters.Length <= Primaries.Length && group.Configuration.DiskOf(node.Name) == voters.Disk);

    private void ChangeRingOnBothSides()
    {
        NodeName[] voters = HasListOfRing() ? [.. HealthyPrimaries[0].ReplicaOf(0).Voters.Groups[0].Configuration.Names] : [];
        NodeName[][] needed = [voters, Primaries, .. PastPrimaries];
        SimNode[] side = [.. World.Nodes.Where(_ => _random.Next(2) == 0)];
        _story.Split(side);
        ChangeRingOn(side, needed);
        ChangeRingOn([.. World.Nodes.Except(side)], needed);
        World.Advance(TimeSpan.FromMilliseconds(100) + World.Delay(1000));

        World.Net.HealAll();
        AddRing(Changed(Ring));
        ShowRing(World.Nodes);
        CheckServed();
    }

    /// <summary>A side must serve if it has a majority of the voters, of past primaries, and of those of its new ring.</summary>
    private void ChangeRingOn(SimNode[] side, NodeName[][] needed)
    {
        AddRing(Changed(Ring));
        ShowRing(side);
        if (!needed.Append(Primaries).All(nodes => HasMajority(side, nodes))) return;

        _side = side;
        CheckServed();
        _side = null;
    }

    private bool HasMajority(SimNode[] side, NodeName[] nodes) =>
        side.Count(node => node != _bad && nodes.Contains(node.Name)) > nodes.Length / 2;

    /// <summary>A node joins, leaves, or gets another weight. A node that leaves keeps running, as during its handoff.</summary>
    private Ring Changed(Ring ring)
    {
        var node = Pick([.. World.Nodes.Where(node => node != _bad)]).Name;
        if (!ring.Contains(node)) return ring.With(World.MemberOf(node));
        var inRegion = ring.Members.Count(member => World.RegionOf(member.Name) == World.RegionOf(node));
        return inRegion > World.Plan.N && _random.Next(2) == 0 ? ring.Without(node) : ring.WithWeight(node, Pick([1, 100, 10_000]));
    }

    private void AddRing(Ring ring)
    {
        World.DefaultHomes[World.Rings.Count] = _home;
        World.AddRing(ring);
    }

    private void ShowRing(IEnumerable<SimNode> nodes)
    {
        var view = World.Rings.Count - 1;
        foreach (var node in nodes) World.After(World.Delay(50), () => node.See(view));
        World.Advance(TimeSpan.FromMilliseconds(50));
    }

    private void CheckServed() => Probe.CheckAll(World, Bound, new Probe(Decides, BeginDecision), new Probe(Sells, BeginSale));

    private Func<bool?> BeginDecision()
    {
        var call = new Call(World, "key", "INCR", Deciding.Always).SendTo(Pick(HealthyMembersAtHome));
        return () => call.Reply is null ? null : Count(call);
    }

    /// <summary>Returns true if the increment was answered.</summary>
    private bool Count(Call call)
    {
        if (!call.IsAnswered)
        {
            if (!call.IsRefused) _uncertainIncrements++;
            return false;
        }

        _increments++;
        var value = long.Parse(call.Text, System.Globalization.CultureInfo.InvariantCulture);
        Check.That(value >= _increments && value <= _increments + _uncertainIncrements, $"{_increments} increments give {value}");
        return true;
    }

    private Func<bool?> BeginSale()
    {
        var sale = World.Write(Pick(HealthyMembers), Limit, DataType.Limit, new Operation.ChangeLimit(-1, Stock), id: World.NewWriteId());
        return () => sale.Reply is null ? null : sale.IsAcknowledged;
    }

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
