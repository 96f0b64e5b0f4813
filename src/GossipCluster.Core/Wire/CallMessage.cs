namespace GossipCluster.Core.Wire;

/// <summary>A request to another node, or its answer. Any such message may be lost, duplicated or delayed.</summary>
/// <param name="Call">The caller's number for the call. The answer has the same number.</param>
public abstract record CallMessage(ulong Call);
