using System.Numerics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The open views of a replica, with which audits compare it to peers that have the same clock.</summary>
internal sealed class AuditViews(DurableState durable)
{
    /// <summary>The most views at the same time: one for this replica's own audit and one for each of three peers that audit.</summary>
    public const int CountMax = 4;

    private readonly List<AuditView> _views = [];

    /// <summary>How often an open view has kept <see cref="IsUndamaged"/> from checking, or a key could not be read.</summary>
    public long PostponedCheckCount { get; private set; }

    /// <summary>True while an audit or a check reads an earlier state.</summary>
    public bool AreOpen => _views.Count > 0;

    /// <summary>Creates a view of the durable state; null if there are too many. The caller must <see cref="Release"/> it.</summary>
    /// <param name="visit">Receives each key with its items when the view reads them. A large key comes in several calls.</param>
    public AuditView? Open(Action<Key, ItemTree>? visit = null)
    {
        if (_views.Count >= CountMax) return null;
        _views.Add(new AuditView(durable, visit));
        return _views[^1];
    }

    /// <summary>Releases a view that is no longer needed. Releasing it again has no effect.</summary>
    public void Release(AuditView view)
    {
        if (_views.Remove(view)) view.Break();
    }

    /// <summary>Corrects the replica's hash tree where it does not match the items of a complete view, and returns these leaves.</summary>
    /// <remarks>Whether the items are right is then decided by comparing them with the peers.</remarks>
    public IReadOnlyList<int> CorrectTree(AuditView view)
    {
        (int Leaf, UInt128 Drift)[] drifts = [.. view.Drifts()];
        foreach (var (leaf, drift) in drifts)
        {
            durable.HashTree.Add((ulong)leaf, drift);
            foreach (var other in _views) other.Correct(leaf, drift);
        }

        return [.. drifts.Select(drift => drift.Leaf)];
    }

    /// <summary>True if the items in the leaf of a key are known to be those that were written.</summary>
    /// <remarks>That is unknown during an audit, which corrects the hash tree before it repairs the items.</remarks>
    public async Sliced<bool> IsUndamaged(Key key, Slicer slicer)
    {
        if (_views.Count > 0)
        {
            PostponedCheckCount++;
            return false;
        }

        var leaf = MerkleTree.LeafOf(key.Hash);
        var drift = durable.HashTree.Leaves[leaf];

        // A copy, because a commit may change the keys during a pause.
        var keys = durable.Keys.Of(new HashRange((uint)leaf, BitOperations.Log2(MerkleTree.LeafCount))).ToList();
        keys.RemoveAll(entry => entry.IsCold);
        await slicer.Visit(KeyPage.BytesMax);
        foreach (var (other, items) in keys) drift = unchecked(drift - await StateHash.Of(other, items, durable.Table, slicer));
        return drift == 0;
    }

    /// <summary>The cleanup has left a key for its next turn.</summary>
    public void PostponeCheck() => PostponedCheckCount++;

    /// <summary>Gives each view the items of a key that is about to change.</summary>
    public void Keep(Key key)
    {
        foreach (var view in _views) view.Keep(durable.EntryOf(key));
    }

    /// <inheritdoc cref="AuditView.NoteCooled"/>
    public void NoteCooled(Key key, UInt128 difference)
    {
        foreach (var view in _views) view.NoteCooled(key, difference);
    }

    public void BreakAll() => _views.ForEach(view => view.Break());
}
