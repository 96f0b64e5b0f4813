using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// Nodes join, leave and change their weight while clients write and read. There are no faults except message delays, and sometimes one
/// node is slow to store writes of others. So no request may time out, and every read must include everything that was
/// acknowledged before it started.
/// </summary>
internal sealed class RingChangeRun
{
    private const int Steps = 60;

    private readonly Random _random;
    private readonly Simulation _world;

    private readonly List<ClientRead> _reads = [];

    // The node that is slow to store writes of others.
    private SimNode _slow;

    public RingChangeRun(int seed, Mutant mutant = Mutant.None)
    {
        _random = new Random(seed);
        _world = new Simulation(new SimPlan(seed, mutant)
        {
            FirstMembers = _random.Next(3, 6),
            Loss = 0,
            Cools = seed % 2 == 1 && mutant == Mutant.None,
            DelayMax = Pick([2, 10, 50]),
            HedgeDelay = TimeSpan.FromMilliseconds(Pick([15, 50])),
        });
        _slow = _world.Nodes[0];

        // No request may time out here, so the disks are healthy.
        foreach (var node in _world.Nodes) node.LoadTime = TimeSpan.FromMilliseconds(2);
    }

    /// <summary>Counts reads that missed an acknowledged write, by reason.</summary>
    public IEnumerable<KeyValuePair<string, int>> Missed => _world.Tally.Where(entry => entry.Key.StartsWith("a read has missed", StringComparison.Ordinal));

    public void Run()
    {
        foreach (var node in _world.Nodes) node.Start();
        _world.Advance(TimeSpan.FromSeconds(1));
        _world.Round();
        var untilChange = 10;
        for (var step = 0; step < Steps; step++)
        {
            if (untilChange-- == 0)
            {
                SlowDown(_slow = _world.Node(Pick(_world.Rings[^1].PreferenceList(0).Members[..3])));
                _world.After(_world.Delay(60), ChangeRing);
                untilChange = _random.Next(8, 40);
            }

            _world.Write(Pick(_world.Nodes), _world.KeyOf(DataType.Set), DataType.Set, Operation.AddToSet(Pick(["p", "q", "r", "s"])));
            var quorum = new ReadQuorum(_world.Plan.N, _world.Plan.N - _world.Plan.W + 1, 0);
            for (var read = 0; read < 3; read++) _reads.Add(_world.Read(PickOften(_slow), _world.KeyOf(DataType.Set), quorum));
            foreach (var node in _world.Nodes.Where(_ => _random.Next(3) == 0)) LookAfter(node);
            _world.Advance(_world.Delay(10));
        }

        _world.Advance(TimeSpan.FromSeconds(1));
        Check.That(!_world.Ops.Exists(op => op.Outcome is WriteOutcome.TimedOut), $"a write times out with seed {_world.Plan.Seed}");
        Check.That(!_reads.Exists(read => read.Outcome is ReadOutcome.TimedOut), $"a read times out with seed {_world.Plan.Seed}");
        _world.End();
    }

    /// <summary>Delays the writes that the node receives. It still answers reads, with what it has.</summary>
    private void SlowDown(SimNode node)
    {
        var writes = _world.Net.Hold(message => message.To == node.Name && message.Content is PeerMessage.Copies);
        _world.After(_world.Delay(400), writes.Release);
    }

    private void ChangeRing()
    {
        var ring = _world.Rings[^1];
        var outside = _world.Nodes.Select(node => node.Name).Where(name => !ring.Contains(name)).ToList();
        var member = Pick(ring.Members).Name;
        _world.AddRing(_random.Next(3) switch
        {
            0 when outside.Count > 0 => ring.With(new RingMember(Pick(outside))),
            1 when ring.Members.Length > 3 => ring.Without(member),
            _ => ring.WithWeight(member, Pick([1, 100, 10_000])),
        });
        var view = _world.Rings.Count - 1;
        foreach (var node in _world.Nodes)
        {
            _world.After(_world.Delay(30), () =>
            {
                if (node.View < view) node.See(view);
            });
        }
    }

    /// <summary>
    /// Does what a shard does after a change of the ring: new primaries sync with all nodes, and former primaries hand off their data.
    /// </summary>
    private void LookAfter(SimNode node)
    {
        var peer = PickOften(_slow).Name;
        if (peer == node.Name) return;
        node.Run(0, protocol =>
        {
            if (!protocol.IsPrimary) protocol.Fallback.OfferTo(peer);
            else if (!protocol.Role.IsUpToDate) protocol.Sync.Start(peer);
        });
    }

    private SimNode PickOften(SimNode node) => _random.Next(2) == 0 ? node : Pick(_world.Nodes);

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
