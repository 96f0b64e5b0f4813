namespace GossipCluster.Client;

/// <summary>Marks a number or <see cref="TimeSpan"/> whose changes add up.</summary>
/// <remarks>
/// An edit sends <c>Hours += 1.5m</c> as an exact increment. All such changes count, also across a split and from devices.
/// On a dictionary of numbers, the mark applies to each value.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class SumAttribute : Attribute;
