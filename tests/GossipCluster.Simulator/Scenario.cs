using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// A scripted sequence of events instead of a random one. Nodes, network, disks and oracle are the same, and only scripted events occur.
/// </summary>
internal sealed partial class Scenario
{
    private readonly Simulation _world;
    private HeldMessages? _ofVoters;

    /// <summary>Creates a cluster of one partition in which all nodes are up and every primary has synced.</summary>
    /// <remarks>The ring has the first <c>members</c> of the <see cref="Nodes"/>, by default all of them.</remarks>
    public Scenario(
        Mutant mutant, int nodes, int n, int logEntriesMax = 1000, int logDeltaBytesMax = 1 << 20, int partBytesMax = 64 << 10,
        bool isWatched = false, bool expires = false, int deferredMax = 1000, int? members = null, TimeSpan? turnTime = null,
        bool sendsEarly = true, bool hasOlderCounters = false, bool usesCovers = false, string? diskType = null,
        TimeSpan? messageLifetimeMax = null)
    {
        _world = new Simulation(PlanOf(nodes, n) with
        {
            FirstMembers = members ?? nodes,
            Mutant = mutant,
            Replica = new ReplicaOptions { LogEntriesMax = logEntriesMax, LogDeltaBytesMax = logDeltaBytesMax },
            Replication = new ReplicationOptions { PartBytesMax = partBytesMax, DeferredMax = deferredMax },
            IsWatched = isWatched,
            Expires = expires,
            UsesCovers = usesCovers,
            TurnTime = turnTime,
            SendsEarly = sendsEarly,
            HasOlderCounters = hasOlderCounters,
            Cools = diskType is not null,
            DiskType = diskType,
            MessageLifetimeMax = messageLifetimeMax,
        });
        Begin();
    }

    /// <summary>The nodes in the preference order of the first ring: the first n are the primaries.</summary>
    public SimNode this[int place] => _world.Node(_world.Rings[0].PreferenceList(0).Members[place]);

    public Simulation World => _world;

    public int MemberCount => _world.Rings[^1].Members.Length;

    public Key Set => _world.KeyOf(DataType.Set);

    public Key OtherSet => _world.KeyOf(DataType.Set, which: 1);

    public Key Counter => _world.KeyOf(DataType.Counter);

    public Key Map => _world.KeyOf(DataType.Map);

    /// <summary>Delivers everything that is in transit, except held messages.</summary>
    public void Settle() => _world.Advance(TimeSpan.FromMilliseconds(100));

    public void SettleUntil(Func<bool> isSo) => _world.AdvanceUntil(isSo);

    /// <summary>Ends all faults and checks everything.</summary>
    public void End()
    {
        _ofVoters?.Close();
        _world.End();
    }

    /// <summary>Delays reconfigurations until the end. Their handovers would bring nodes the data that they shall lack.</summary>
    public void PauseVoters() => _ofVoters = Hold<Core.Paxos.VotersRequest>();

    public ClientOp Add(SimNode at, string element, Key? to = null)
    {
        var op = AddUnsettled(at, element, to);
        Settle();
        return op;
    }

    public ClientOp AddUnsettled(SimNode at, string element, Key? to = null) => Write(at, to ?? Set, DataType.Set, Operation.AddToSet(element));

    /// <summary>Writes to the set that can expire, and says when it does.</summary>
    public ClientOp WriteFor(SimNode at, TimeSpan timeToLive, Operation? operation = null)
    {
        var life = new TimeToLive(_world.Plan.UsesCovers ? null : TimeToLive.Never, timeToLive);
        var op = _world.Write(at, OtherSet, DataType.Set, operation ?? Operation.Touch.Instance, timeToLive: life);
        Settle();
        return op;
    }

    /// <summary>Waits, lets each node delete what has expired, if it may, and syncs all nodes.</summary>
    public void PassExpiry(TimeSpan time)
    {
        _world.Advance(time);
        foreach (var node in _world.Nodes.Where(node => node.IsAlive))
        {
            for (var step = 0; step < 3; step++)
            {
                node.Do(shard => shard.Parts.Reclaiming.DeleteExpired());
                node.Run(0, protocol => protocol.Settling.StartRound());
                Pass(1);
            }
        }

        _world.Round();
    }

    /// <summary>The number of keys that a node stores, also if they have expired.</summary>
    public int KeyCount(SimNode at) => at.ReplicaOf(0).KeyCount;

    /// <summary>Adds with an id. With <paramref name="again"/>, the client repeats that write.</summary>
    public ClientOp AddOnce(SimNode at, string element, ClientOp? again = null)
    {
        var op = _world.Write(at, Set, DataType.Set, Operation.AddToSet(element), id: again?.Id ?? _world.NewWriteId(), repeats: again);
        Settle();
        return op;
    }

    public WriteReply IncrementOnce(SimNode client, Key key)
    {
        var op = _world.Write(client, key, DataType.Counter, new Operation.Increment(1), id: _world.NewWriteId());
        SettleUntil(() => op.Reply is not null);
        return op.Reply!;
    }

    /// <summary>Waits until no node accepts retries of earlier writes.</summary>
    public void PassRetryWindow() => _world.Advance(2 * _world.Plan.RetryWindow!.Value);

    /// <summary>A node asks the others which writes are settled.</summary>
    public void TrySettle(SimNode node)
    {
        node.Run(0, protocol => protocol.Settling.StartRound());
        Settle();
    }

    public ClientOp Remove(SimNode at, string element, DotSet token)
    {
        var op = _world.Write(at, Set, DataType.Set, Operation.RemoveFromSet(element), token, Simulation.PathOf(DataType.Set, element));
        Settle();
        return op;
    }

    public ClientOp Delete(SimNode at) => Delete(at, Set, DataType.Set);

    public ClientOp Reset(SimNode at) => Delete(at, Counter, DataType.Counter);

    public ClientOp Delete(SimNode at, Key key, DataType type)
    {
        var op = _world.Write(at, key, type, Operation.Delete.Instance);
        Settle();
        return op;
    }

    /// <summary>Checks twice, with the lifetime of a message in between, and compacts the node's retired ids.</summary>
    public void IdCompaction(SimNode node)
    {
        for (var look = 0; look < 4; look++)
        {
            node.Run(0, protocol => protocol.Ids.TryCompact(_world.Now, TimeSpan.FromMilliseconds(20)));
            Settle();
        }
    }

    public ClientOp Increment(SimNode at)
    {
        var op = Write(at, Counter, DataType.Counter, new Operation.Increment(1));
        Settle();
        return op;
    }

    /// <summary>Increments through a node that need not be the coordinator.</summary>
    public ClientOp IncrementBy(SimNode client) => _world.Write(client, Counter, DataType.Counter, new Operation.Increment(1));

    /// <summary>Adds through a node that need not be the coordinator.</summary>
    public ClientOp AddBy(SimNode client, string element, TimeSpan? timeout = null) =>
        _world.Write(client, Set, DataType.Set, Operation.AddToSet(element), timeout: timeout);

    public ClientOp UpdateMap(SimNode at, Operation update)
    {
        var op = Write(at, Map, DataType.Map, update);
        Settle();
        return op;
    }

    public ClientOp WriteDocument(SimNode at, Key key, Operation operation)
    {
        var op = _world.Write(at, key, DataType.Document, operation);
        SettleUntil(() => op.Reply is not null);
        Settle();
        return op;
    }

    /// <summary>Returns a context token for the set, from one node's state.</summary>
    public DotSet Read(SimNode from) => ReadWith(from, r: 1).Clock;

    /// <summary>Starts a client's read of the set at a node with a given quorum.</summary>
    public ClientRead ReadWith(SimNode at, int r)
    {
        var read = _world.Read(at, Set, new ReadQuorum(_world.Plan.N, r, 0));
        Settle();
        return read;
    }

    /// <summary>Reads the set with a quorum of two, while one node answers only after the others.</summary>
    public ClientRead ReadBeside(SimNode slow, SimNode at)
    {
        var late = HoldAnswers(slow, at);
        var read = ReadWith(at, r: 2);
        late.Release();
        Settle();
        return read;
    }

    /// <summary>A client watches the sets through this node.</summary>
    public void WatchAt(SimNode node)
    {
        _world.Watcher!.Follow(node);
        Settle();
    }

    /// <summary>Returns the value in a node's replica.</summary>
    public string Value(SimNode at, Key? key = null) => Simulation.Render(at.ReplicaOf(_world.PartitionOf(key ?? Set)).Read(key ?? Set));

    public void Sync(SimNode asker, SimNode peer)
    {
        asker.Run(0, protocol => protocol.Sync.Start(peer.Name));
        Settle();
    }

    public void Offer(SimNode fallback, SimNode to)
    {
        fallback.Run(0, protocol => protocol.Fallback.OfferTo(to.Name));
        Settle();
    }

    /// <summary>Read repair: one node sends its state of the set to the other.</summary>
    public void Repair(SimNode behind, SimNode by)
    {
        _world.Repair(Set, behind, by);
        Settle();
    }

    public void Crash(SimNode node)
    {
        node.Crash("is killed");
        _world.Watch();
    }

    /// <summary>Cuts the network between two nodes until the end.</summary>
    public void Cut(SimNode one, SimNode other)
    {
        _world.Net.Cut(one.Name, other.Name);
        _world.Net.Cut(other.Name, one.Name);
        _world.Watch();
    }

    public void StopCleanly(SimNode node)
    {
        node.StopCleanly();
        _world.Watch();
    }

    public void Start(SimNode node)
    {
        node.Start();
        Settle();
    }

    public void CopyDisk(SimNode node) => node.Backup = node.Disk.Copy();

    /// <summary>Crashes the node and restores the copy of its disk.</summary>
    public void PutCopyBack(SimNode node)
    {
        _world.Restore(node);
        _world.Watch();
    }

    /// <summary>Crashes the node and empties its disk.</summary>
    public void LoseDisk(SimNode node)
    {
        _world.LoseDisk(node);
        _world.Watch();
    }

    /// <summary>Creates a newer ring that prefers a node to all others. No node sees it yet.</summary>
    public int PreferredFromHereOn(SimNode node)
    {
        var ring = _world.Rings[^1];
        foreach (var member in ring.Members) ring = ring.WithWeight(member.Name, member.Name == node.Name ? RingMember.WeightMax : RingMember.WeightMin);
        _world.AddRing(ring);
        Assert.Equal(node.Name, ring.PreferenceList(0).Members[0]);
        return _world.Rings.Count - 1;
    }

    public HeldMessages Hold<T>(SimNode? from = null, SimNode? to = null) => _world.Net.Hold(message =>
        message.Content is T && (from is null || message.From == from.Name) && (to is null || message.To == to.Name));

    /// <summary>Holds the answers to a reader's requests.</summary>
    public HeldMessages HoldAnswers(SimNode from, SimNode to) => _world.Net.Hold(message =>
        message.Content is CoordinationMessage.DigestRead or CoordinationMessage.StateRead && message.From == from.Name && message.To == to.Name);

    /// <summary>Holds the messages that an action sends, to one node or to all.</summary>
    public HeldMessages Late(Action what, SimNode? to = null)
    {
        var held = Hold<object>(to: to);
        what();
        held.Close();
        return held;
    }

    /// <summary>Drops the messages that an action sends, to one node or to all.</summary>
    public void Unheard(Action what, SimNode? by = null) => Assert.NotEqual(0, Late(what, by).Count);

    /// <summary>Runs a write, and drops the messages with which it would bring a lagging primary up to date.</summary>
    public ClientOp WithoutCatchUp(Func<ClientOp> write)
    {
        var held = _world.Net.Hold(message => message.Content is PeerMessage.Repair or PeerMessage.Offer or PeerMessage.Hurry);
        var op = write();
        held.Close();
        return op;
    }

    /// <summary>The plan of a cluster without faults, in which all nodes are members.</summary>
    private static SimPlan PlanOf(int nodes, int n) => new(Seed: 1)
    {
        Nodes = nodes,
        FirstMembers = nodes,
        N = n,
        W = Math.Min(2, n),
        Loss = 0,
        Duplication = 0,
        DelayMax = 0,
        DetectorDelayMax = 0,
        RetryWindow = TimeSpan.FromSeconds(5),
    };

    private void Begin()
    {
        foreach (var node in _world.Nodes) node.Start();
        _world.Advance(TimeSpan.FromSeconds(1));
        _world.Round();
    }

    /// <summary>
    /// Writes at a node that need not be a primary, as if the sender's ring made it one. It stages and replicates operations that need no
    /// state.
    /// </summary>
    private ClientOp Write(SimNode at, Key key, DataType type, Operation operation) =>
        _world.Write(at, key, type, operation, isChosen: !at.Protocols[0].IsPrimary);
}
