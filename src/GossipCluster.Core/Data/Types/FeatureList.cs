namespace GossipCluster.Core.Data.Types;

/// <summary>Objects that the kernel keeps for features, without knowing their classes.</summary>
/// <typeparam name="TBase">What the kernel knows about each of them.</typeparam>
public sealed class FeatureList<TBase>(params TBase[] items)
    where TBase : class
{
    internal ReadOnlySpan<TBase> All => items;

    /// <summary>The same list with one more object, which hides earlier ones of its class.</summary>
    public FeatureList<TBase> With(TBase item) => new([item, .. items]);

    /// <summary>Null if the list has no object of this class.</summary>
    public TFeature? Find<TFeature>()
        where TFeature : class, TBase
    {
        foreach (var item in items)
        {
            if (item is TFeature found) return found;
        }

        return null;
    }
}
