using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests;

/// <summary>The rules of shares, with one of them broken.</summary>
internal sealed class SimShareRules(Mutant mutant) : ShareRules
{
    public override bool NotesChains => mutant != Mutant.ResetWithoutNote;

    public override bool NotesFolds => mutant != Mutant.ResetIgnoresFolds;

    public override Core.Data.Items.Chain ChainOf(ReplicaId self, long ownSince) =>
        base.ChainOf(self, mutant == Mutant.OneChainForEachId ? 0 : ownSince);

    public override Share Continue(Share next, bool isReset) => mutant switch
    {
        Mutant.AllSharesCount => InNewChain(next),
        Mutant.NewChainAfterReset when isReset => InNewChain(next),
        _ => next,
    };

    private static Share InNewChain(Share next) => next with { Chain = next.Chain with { Run = (2 * next.Total.Position) + 1 } };
}
