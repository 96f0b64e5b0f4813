using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Simulation.Tests.Cold;

internal static class ColdHashes
{
    /// <summary>The root that the replica's hash tree would have if all keys were in memory.</summary>
    public static UInt128 RootWithColdKeys(this Replica replica)
    {
        var tree = new MerkleTree();
        for (var leaf = 0; leaf < MerkleTree.LeafCount; leaf++) tree.Add((ulong)leaf, replica.HashTree.Leaves[leaf]);
        foreach (var (key, items) in replica.Durable.Keys.Where(entry => entry.IsCold))
            tree.Add(key.Hash, StateHash.Of(key, items, replica.Table));
        return tree.Root;
    }
}
