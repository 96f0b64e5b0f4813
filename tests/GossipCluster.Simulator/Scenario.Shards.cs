using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests;

/// <content>Clusters whose shards start repairs by themselves, as on real nodes.</content>
internal sealed partial class Scenario
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Creates a cluster with the settings of real nodes, three replicas, and encoded messages.</summary>
    public Scenario(
        int nodes = 3, int partitions = 1, ShardOptions? options = null, ImmutableDictionary<string, int>? priorities = null,
        bool hasLimits = false, Mutant mutant = Mutant.None, bool hasRealTimes = false, TimeSpan? hedgeDelay = null)
    {
        _world = new Simulation(PlanOf(nodes, n: 3) with
        {
            Partitions = partitions,
            IsAutomatic = true,
            IsEncoded = true,
            HasLimits = hasLimits,
            RetryWindow = TimeSpan.FromSeconds(hasRealTimes ? 300 : 5),
            HasEqualClocks = hasRealTimes,
            Mutant = mutant,
            EventsMax = 2_000_000,
            Shard = options ?? new ShardOptions(),
            Replica = options?.Replica ?? ReplicaOptions.Default,
            HedgeDelay = hedgeDelay ?? PlanOf(nodes, n: 3).HedgeDelay,
            Priorities = priorities ?? ImmutableDictionary<string, int>.Empty,
        });
        Begin();
    }

    public IReadOnlyList<SimNode> Nodes => _world.Nodes;

    /// <summary>The newest ring.</summary>
    public Ring Ring => _world.Rings[^1];

    public TimeSpan Now => _world.Now;

    public static Key KeyOf(int number) => Key.Of("counters", "b", $"k{number}");

    /// <summary>Increments each of many counters once, through all nodes: the first by 1, the second by 2, and so on.</summary>
    public void Fill(int count)
    {
        for (var i = 0; i < count; i++) Assert.IsType<WriteReply.Written>(WriteBy(Nodes[i % Nodes.Count], KeyOf(i), new Operation.Increment(i + 1), w: 3));
    }

    /// <summary>Checks that every primary has the counters of <see cref="Fill"/>.</summary>
    public void AssertFilled(int count)
    {
        for (var i = 0; i < count; i++)
        {
            foreach (var primary in Ring.PreferenceList(_world.PartitionOf(KeyOf(i))).Primaries(3)) Assert.Equal($"{i + 1}", Value(_world.Node(primary), KeyOf(i)));
        }
    }

    public void Pass(double seconds) => _world.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>A client writes through a node and waits for the reply.</summary>
    public WriteReply WriteBy(SimNode client, Key key, Operation operation, int w = 2, DotSet? observed = null)
    {
        var op = BeginWrite(client, key, operation, w, observed);
        SettleUntil(() => op.Reply is not null);
        return op.Reply!;
    }

    public ClientOp BeginWrite(SimNode client, Key key, Operation operation, int w = 2, DotSet? observed = null) =>
        _world.Write(client, key, operation.Type ?? DataType.Set, operation, observed, quorum: new WriteQuorum(3, w, w, 0, 0), timeout: Timeout, returnsValue: true);

    /// <summary>A client writes to a limit with an id, and waits for the reply.</summary>
    public ClientOp WriteLimit(SimNode client, Key key, Operation operation, ClientOp? again = null, TimeSpan? timeToLive = null)
    {
        var op = _world.Write(
            client, key, DataType.Limit, operation, timeout: Timeout, id: again?.Id ?? _world.NewWriteId(), repeats: again, timeToLive: new TimeToLive(TimeToLive.Never, timeToLive));
        SettleUntil(() => op.Reply is not null);
        return op;
    }

    /// <summary>A client writes to a key that can expire, and waits for the reply.</summary>
    public ClientOp WriteExpiring(
        SimNode client, Key key, Operation operation, TimeSpan timeToLive, bool hasId = false, ClientOp? again = null)
    {
        var op = _world.Write(
            client, key, operation.Type ?? DataType.Register, operation, timeout: Timeout, repeats: again,
            id: again?.Id ?? (hasId ? _world.NewWriteId() : null), timeToLive: new TimeToLive(TimeToLive.Never, timeToLive));
        SettleUntil(() => op.Reply is not null);
        return op;
    }

    /// <summary>A node loses its disk, starts while it reaches nobody, and forms a ring of its own.</summary>
    public void StartAlone(SimNode node)
    {
        LoseDisk(node);
        CutOff(node);
        node.IsAlone = true;
        Start(node);
    }

    /// <summary>The node of <see cref="StartAlone"/> finds its cluster.</summary>
    public void Rejoin(SimNode node)
    {
        node.IsAlone = false;
        Heal();
        ShowRing(node);
    }

    /// <summary>A client reads through a node and waits for the reply.</summary>
    public ReadReply ReadBy(SimNode client, Key key, int r = 2, bool awaitsRepair = false, int pr = 0)
    {
        var read = BeginRead(client, key, r, awaitsRepair, pr);
        SettleUntil(() => read.Reply is not null);
        return read.Reply!;
    }

    public ClientRead BeginRead(SimNode client, Key key, int r = 2, bool awaitsRepair = false, int pr = 0) =>
        _world.Read(client, key, new ReadQuorum(3, r, pr), timeout: Timeout, awaitsRepair: awaitsRepair);

    /// <summary>Passes a request to a node's shard and waits for the reply.</summary>
    public T Ask<T>(SimNode node, Action<Shard, SimRequest> ask)
    {
        var request = node.Ask(ask);
        SettleUntil(() => request.IsAnswered);
        return (T)request.Reply!;
    }

    /// <summary>Audits all replicas of a node.</summary>
    public IReadOnlyList<AuditStatus> Audit(SimNode node) =>
        Ask<IReadOnlyList<AuditStatus>>(node, (shard, request) => shard.Parts.Audits.Request(request, starts: true, waits: true));

    /// <summary>Damages a key on one node. Without a kind, saves its state, so that a later call can resurrect it.</summary>
    public void Damage(SimNode node, Key key, DamageKind? kind) => _world.Damage(node, key, kind);

    /// <summary>The client no longer watches the sets through this node.</summary>
    public void StopWatching(SimNode node) => node.Do(shard => shard.Parts.Subscriptions.Close(_world.Watcher!));

    /// <summary>Cuts a node off from all others. All nodes notice.</summary>
    public void CutOff(SimNode node)
    {
        foreach (var other in Nodes.Where(other => other != node)) Cut(node, other);
    }

    /// <summary>Ends all cuts. All nodes notice.</summary>
    public void Heal()
    {
        _world.Net.HealAll();
        _world.Watch();
    }

    /// <summary>A node neither sends nor receives, but the others believe that it is reachable. The messages are lost.</summary>
    public HeldMessages Silence(SimNode node) => _world.Net.Hold(message => message.From == node.Name || message.To == node.Name);

    public HeldMessages HoldIf(Predicate<SimMessage> which) => _world.Net.Hold(which);

    /// <summary>Changes the ring. Only the given nodes see it; all if none is given.</summary>
    public void Change(Func<Ring, Ring> change, params SimNode[] seenBy)
    {
        _world.AddRing(change(Ring));
        ShowRing(seenBy);
    }

    /// <summary>Shows the newest ring to some nodes; to all if none is given.</summary>
    public void ShowRing(params SimNode[] to)
    {
        foreach (var node in to.Length == 0 ? Nodes : to) node.See(_world.Rings.Count - 1);
    }
}
