using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class DeltaPastTests
{
    private static readonly Key Set = Key.Of("sets", "b", "k");

    [Theory]
    [InlineData(1_000, 10, false)]
    [InlineData(1, 10, true)] // The log keeps only the keys.
    [InlineData(1_000, 0, true)] // It keeps nothing.
    public void A_third_disk_stands_in_only_for_the_past_that_the_log_cannot_send(int logBytes, int logEntries, bool standsIn)
    {
        var options = new ReplicaOptions { LogDeltaBytesMax = logBytes, LogEntriesMax = logEntries };
        var replica = new Replica(new ReplicaId(NodeName.Of("a"), 1), options);
        replica.Stage(DataType.Set, Set, Operation.AddToSet(["x"]), new WriteContext(DateTimeOffset.UnixEpoch));
        replica.Commit(replica.Seal());

        Assert.False(replica.HasWithPast(Set, delta: null, peer: DotSet.Empty, elsewhere: DotSet.Empty));
        Assert.Equal(standsIn, replica.HasWithPast(Set, delta: null, peer: DotSet.Empty, elsewhere: replica.Clock));
    }
}
