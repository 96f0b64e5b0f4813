using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>The primaries of a ring that has ended before they became the voters (docs/deciding.md#past-primaries).</summary>
/// <remarks>A majority of them can have a plain write that no majority of the voters has.</remarks>
/// <param name="Nodes">Sorted by name.</param>
/// <param name="LastNumber">The number of the last configuration whose voters may lack these writes.</param>
internal sealed record PastPrimaries(ImmutableArray<NodeName> Nodes, long LastNumber)
{
    public static readonly Form<PastPrimaries> Form =
        Fields(ArrayOf(NodeName.Form), Long, (nodes, number) => new PastPrimaries(nodes, number), past => (past.Nodes, past.LastNumber));

    /// <summary>False if each majority of the voters has the writes of these nodes, and will hand them over.</summary>
    public bool Concerns(Configuration configuration) =>
        LastNumber > configuration.Number || (LastNumber == configuration.Number && !configuration.Consists([.. Nodes]));

    public bool Covers(PastPrimaries other) => LastNumber >= other.LastNumber && Nodes.SequenceEqual(other.Nodes);
}
