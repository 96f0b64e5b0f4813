namespace GossipCluster.Json.Edits;

/// <summary>The neighbour beside which an element is moved or inserted.</summary>
/// <param name="Element">Null for the <see cref="Edge"/>.</param>
internal sealed record Anchor(ElementMatch? Element)
{
    /// <summary>After it is the front of the array, and before it is the end.</summary>
    public static Anchor Edge { get; } = new(Element: null);
}
