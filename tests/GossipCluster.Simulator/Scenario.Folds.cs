using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Scenario
{
    // The first round finds that dots are common, the second that they are agreed, and the next increment folds them.
    private const int RoundsToFold = 3;

    /// <summary>Increments the counter with an id. With <paramref name="again"/>, the client repeats that write.</summary>
    public ClientOp IncrementWithId(SimNode at, ClientOp? again = null)
    {
        var id = again?.Id ?? _world.NewWriteId();
        var op = _world.Write(at, Counter, DataType.Counter, new Operation.Increment(1), id: id, repeats: again);
        SettleUntil(() => op.Reply is not null);
        return op;
    }

    /// <summary>Increments and waits until a primary has folded the earlier increments, if it may. Returns how many it has added.</summary>
    public int IncrementUntilFolded(SimNode primary)
    {
        for (var i = 0; i < Fold.IncrementsMin; i++) IncrementWithId(primary);
        for (var round = 0; round < RoundsToFold; round++)
        {
            PassRetryWindow();
            TrySettle(primary);
            IncrementWithId(primary);
        }

        return Fold.IncrementsMin + RoundsToFold;
    }
}
