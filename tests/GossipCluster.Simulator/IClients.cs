using GossipCluster.Core.Data.Items;

namespace GossipCluster.Simulation.Tests;

/// <summary>Clients that take the place of the usual ones in <see cref="Simulation.Run"/>, under the same faults and checks.</summary>
internal interface IClients
{
    DataType Type { get; }

    /// <summary>Keys of one bucket. In a run with <see cref="SimPlan.Expires"/>, the last one expires.</summary>
    IReadOnlyList<Key> Keys { get; }

    void Write(SimNode node);

    void Read(SimNode node);
}
