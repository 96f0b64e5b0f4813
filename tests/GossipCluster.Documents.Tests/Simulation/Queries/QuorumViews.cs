using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>The values that a scan of each possible read quorum would have shown when a query began. Create it at that time.</summary>
internal sealed class QuorumViews(Simulation world, SimNode at, Query query, IReadOnlyList<Key> keys)
{
    private readonly DotSet[][] _clocks = ClocksOf(world);
    private readonly Dictionary<Key, int> _writeCounts =
        keys.ToDictionary(key => key, key => world.Oracles[world.PartitionOf(key)].WritesOf(key).Count);

    private readonly Ring _ring = at.Ring;

    public IEnumerable<DataValue?> ValuesOf(Key key, bool isPartial, IEnumerable<DateTimeOffset> times)
    {
        var partition = world.PartitionOf(key);
        var clocks = QuorumClocks(partition, PrimariesOf(partition), isPartial).Distinct();
        return clocks.SelectMany(_ => times, (clock, time) => world.Oracles[partition].ValueAt(clock, key, time.ToUnixTimeMilliseconds()));
    }

    /// <summary>True if a copy of the key has changed during the query, or if a partial answer may lack its whole partition.</summary>
    public bool IsUncertain(Key key, bool isPartial)
    {
        var partition = world.PartitionOf(key);
        return at.Ring.Version != _ring.Version || (isPartial && !PrimariesOf(partition).Contains(at.Name)) || HasChanged(key, partition);
    }

    private List<NodeName> PrimariesOf(int partition) =>
        [.. _ring.PreferenceList(partition).RegionsFor(at.Name).First().Take(query.Quorum.N)];

    /// <summary>What each set of nodes with a read quorum had when the query began. For a partial page, its own node is enough.</summary>
    private IEnumerable<DotSet> QuorumClocks(int partition, List<NodeName> primaries, bool isPartial)
    {
        for (var set = 1; set < 1 << world.Nodes.Count; set++)
        {
            var members = Enumerable.Range(0, world.Nodes.Count).Where(node => ((set >> node) & 1) != 0).ToList();
            var answering = members.Select(node => world.Nodes[node].Name).Intersect(primaries).ToList();
            if (answering.Count < Math.Min(query.Quorum.R, primaries.Count) && !(isPartial && answering.Contains(at.Name))) continue;
            yield return members.Aggregate(DotSet.Empty, (all, node) => all.Union(_clocks[partition][node]));
        }
    }

    private bool HasChanged(Key key, int partition)
    {
        var oracle = world.Oracles[partition];

        // A write during the query is in no clock if it was lost with its disk.
        if (oracle.WritesOf(key).Skip(_writeCounts[key]).Any(write => write.HadNoCopy)) return true;

        var dots = oracle.WritesOf(key).Aggregate(DotSet.Empty, (all, write) => all.Union(oracle.Present(write)));
        var before = _clocks[partition].Select(clock => oracle.Present(clock).Intersect(dots));
        return !before.SequenceEqual(world.Nodes.Select(node => oracle.Present(node.ClockOf(partition)).Intersect(dots)));
    }

    private static DotSet[][] ClocksOf(Simulation world) =>
        [.. Enumerable.Range(0, world.Plan.Partitions).Select(partition => world.Nodes.Select(node => node.ClockOf(partition)).ToArray())];
}
