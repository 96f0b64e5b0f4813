using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Simulation.Tests.Cold;

/// <summary>The rules of cold keys, each broken on purpose. <c>ColdRulesTests</c> breaks the others.</summary>
public enum ColdMutant
{
    None,

    /// <summary>A snapshot counts before its rows are on disk.</summary>
    SnapshotBeforeRows,

    /// <summary>A key that has changed since its snapshot becomes a stub.</summary>
    CoolsChangedKey,

    /// <summary>Rows are deleted before the snapshot without them is complete.</summary>
    SweepsBeforeSnapshot,

    /// <summary>Rows are deleted while a transfer needs them.</summary>
    SweepsUnderFrozenState,

    /// <summary>A row that cannot be read gives an empty key.</summary>
    UnreadableIsEmpty,

    /// <summary>The cache survives a compaction of ids.</summary>
    CacheSurvivesRenaming,

    /// <summary>A lost row is replaced by the state of a peer that lacks some of its changes.</summary>
    ReplacesLostByOlder,

    /// <summary>A stub does not say that its key has notes.</summary>
    StubLosesNotes,

    /// <summary>A stub does not say when its key expires.</summary>
    StubLosesEnd,

    /// <summary>A node numbers its rows from the start again after each start.</summary>
    ReusesRowNumbers,
}

/// <summary>Lets random keys of any size and bucket type become cold.</summary>
internal sealed class SimColdRules(ColdMutant mutant, Random random) : ColdRules
{
    public override int RowBytesMin => 1;

    public override ItemTree? Unreadable => mutant == ColdMutant.UnreadableIsEmpty ? ItemTree.Empty : null;

    public override bool Cools(bool needsMemory) => random.Next(8) > 0;

    public override bool IsForDisk(Key key, ImmutableArray<string> types) => random.Next(4) > 0;

    public override bool MayCool(bool isUnchanged) => isUnchanged || mutant == ColdMutant.CoolsChangedKey;

    public override bool MaySweep(bool isInUse) => !isInUse || mutant == ColdMutant.SweepsUnderFrozenState;

    public override int NamesOf(ReplicaTable table) => mutant == ColdMutant.CacheSurvivesRenaming ? 0 : base.NamesOf(table);

    public override bool MayReplaceLost(bool hasAll) => hasAll || mutant == ColdMutant.ReplacesLostByOlder;

    public override Stub Keep(Stub stub) => mutant switch
    {
        ColdMutant.StubLosesNotes => stub with { HasNotes = false },
        ColdMutant.StubLosesEnd => stub with { FirstEnd = Lifespan.Never },
        _ => stub,
    };
}
