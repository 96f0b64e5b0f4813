using Xunit.v3;

namespace GossipCluster;

/// <summary>Keeps a test in a plain <c>dotnet test</c>, although it starts processes, or its class or fixture is slow.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class QuickAttribute : Attribute, ITraitAttribute
{
    // The test kit does not know this class, so it reads the trait.
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Quick", "true")];
}
