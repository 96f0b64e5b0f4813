using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Computes what a member with increments shows at one time.</summary>
internal sealed class SumWalk(ItemTree tree, ReplicaTable table, KeyNotes? notes, byte[] place) : KeyWalk(tree, table, notes)
{
    private readonly DocumentBuilder _member = new();

    /// <inheritdoc cref="ValueWalk.ValidUntil"/>
    public long ValidUntil { get; private set; } = Lifespan.Never;

    /// <summary>Returns the JSON; empty if no item counts.</summary>
    public ReadOnlyMemory<byte> Read()
    {
        Run(Slicer.Unlimited, place).GetResult();
        return _member.ToJson(Slicer.Unlimited).GetResult();
    }

    protected override bool EndsAt(ReadOnlySpan<byte> path) => !path.StartsWith(place) || !ItemPath.IsOfValue(path);

    protected override void Take(in ItemView item)
    {
        if (item.Payload.IsEmpty || Notes?.Has(item) == true) return;

        _member.Take(item.Path[place.Length..], item, Table, Notes);
        ValidUntil = Math.Min(ValidUntil, Notes?.NextEndOf(item) ?? Lifespan.Never);
    }

    protected override bool TryTake(IdRun run)
    {
        ValidUntil = Math.Min(ValidUntil, run.CountsUntil);
        return _member.TryTake(run.First.Path[place.Length..], run);
    }
}
