using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests.Shards.Replication;
using GossipCluster.Core.Tests.Slicing;

namespace GossipCluster.Core.Tests.Shards.Audit;

/// <summary>
/// The replicas of one partition with their auditors, in virtual time. Messages are converted to bytes and back; the disk keeps every
/// batch.
/// </summary>
internal sealed class AuditorWorld
{
    private readonly Queue<Action> _events = new();
    private readonly Random _random;

    public AuditorWorld(int nodes = 3, int seed = 1, int keysPerStep = 4_096, ReplicaOptions? options = null)
    {
        _random = new Random(seed);
        Nodes = [.. Enumerable.Range(0, nodes).Select(index => new Member(this, index, keysPerStep, options))];
        NodeName[] names = [.. Nodes.Select(node => node.Name)];
        foreach (var node in Nodes) node.Protocol.ChangeRing(1, names, [.. names.Except([node.Name])]);
    }

    public ImmutableArray<Member> Nodes { get; }

    public TimeSpan Now { get; private set; }

    /// <summary>Selects the messages that are lost.</summary>
    public Func<NodeName, NodeName, AuditProtocol.Message, bool> Loses { get; set; } = (_, _, _) => false;

    public List<AuditProtocol.Message> Messages { get; } = [];

    public long MessageBytes { get; private set; }

    public ulong Random64() => (ulong)_random.NextInt64(1, long.MaxValue);

    /// <summary>Writes at one node; by default all other nodes receive the write immediately.</summary>
    public void Write(int at, Key key, Operation operation, bool everywhere = true)
    {
        var delta = Nodes[at].Replica.Write(operation.Type ?? DataType.Set, key, operation, Nodes[at].Replica.Clock);
        if (delta is null || !everywhere) return;
        foreach (var node in Nodes)
        {
            if (node != Nodes[at]) TestReplicas.Feed(node.Replica, [new Record(RecordKind.Delta, delta.Bytes)]);
        }
    }

    /// <summary>Runs an audit to its end. <paramref name="meanwhile"/> is called at each step.</summary>
    public AuditReport Audit(int by = 0, Action? meanwhile = null, int stepsMax = 5_000)
    {
        var node = Nodes[by];
        node.Start([.. Nodes.Where(other => other != node).Select(other => other.Name)]);
        for (var step = 0; node.Ended is null; step++)
        {
            Assert.InRange(step, 0, stepsMax);
            Settle();
            meanwhile?.Invoke();
            Now += TimeSpan.FromMilliseconds(20);
            foreach (var member in Nodes) member.Tick();
        }

        Settle();
        var report = node.Ended;
        node.Ended = null;
        return report;
    }

    public void AssertSame()
    {
        foreach (var node in Nodes)
        {
            TestReplicas.AssertSame(Nodes[0].Replica, node.Replica);
            TestReplicas.AssertAuditIsTrue(node.Replica);
        }
    }

    private void Settle()
    {
        while (_events.TryDequeue(out var what)) what();
    }

    private void Send(Member from, NodeName to, AuditProtocol.Message message)
    {
        if (Loses(from.Name, to, message)) return;
        var bytes = AuditWireTests.Bytes(message);
        MessageBytes += bytes.Length;
        Messages.Add(message);
        _events.Enqueue(() => Nodes.Single(node => node.Name == to).Receive(from.Name, AuditWireTests.Read(bytes)));
    }

    internal sealed class Member
    {
        private readonly AuditorWorld _world;
        private readonly TestHost _host;
        private readonly List<Slicer> _reads = [];

        public Member(AuditorWorld world, int index, int keysPerStep, ReplicaOptions? options)
        {
            _world = world;
            _host = new TestHost(NodeName.Of($"n{index}"), TestReplicas.New(index, options), random: world.Random64);
            Auditor = new Auditor(Protocol, world.Random64, keysPerStep, StartWork);
        }

        /// <summary>How often work has paused.</summary>
        public int Pauses { get; private set; }

        public NodeName Name => Protocol.Role.Self;

        public ReplicaProtocol Protocol => _host.Protocol;

        public Replica Replica => Protocol.Replica;

        public Auditor Auditor { get; }

        public List<AuditFinding> Found { get; } = [];

        public List<int> Corrupt { get; } = [];

        /// <summary>What repairs have written to disk.</summary>
        public List<Record> Disk { get; } = [];

        public AuditReport? Ended { get; set; }

        public void Start(NodeName[] peers) => Run(effects => Auditor.Start(peers, _world.Now, effects));

        public void Receive(NodeName from, AuditProtocol.Message message) => Run(effects => Auditor.Receive(from, message, _world.Now, effects));

        public void Tick()
        {
            Pauses += _reads.Count(slicer => slicer.RunSlice()) + Replica.Staging.Run();
            Protocol.Commit.PersistSoon();
            WriteToDisk();
            Run(later => Auditor.Tick(_world.Now, later));
        }

        private void StartWork(Func<Slicer, Sliced> work)
        {
            _reads.Add(new Slicer(Replica.Options.SliceBytes));
            _ = work(_reads[^1]);
        }

        private void Run(Action<List<AuditorEffect>> what)
        {
            var effects = new List<AuditorEffect>();
            what(effects);
            foreach (var effect in effects) Carry(effect);
        }

        private void Carry(AuditorEffect effect)
        {
            switch (effect)
            {
                case AuditorEffect.Send send:
                    _world.Send(this, send.To, send.Message);
                    break;
                case AuditorEffect.Repair repair:
                    Protocol.Repair(repair.Op, repair.Record, repair.Expected);
                    WriteToDisk();
                    break;
                case AuditorEffect.Found found:
                    Found.Add(found.Finding);
                    break;
                case AuditorEffect.Corruption corruption:
                    Corrupt.AddRange(corruption.Leaves);
                    break;
                case AuditorEffect.Ended ended:
                    Ended = ended.Report;
                    break;
            }
        }

        private void WriteToDisk()
        {
            for (_host.EndTurn(); _host.Commit() is { } batch; _host.EndTurn()) Disk.AddRange(batch.Records);
            ReplicaEffect.Repaired[] ended = [.. _host.Effects.OfType<ReplicaEffect.Repaired>()];
            _host.Effects.Clear();
            foreach (var repaired in ended) Run(more => Auditor.Repaired(repaired.Op, repaired.Result, _world.Now, more));
        }
    }
}
