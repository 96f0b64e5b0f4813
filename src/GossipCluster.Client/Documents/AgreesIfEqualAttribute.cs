namespace GossipCluster.Client;

/// <summary>Marks a member on which two devices have no conflict if both assign the same value, as when both tick one step.</summary>
/// <remarks>Without the mark, the second change is refused. That is what a claim of a seat needs.</remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class AgreesIfEqualAttribute : Attribute;
