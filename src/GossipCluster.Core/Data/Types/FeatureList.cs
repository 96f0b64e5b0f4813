namespace GossipCluster.Core.Data.Types;

/// <summary>Objects that the kernel keeps for features, without knowing their classes.</summary>
/// <typeparam name="T">What the kernel knows about each of them.</typeparam>
public sealed class FeatureList<T>(params T[] items)
    where T : class
{
    internal ReadOnlySpan<T> All => items;

    /// <summary>The same list with one more object, which hides earlier ones of its class.</summary>
    public FeatureList<T> With(T item) => new([item, .. items]);

    /// <summary>Null if the list has no object of this class.</summary>
    internal TFeature? Find<TFeature>()
        where TFeature : class, T
    {
        foreach (var item in items)
        {
            if (item is TFeature found) return found;
        }

        return null;
    }
}
