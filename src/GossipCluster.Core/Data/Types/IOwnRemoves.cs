using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>For a data type that decides by its own rules what a remove takes, and records that in its <see cref="OwnNotes"/>.</summary>
public interface IOwnRemoves : IOwnNotesReader
{
    /// <summary>The dots that the removes of a write may supersede; null for all that the replica has.</summary>
    DotSet? LimitOfRemoves(DotSet? observed, OperationStager stager);

    /// <summary>Writes the notes for the removes of one write.</summary>
    IRemoveNotes NewRemoveNotes(OperationStager stager, DeltaBuilder delta, DotSet.Builder stagedClock);

    /// <summary>Adds the dots that must be superseded together with an item, if its whole key is dropped.</summary>
    void AddOwners(in ItemView item, DotSet.Builder owners);

    /// <summary>True if the counter with this increment may have the same ids as another. It then has no <see cref="IdRun"/>.</summary>
    bool MayShareIncrements(ItemTree tree, ReadOnlySpan<byte> path);
}
