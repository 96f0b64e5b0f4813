namespace GossipCluster.Client;

/// <summary>Marks a number whose changes add up. An edit sends <c>Hours += 1.5m</c> as an exact increment.</summary>
/// <remarks>All such changes count, also across a split and from devices. On a dictionary, the mark applies to each value.</remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class SumAttribute : Attribute;
