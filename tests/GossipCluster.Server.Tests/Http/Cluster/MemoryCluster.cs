using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Node.Tests.Http.Cluster;

/// <summary>A cluster in memory: the real rules of the ring, and nodes that exist only as names.</summary>
internal sealed class MemoryCluster : ICluster
{
    private static readonly NodeName Self = NodeName.Of("a");
    private readonly Lock _gate = new();
    private readonly int _partitions;
    private MetadataTable _table = MetadataTable.Empty;

    public MemoryCluster(int partitions, params string[] others)
    {
        _partitions = partitions;
        _table = _table.Merge(_table.Next(MetadataName.Cluster, Self, new ClusterFacts(new ClusterIdentity("gossip", partitions), 7).ToValue()));
        foreach (var name in others.Prepend("a"))
        {
            Assert.True(_table.TryAdd(new RingMember(NodeName.Of(name)), mayReturn: false, Self, out var entry, out _));
            _table = _table.Merge(entry!);
        }
    }

    /// <summary>All metadata of the cluster.</summary>
    public MetadataTable Table
    {
        get
        {
            lock (_gate) return _table;
        }
    }

    /// <summary>Nodes that are not reachable.</summary>
    public HashSet<string> Away { get; } = [];

    /// <summary>The handoff states that this node reports, one after another. The last one repeats.</summary>
    public Queue<HandoffState?> Handoffs { get; } = new([new HandoffState(false, 1, 0, 0, 0)]);

    /// <summary>What the nodes have reported about their memory.</summary>
    public ImmutableDictionary<NodeName, MemoryReport> Memory { get; private set; } = ImmutableDictionary<NodeName, MemoryReport>.Empty;

    /// <summary>Changes what the nodes report about themselves.</summary>
    public Func<PeerFacts, PeerFacts> Facts { get; set; } = facts => facts;

    public ulong Id => 7;

    public ClusterHistory History => ClusterHistory.In(Table);

    public ClusterState State
    {
        get
        {
            lock (_gate)
            {
                var nodes = _table.Under(MetadataName.RingPrefix).Select(NodeOf).OfType<NodeState>();
                return new ClusterState(Self, _table.Ring(_partitions), [3], [.. nodes.OrderBy(node => node.Member.Name)])
                {
                    Memory = Memory,
                    LastBackup = LastBackup.In(_table),
                    ExpectedBackup = ExpectedBackup.In(_table),
                };
            }
        }
    }

    public string HomeOf(string type) => Table.Homes().GetValueOrDefault(type, Table.DefaultHome());

    /// <summary>The present members become the region eu, and these join as the region us.</summary>
    public MemoryCluster WithSecondRegion(params string[] names)
    {
        _table = _table.Merge(_table.StartIn(new RingMember(Self), "eu").Entry!);
        foreach (var name in names)
        {
            Assert.True(_table.TryAdd(new RingMember(NodeName.Of(name), Region: "us"), mayReturn: false, Self, out var entry, out _));
            _table = _table.Merge(entry!);
        }

        return this;
    }

    /// <summary>Each member reports 1,000 bytes of memory, and partitions of one size.</summary>
    public MemoryCluster WithMemory(int n, long partitionBytes)
    {
        var ring = State.Ring;
        Memory = ring.Members.ToImmutableDictionary(member => member.Name, member =>
        {
            var held = Enumerable.Range(0, _partitions).Where(partition => ring.IsPrimary(member.Name, partition, n)).ToList();
            var replicas = held.Select(partition => new ReplicaSize(n, partition, IsComplete: true, partitionBytes));
            return new MemoryReport(LimitBytes: 1000, held.Count * partitionBytes, FixedBytes: 0, [.. replicas]);
        });
        return this;
    }

    public ValueTask<ChangeReply> ChangeAsync(MetadataProtocol.ICommand command, CancellationToken cancel)
    {
        lock (_gate)
        {
            MetadataEntry? entry;
            MetadataError? error;
            if (command is MetadataProtocol.PutToken put) (entry, error) = (_table.Next(put.EntryName, Self, put.Token.ToValue()), null);
            else if (command is MetadataProtocol.MoveHome move)
                (entry, error) = (_table.Next(move.EntryName, Self, Encoding.UTF8.GetBytes(move.Region)), null);
            else if (command is MetadataProtocol.NoteLoad) (entry, error) = (null, null);
            else if (command is MetadataProtocol.NoteBackup note) (entry, error) = (EntryOf(note), null);
            else if (command is MetadataProtocol.ExpectBackups expect) (entry, error) = (EntryOf(expect), null);
            else if (command is MetadataProtocol.BeginRestore begin)
                (entry, error) = (EntryOf(History.Begin(begin.Backup, begin.Family, begin.Era)), null);
            else if (command is MetadataProtocol.EndRestore end) (entry, error) = (EntryOf(History.End(end.IsComplete)), null);
            else if (command is MetadataProtocol.RemoveMember remove) _table.TryRemove(remove.Node, Self, out entry, out error);
            else if (command is MetadataProtocol.ReturnMember back) _table.TryReturn(back.Node, Self, out entry, out error);
            else _table.TrySetWeight(((MetadataProtocol.SetWeight)command).Node, ((MetadataProtocol.SetWeight)command).Weight, Self, out entry, out error);
            if (error is not null) return new(new ChangeReply.Refused(error));
            if (entry is not null) _table = _table.Merge(entry);
            return new(new ChangeReply.Done(1));
        }
    }

    public ValueTask<HandoffState?> HandoffAsync(CancellationToken cancel)
    {
        lock (_gate) return new(Handoffs.Count > 1 ? Handoffs.Dequeue() : Handoffs.Peek());
    }

    private NodeState? NodeOf(MetadataEntry entry)
    {
        if (!MetadataName.TryNodeOf(entry.Name, MetadataName.RingPrefix, out var name)) return null;
        var ring = RingEntry.FromValue(entry.Value.Span)!;
        var facts = new PeerFacts(7, new Address("akka.tcp", "s", name.Text, 4053), $"http://{name}:8098", "1.2.3");
        return new NodeState(
            _table.MemberOf(name, ring), ring.Standing, !Away.Contains(name.Text), Facts(facts), name == Self ? "up" : null, false);
    }

    private MetadataEntry EntryOf(ClusterHistory history) => _table.Next(MetadataName.History, Self, history.ToValue());

    private MetadataEntry EntryOf(MetadataProtocol.NoteBackup note) =>
        _table.Next(note.EntryName, Self, LastBackup.After(_table, note.Now, note.OverdueHours).ToValue());

    private MetadataEntry EntryOf(MetadataProtocol.ExpectBackups expect)
    {
        var (name, value) = ExpectedBackup.Announce(_table, expect.Now, expect.OverdueHours);
        return _table.Next(name, Self, value);
    }
}
