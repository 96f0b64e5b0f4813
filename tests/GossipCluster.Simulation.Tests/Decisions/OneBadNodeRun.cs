using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>One member is dead, slow or full for good, while others restart, join and leave. Decisions and sales must go on.</summary>
internal sealed class OneBadNodeRun : ISeededRun
{
    public static readonly Promise Decides = new("a healthy majority decides in time", _ => true);
    public static readonly Promise Sells = new("a healthy majority sells in time", _ => true);

    private const int Steps = 8;
    private const long Stock = 1_000_000;

    private static readonly Key Limit = Key.Of("limits", "b", "k");

    // A restarted voter waits 2 s for an absent fellow, and a slow disk shows only in a write of 1.5 s.
    private static readonly TimeSpan AfterFault = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Random _random;
    private readonly Story _story;
    private readonly SimNode _bad;
    private TimeSpan _faultAt;

    // During a split, the nodes that clients ask.
    private SimNode[]? _side;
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
        _story = new Story(new Simulation(plan, trace));
        _bad = _story.Member(_random.Next(3));
    }

    public Simulation World => _story.World;

    private Ring Ring => World.Rings[^1];

    private SimNode[] HealthyMembers => [.. (_side ?? World.Nodes).Where(node => node != _bad && Ring.Contains(node.Name))];

    private NodeName[] Primaries => [.. Ring.PreferenceList(0).Primaries(World.Plan.N)];

    private SimNode[] HealthyPrimaries => [.. Primaries.Select(World.Node).Where(node => node != _bad)];

    public void Run()
    {
        World.StartAll();
        CheckServed();
        Pick<Action>([() => _bad.Crash("dies"), () => _bad.DiskFault = DiskFault.IsSlow, FillDisk])();
        _faultAt = World.Now;
        CheckServed();
        for (var step = 0; step < Steps; step++)
        {
            Pick<Action>([Restart, Restart, ChangeRing, ChangeRing, ChangeRingWithSlowCopy, ChangeRingOnBothSides])();
            World.Advance(World.Delay(500));
            CheckServed();
        }
    }

    private void FillDisk()
    {
        _bad.DiskFault = DiskFault.RefusesWrites;
        _bad.Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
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
        World.AddRing(Changed(Ring));
        ShowRing(World.Nodes);
        CheckServed();
    }

    /// <summary>The copies of earlier changes end first. Otherwise no primary might have the data.</summary>
    private void ChangeRingWithSlowCopy()
    {
        Check.That(World.AdvanceUntil(HasListOfRing, TimeSpan.FromSeconds(30)), "the primaries do not become the voters");
        var copies = World.Net.HoldCopies();
        ChangeRing();
        _story.Wait(1);
        CheckServed();
        copies.Release();
    }

    private bool HasListOfRing() => HealthyPrimaries.All(node =>
        node.ReplicaOf(0).Voters is { Groups: [{ IsSealed: false } group] } voters
        && group.List.Consists(Primaries) && voters.IsListed(node.Name));

    private void ChangeRingOnBothSides()
    {
        var voters = HasListOfRing() ? HealthyPrimaries : [];
        SimNode[] side = [.. World.Nodes.Where(_ => _random.Next(2) == 0)];
        _story.Split(side);
        ChangeRingOn(side, voters);
        ChangeRingOn([.. World.Nodes.Except(side)], voters);
        World.Advance(TimeSpan.FromMilliseconds(100) + World.Delay(1000));

        World.Net.HealAll();
        World.AddRing(Changed(Ring));
        ShowRing(World.Nodes);
        CheckServed();
    }

    /// <summary>A side must serve if it has a majority of the voters, and of the primaries of its new ring.</summary>
    private void ChangeRingOn(SimNode[] side, SimNode[] voters)
    {
        World.AddRing(Changed(Ring));
        ShowRing(side);
        if (side.Intersect(voters).Count() <= World.Plan.N / 2 || side.Intersect(HealthyPrimaries).Count() <= World.Plan.N / 2) return;

        _side = side;
        CheckServed();
        _side = null;
    }

    /// <summary>A node joins, leaves, or gets another weight. A node that leaves keeps running, as during its handoff.</summary>
    private Ring Changed(Ring ring)
    {
        var node = Pick([.. World.Nodes.Where(node => node != _bad)]).Name;
        if (!ring.Contains(node)) return ring.With(World.MemberOf(node));
        return ring.Members.Length > 3 && _random.Next(2) == 0 ? ring.Without(node) : ring.WithWeight(node, Pick([1, 100, 10_000]));
    }

    private void ShowRing(IEnumerable<SimNode> nodes)
    {
        var view = World.Rings.Count - 1;
        foreach (var node in nodes) World.After(World.Delay(50), () => node.See(view));
        World.Advance(TimeSpan.FromMilliseconds(50));
    }

    /// <summary>The time for a fault or a restart also covers the steps that follow within it.</summary>
    private void CheckServed()
    {
        var untilNoticed = _faultAt + AfterFault - World.Now;
        var bound = untilNoticed > PauseMax ? untilNoticed : PauseMax;
        World.Trace($"decisions and sales must work within {bound}");
        var endsAt = World.Now + bound;
        World.Checks.That(Decides, Repeat(TryDecide, endsAt), $"nothing is decided within {bound}");
        World.Checks.That(Sells, Repeat(TrySell, endsAt), $"nothing is sold within {bound}");
    }

    private bool Repeat(Func<SimNode, bool> succeeds, TimeSpan endsAt)
    {
        while (World.Now < endsAt && !succeeds(Pick(HealthyMembers))) _story.Wait(.05);
        return World.Now < endsAt;
    }

    private bool TryDecide(SimNode node)
    {
        var call = _story.Run(node, "INCR", Deciding.Always);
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

    private bool TrySell(SimNode node)
    {
        var sale = World.Write(node, Limit, DataType.Limit, new Operation.ChangeLimit(-1, Stock), id: World.NewWriteId());
        World.AdvanceUntil(() => sale.Reply is not null);
        return sale.IsAcknowledged;
    }

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
