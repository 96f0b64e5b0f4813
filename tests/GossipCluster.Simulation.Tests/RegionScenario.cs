using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests;

/// <summary>Two regions of four nodes, 40 ms apart in each direction, with the schedule of real nodes and only scripted faults.</summary>
internal sealed class RegionScenario
{
    public static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(40);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <param name="mutant">The rule to break.</param>
    /// <param name="hasSecondRegion">False if the nodes of region 1 are not in the ring yet.</param>
    /// <param name="replica">The limits of the logs; null for the default.</param>
    public RegionScenario(Mutant mutant = Mutant.None, bool hasSecondRegion = true, ReplicaOptions? replica = null)
    {
        World = new Simulation(new SimPlan(Seed: 1, mutant)
        {
            Nodes = 8,
            FirstMembers = 8,
            Regions = 2,
            RegionDelay = (int)Distance.TotalMilliseconds,
            DetectorDelayMax = 0,
            IsAutomatic = true,
            IsScheduleFast = false,
            IsEncoded = true,
            HasLimits = true,
            Replica = replica ?? ReplicaOptions.Default,
            EventsMax = 5_000_000,
        });
        Whole = World.Rings[0];
        if (!hasSecondRegion) World.Rings[0] = Ring.Of(Whole.Members.Where(member => World.RegionOf(member.Name) == 0), 1, version: 1);
        World.StartAll();
        Pass(10);
    }

    public Simulation World { get; }

    /// <summary>The ring with both regions.</summary>
    public Ring Whole { get; }

    public Key Set => World.KeyOf(DataType.Set);

    /// <summary>A node by its place in the preference list of its region: three primaries, and a fallback.</summary>
    public SimNode this[int region, int place] => World.Node(Whole.PreferenceList(0).Regions[region][place]);

    public IEnumerable<SimNode> PrimariesOf(int region) => Enumerable.Range(0, 3).Select(place => this[region, place]);

    public void Pass(double seconds) => World.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>All nodes see a new ring at once.</summary>
    public void Change(Ring ring)
    {
        World.AddRing(ring);
        foreach (var node in World.Nodes) node.See(World.Rings.Count - 1);
    }

    public void Kill(params IEnumerable<SimNode> nodes)
    {
        foreach (var node in nodes) node.Crash("is killed");
        World.Watch();
    }

    public WriteReply Add(SimNode at, string element) => Write(at, Set, DataType.Set, Operation.AddToSet(element));

    public WriteReply Write(SimNode at, Key key, DataType type, Operation operation, bool inAllRegions = false)
    {
        var quorum = new WriteQuorum(3, 2, 2, 0, 0) { InAllRegions = inAllRegions };
        return ReplyTo(World.Write(at, key, type, operation, quorum: quorum, timeout: Timeout));
    }

    public WriteReply Command(SimNode at, string command, bool onlyReads = false) => ReplyTo(World.Write(
        at, Key.Of("redis", "0", "k"), DataType.Map,
            new RunCommands([Operation.Utf8(command.Split(' '))], onlyReads, R: 2, Seed: 1),
        timeout: Timeout, timeToLive: new TimeToLive(TimeToLive.Never)));

    /// <summary>Reads the set with a quorum, and returns its value or the error.</summary>
    public string Read(SimNode at, DotSet? context = null, bool inAllRegions = false)
    {
        var read = World.Read(at, Set, new ReadQuorum(3, 2, 0) { InAllRegions = inAllRegions }, context, Timeout);
        World.AdvanceUntil(() => read.Reply is not null);
        return read.Reply is ReadReply.Unsatisfied unmet ? unmet.Sentence : Simulation.Render((read.Reply as ReadReply.Found)?.Value);
    }

    /// <summary>The value of the set in the replica of one node.</summary>
    public string ValueAt(SimNode node) => Simulation.Render(node.ReplicaOf(0).Read(Set));

    /// <summary>Collects the messages between the regions from now on. They are still delivered.</summary>
    public List<SimMessage> WatchCrossings()
    {
        var crossings = new List<SimMessage>();
        World.Net.Hold(message =>
        {
            if (World.RegionOf(message.From) != World.RegionOf(message.To)) crossings.Add(message);
            return false;
        });
        return crossings;
    }

    private WriteReply ReplyTo(ClientOp op)
    {
        World.AdvanceUntil(() => op.Reply is not null);
        return op.Reply!;
    }
}
