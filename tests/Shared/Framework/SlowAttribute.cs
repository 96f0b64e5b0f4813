namespace GossipCluster;

/// <summary>Leaves tests out of a plain <c>dotnet test</c>. Every run of <c>.ci/run</c> includes them.</summary>
/// <remarks>It marks a method, a class, or a fixture and so all tests that use that fixture.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SlowAttribute : Attribute;
