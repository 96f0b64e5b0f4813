using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Knows which copies of which writes were lost with disks. Every excuse of a check comes from here, and names a write.</summary>
internal sealed class LostData(Simulation world)
{
    private readonly Dictionary<(NodeName Node, int Partition), DotSet> _lost = [];

    /// <summary>How many disks were lost or replaced by older copies.</summary>
    public int DiskCount { get; private set; }

    /// <summary>Gives a stopped node another disk, and records what only its former disk had.</summary>
    public void ReplaceDisk(SimNode node, SimDisk disk)
    {
        DiskCount++;
        DotSet[] before = [.. world.Oracles.Select((_, partition) => node.ClockOf(partition))];
        node.Disk = disk;
        foreach (var (partition, oracle) in world.Oracles.Index())
        {
            var gone = oracle.Present(before[partition]).Except(oracle.Present(node.ClockOf(partition)));
            _lost[(node.Name, partition)] = On(node, partition).Union(gone);
            foreach (var write in oracle.Writes.Where(write => gone.Overlaps(oracle.Present(write)))) write.LostOn.Add(node.Name);

            // An older disk can follow an empty one. It then also hides from the node what was lost with the disk before that.
            var lacking = oracle.Present(On(node, partition)).Except(oracle.Present(node.ClockOf(partition)));
            foreach (var write in oracle.Writes.Where(write => lacking.Overlaps(oracle.Present(write))))
                write.WasRolledBack |= disk.Id is not null;

            var back = oracle.Present(node.ClockOf(partition)).Except(oracle.Present(before[partition]));
            foreach (var write in oracle.Writes.Where(write => back.Overlaps(oracle.Present(write)))) write.HasReturned = true;

            oracle.LoseNames([.. world.Nodes.Select(each => each.ReplicaOf(partition))]);
            FindLostWrites(partition);
        }
    }

    /// <summary>Marks the writes whose last copy is gone.</summary>
    /// <remarks>
    /// Also called when a fallback has deleted data: it may rely on the report of a primary that has lost its disk since.
    /// </remarks>
    public void FindLostWrites(int partition)
    {
        if (DiskCount == 0) return;
        var oracle = world.Oracles[partition];
        var anywhere = oracle.Present(world.Nodes.Aggregate(DotSet.Empty, (all, node) => all.Union(node.ClockOf(partition))));
        foreach (var write in oracle.Writes.Where(write => write.LostOn.Count > 0))
        {
            write.HadNoCopy |= !anywhere.Dominates(oracle.Present(write));
        }
    }

    /// <summary>The dots that a node has lost with its disks, by their current names. It may have received them again.</summary>
    public DotSet On(SimNode node, int partition) =>
        _lost.TryGetValue((node.Name, partition), out var dots) ? world.Oracles[partition].Present(dots) : DotSet.Empty;

    /// <summary>The writes of a key whose every copy was lost, and which have not come back to this clock in a late message.</summary>
    public IEnumerable<Write> Of(Key key, DotSet clock)
    {
        var oracle = world.Oracles[world.PartitionOf(key)];
        return oracle.WritesOf(key).Where(write => write.HadNoCopy && !write.IsIn(clock, oracle));
    }

    /// <summary>
    /// True if a write was lost on as many nodes as acknowledged an attempt. More than a majority of the primaries do not count, because
    /// a fallback without room deletes what a majority has.
    /// </summary>
    public bool Outnumbers(Write lost, WriteAttempt attempt) => lost.LostOn.Count >= Math.Min(attempt.Written?.Copies ?? 1, world.Plan.W);
}
