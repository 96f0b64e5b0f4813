namespace GossipCluster.Client;

/// <summary>Marks a type or member whose parts belong together, such as an amount and its currency.</summary>
/// <remarks>An edit that changes a part replaces the whole value, so two values never mix. <c>[ComplexType]</c> does the same.</remarks>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class WholeAttribute : Attribute;
