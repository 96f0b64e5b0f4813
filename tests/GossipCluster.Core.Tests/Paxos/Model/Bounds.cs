using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>How much may happen in a search. A leads at the start. Any request may be lost, and any round may time out.</summary>
/// <remarks>Each text has the name of a node once for each time that it may do something. "ABB": A once, and B twice.</remarks>
internal sealed record Bounds
{
    /// <summary>The nodes that begin a term.</summary>
    public string Terms { get; init; } = "";

    /// <summary>The nodes that propose a batch.</summary>
    public string Batches { get; init; } = "";

    /// <summary>The nodes that attempt a reconfiguration. If there are any, the ring changes at some moment, and D starts later.</summary>
    public string Attempts { get; init; } = "";

    /// <summary>True if the ring stays the same, also with attempts.</summary>
    public bool KeepsRing { get; init; }

    /// <summary>One of these nodes may restart on an empty disk, at any moment.</summary>
    public string LostDisk { get; init; } = "";

    /// <summary>True if the partition begins without a configuration, so that nobody leads.</summary>
    public bool IsNew { get; init; }

    /// <summary>True if the voters must choose the first configuration of another n_val.</summary>
    public bool HasNewNVal { get; init; }

    /// <summary>The nodes that see the new ring later than the others.</summary>
    public string Lagging { get; init; } = "";

    /// <summary>The most crashes, lost replies and late or repeated requests, all together.</summary>
    public int FaultsMax { get; init; }

    /// <summary>True if there is a plain write, and A drafts early.</summary>
    public bool HasPlainWrite { get; init; }

    public static bool Allows(string names, NodeName node, int doneCount) => names.AsSpan().Count(node.Text[0]) > doneCount;
}
