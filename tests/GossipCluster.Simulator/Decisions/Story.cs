using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A calm cluster with the schedule of real nodes, in which a test causes each fault. A, B and C vote, in this order.</summary>
internal sealed class Story
{
    public Story(DecidingMutant? mutant = DecidingMutant.None, Func<SimPlan, SimPlan>? change = null)
    {
        var plan = Calm(seed: 1) with { Deciding = mutant };
        World = new Simulation(change?.Invoke(plan) ?? plan);
        World.StartAll();
    }

    /// <summary>Takes a cluster that has not started yet.</summary>
    public Story(Simulation world) => World = world;

    public Simulation World { get; }

    public SimNode A => Member(0);

    public SimNode B => Member(1);

    public SimNode C => Member(2);

    public static SimPlan Calm(int seed) => new(seed)
    {
        Nodes = 4, FirstMembers = 3, IsAutomatic = true, IsScheduleFast = false, IsEncoded = true, HasEqualClocks = true,
        DetectorDelayMax = 0,
    };

    /// <summary>A, B and C are the home, and the members 3 to 5 are the other region.</summary>
    public static SimPlan TwoRegions(SimPlan plan) => plan with { Nodes = 6, FirstMembers = 6, Regions = 2, RegionDelay = 40 };

    public SimNode Member(int place) => World.Node(World.Rings[0].PreferenceList(0).Members[place]);

    /// <summary>Six members, so that A, B and C can be replaced by three others.</summary>
    public static SimPlan SixMembers(SimPlan plan) => plan with { Nodes = 6, FirstMembers = 6 };

    /// <summary>Creates a ring with the same members and other primaries, and shows it to some nodes.</summary>
    public void Prefer(SimNode[] primaries, IEnumerable<SimNode> seenBy, int n = 3)
    {
        var ring = World.Rings[^1];
        foreach (var member in ring.Members)
            ring = ring.WithWeight(member.Name, primaries.Contains(World.Node(member.Name)) ? RingMember.WeightMax : RingMember.WeightMin);

        Assert.Equal(primaries.Select(node => node.Name).Order(), ring.PreferenceList(0).Primaries(n).ToArray().Order());
        World.AddRing(ring);
        foreach (var node in seenBy) node.See(World.Rings.Count - 1);
    }

    /// <summary>Creates a ring with more members, and shows it to all.</summary>
    public void Join(IEnumerable<SimNode> joiners)
    {
        World.AddRing(joiners.Aggregate(World.Rings[^1], (ring, node) => ring.With(World.MemberOf(node.Name))));
        foreach (var node in World.Nodes) node.See(World.Rings.Count - 1);
    }

    /// <summary>Creates a ring without a node, and shows it to all.</summary>
    public void Remove(SimNode leaver)
    {
        World.AddRing(World.Rings[^1].Without(leaver.Name));
        foreach (var node in World.Nodes) node.See(World.Rings.Count - 1);
    }

    /// <summary>Cuts some nodes off from all others. Heals all other cuts.</summary>
    public void Split(params SimNode[] side)
    {
        World.Net.HealAll();
        foreach (var one in side)
        {
            foreach (var other in World.Nodes.Except(side)) Cut(one, other);
        }

        Wait(.05);
    }

    public void Wait(double seconds) => World.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>Holds the requests of a holder from a step on, to one voter or to all.</summary>
    public HeldMessages Hold(SimNode holder, VoteStep from, SimNode? to = null) => World.Net.Hold(message =>
        message.From == holder.Name && (to is null || message.To == to.Name) && message.Content is VoteRequest request
        && (request is { Step: VoteStep.Barrier, Ballot.Slot: not null } ? VoteStep.Accept : request.Step) >= from);

    /// <summary>Heals all other cuts.</summary>
    public void CutOff(SimNode? node)
    {
        World.Net.HealAll();
        if (node is not null) foreach (var other in World.Nodes.Where(other => other != node)) Cut(node, other);
        Wait(.05);
    }

    public void Cut(SimNode one, SimNode other)
    {
        World.Net.Cut(one.Name, other.Name);
        World.Net.Cut(other.Name, one.Name);
    }

    /// <summary>Restarts a node, and waits until it votes even if a member is away.</summary>
    public void Restart(SimNode node)
    {
        node.Crash("is killed");
        var log = node.Disk.Log[0];
        for (var i = 0; i < log.Count; i++) log[i] = [.. log[i].SelectMany(AfterRestart)];
        node.Start();
        Wait(2.1);
    }

    private Record[] AfterRestart(Record record) =>
        record.Kind != RecordKind.Ballot || !Ballot.Form.TryRead(record.Bytes.Span, out var ballot, out _) ? [record]
        : World.Plan.Deciding switch
        {
            DecidingMutant.SlotInMemory => [(ballot with { Slot = null }).ToRecord()],
            DecidingMutant.PromiseInMemory when ballot.Slot is null => [],
            _ => [record],
        };
}
