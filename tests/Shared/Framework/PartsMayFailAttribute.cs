namespace GossipCluster;

/// <summary>Marks a class whose tests make parts of a node in this process fail.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class PartsMayFailAttribute : Attribute;
