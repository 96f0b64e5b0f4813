using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Collects the value of a key that may be large. The tree must not be empty.</summary>
public sealed class ValueWalk(ItemTree tree, ReplicaTable table, KeyNotes? notes) : KeyWalk(tree, table, notes)
{
    private readonly byte _root = tree.RootByte;
    private ValueBuilder? _value;

    /// <summary>Null if no item counts.</summary>
    public ValueBuilder? Value => _value;

    /// <summary>No item of the value expires before this time, in milliseconds since 1970 UTC.</summary>
    public long ValidUntil { get; private set; } = Lifespan.Never;

    /// <inheritdoc/>
    protected override bool EndsAt(ReadOnlySpan<byte> path) => path[0] != _root || !ItemPath.IsOfValue(path);

    /// <inheritdoc/>
    protected override void Take(in ItemView item)
    {
        ValueReader.Take(item, Table, Notes, ref _value);
        if (Notes?.HasExpired(item) == false) ValidUntil = Math.Min(ValidUntil, Notes.EndOf(item));
    }

    /// <inheritdoc/>
    protected override bool TryTake(IdRun run)
    {
        _value ??= TypeDefinition.Of(ItemPath.TypeOf(_root)).NewValue();
        if (!_value.TryTake(run.First.Path[1..], run)) return false;
        ValidUntil = Math.Min(ValidUntil, run.CountsUntil);
        return true;
    }
}
