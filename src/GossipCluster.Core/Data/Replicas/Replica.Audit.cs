using System.Numerics;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The hash-tree audit: a hash tree over the live items, updated with each change, and views of the items to compare with peers that have the same clock.</summary>
public sealed partial class Replica
{
    /// <summary>The most views at the same time: one for this replica's own audit and one for each of three peers that audit.</summary>
    public const int ViewsMax = 4;

    private readonly List<AuditView> _views = [];
    private MerkleTree _audit = new();

    /// <summary>The hash tree of the durable items.</summary>
    public MerkleTree HashTree => _audit;

    /// <summary>Creates a view of the current state for an audit; null if there are already <see cref="ViewsMax"/>. The caller must return it with
    /// <see cref="Release"/>.</summary>
    public AuditView? View() => View(visit: null);

    /// <summary>Creates a view that passes each key with its items to <paramref name="visit"/> when it reads them. A large key comes in several calls.</summary>
    internal AuditView? View(Action<Key, ItemTree>? visit)
    {
        if (_views.Count >= ViewsMax) return null;
        var view = new AuditView(this, _audit.Leaves.ToArray(), visit);
        _views.Add(view);
        return view;
    }

    /// <summary>Releases a view that is no longer needed. Releasing it again has no effect.</summary>
    public void Release(AuditView view)
    {
        if (!_views.Remove(view)) return;
        view.Break();
    }

    /// <summary>
    /// Corrects the replica's hash tree where it does not match the items of a complete view. Whether the items are right is then decided by comparing them with the peers.
    /// </summary>
    /// <returns>The corrected leaves.</returns>
    public IReadOnlyList<int> CorrectTree(AuditView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        (int Leaf, UInt128 Drift)[] drifts = [.. view.Drifts()];
        foreach (var (leaf, drift) in drifts)
        {
            _audit.Add((ulong)leaf, drift);
            foreach (var other in _views) other.Correct(leaf, drift);
        }

        return [.. drifts.Select(drift => drift.Leaf)];
    }

    internal IReadOnlyDictionary<Key, ItemTree> WalkStep(ulong position, out HashRange range, out ulong next) => _trees.Walk(position, out range, out next);

    internal IEnumerable<KeyValuePair<Key, ItemTree>> KeysOfLeaf(int leaf) =>
        _trees.Of(new HashRange((uint)leaf, BitOperations.Log2(MerkleTree.LeafCount)));

    internal ItemTree TreeOf(Key key) => _trees.GetValueOrDefault(key);

    private void KeepForViews(Key key)
    {
        foreach (var view in _views) view.Keep(key, _trees.GetValueOrDefault(key));
    }

    private void BreakViews()
    {
        foreach (var view in _views) view.Break();
    }
}
