using System.Collections.Immutable;

namespace GossipCluster.Core.Data.Items;

/// <summary>The rules that make a cold key the same as one in memory (docs/design.md#values-on-disk).</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class ColdRules
{
    /// <summary>The unbroken rules.</summary>
    public static readonly ColdRules Default = new();

    /// <summary>A smaller key takes hardly more memory than its stub.</summary>
    public virtual int RowBytesMin => 256;

    /// <summary>A snapshot makes keys cold only to free memory.</summary>
    public virtual bool Cools(bool needsMemory) => needsMemory;

    /// <summary>Only the keys of some bucket types become cold.</summary>
    public virtual bool IsForDisk(Key key, ImmutableArray<string> types) =>
        !types.IsEmpty && types.Contains(key.Type, StringComparer.Ordinal);

    /// <summary>A row that cannot be read has no items. An empty key would spread as a delete: rule 4 (key state).</summary>
    public virtual ItemTree? Unreadable => null;

    /// <summary>A stub may replace only the very items that its row has.</summary>
    public virtual bool MayCool(bool isUnchanged) => isUnchanged;

    /// <summary>A transfer, a backup or an audit may still need rows that the last snapshot no longer has.</summary>
    public virtual bool MaySweep(bool isInUse) => !isInUse;

    /// <summary>A report of the clock must not overtake a copy that waits for its row, or ids would be compacted too early.</summary>
    public virtual bool ReportsInOrder => true;

    /// <summary>Cached items have the names of their time, so a renaming voids them.</summary>
    public virtual int NamesOf(ReplicaTable table) => table.RenamingCount;

    /// <summary>A frozen state is read with the names that its clock has.</summary>
    public virtual ReplicaTable Frozen(ReplicaTable table) => new(table);

    /// <summary>If a dot was seen under both names, a renaming can remove its item. Only the row shows that.</summary>
    public virtual bool MayKeepStubs(bool onlyRenames) => onlyRenames;

    /// <summary>A row from a peer's transfer may have dots that the transfer's clock lacks: rule 2 (clock = effect).</summary>
    public virtual bool MayAdoptUnread(bool isOfOwnSnapshot) => isOfOwnSnapshot;

    /// <summary>A peer's state can replace a lost row only if the peer has all changes that the row had.</summary>
    public virtual bool MayReplaceLost(bool hasAll) => hasAll;

    /// <summary>After a start, only the stub says that its key expires or has notes.</summary>
    public virtual Stub Keep(Stub stub) => stub;
}
