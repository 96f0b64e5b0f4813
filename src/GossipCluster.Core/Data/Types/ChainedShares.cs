using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Finds the shares that count at one place, whichever deltas have arrived: rule 9 (any set of deltas).</summary>
internal struct ChainedShares
{
    private List<Share>? _newest;
    private List<Chain>? _merged;

    /// <summary>The newest share of each chain, with what was reset as its base; null if there is none.</summary>
    public readonly List<Share>? Counting => _newest;

    /// <summary>Adds a share that no note hides.</summary>
    public void Add(in ItemView item, KeyNotes? notes)
    {
        var reader = new WireReader(item.Payload);
        var share = Share.Read(ref reader);
        if (notes is not null) share = notes.AfterResets(item.Path, share);
        _newest ??= new List<Share>(3);
        if (!reader.AtEnd) Exclude(_newest, Fold.ReadMerged(ref reader).Chains);
        if (_merged?.Contains(share.Chain) == true) return;
        for (var i = 0; i < _newest.Count; i++)
        {
            if (_newest[i].Chain != share.Chain) continue;
            if (_newest[i].Total.Position < share.Total.Position) _newest[i] = share;
            return;
        }

        _newest.Add(share);
    }

    private void Exclude(List<Share> newest, IReadOnlyList<Chain> merged)
    {
        (_merged ??= []).AddRange(merged);
        newest.RemoveAll(share => merged.Contains(share.Chain));
    }
}
