namespace GossipCluster.Core.Data.Replicas;

/// <summary>Receives an entry of an index, which is valid only during the call, and its share of the memory.</summary>
public delegate void EntrySize(ReadOnlySpan<byte> entry, long heapBytes);
