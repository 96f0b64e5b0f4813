using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Simulation.Tests;

/// <content>Packs keys and fills the memory of nodes at random moments. Its own random numbers leave other faults as they are.</content>
internal sealed partial class Simulation
{
    private Random MemoryRandom => field ??= new Random(~Plan.Seed);

    /// <summary>Decides which keys become cold, and what happens to their loads.</summary>
    public Random ColdRandom => field ??= new Random(Plan.Seed ^ 0x0C01D);

    /// <summary>True once the faults have ended.</summary>
    public bool IsCalm => _calm;

    /// <summary>Called before each input of a node.</summary>
    public void ChangeMemoryOf(SimNode node)
    {
        if (Plan.Packs && MemoryRandom.Next(8) == 0)
        {
            foreach (var hosted in node.Shard.Parts.Replicas.All) hosted.Replica.Durable.Keys.PackAll();
        }

        if (!Plan.FillsMemory) return;
        if (_calm) node.Shard.SeeMemory(MemoryUse.Unlimited);
        else if (MemoryRandom.Next(60) == 0) UseMemory(node, MemoryRandom.GetItems([0, 0, 0, 70, 80, 90], 1)[0]);
    }

    private void UseMemory(SimNode node, int percent)
    {
        // In every other run, full nodes have also used their reserve.
        if (percent == 90 && Plan.Seed % 2 == 1) percent = 93;
        Trace($"{node.Name} uses {percent} % of its memory");
        Count($"memory: {percent} %");
        node.Shard.SeeMemory(new MemoryUse(percent * 1_000, LimitBytes: 100_000));
    }
}
