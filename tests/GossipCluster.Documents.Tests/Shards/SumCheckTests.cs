using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Tests.Data;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Documents.Tests.Shards;

public sealed class SumCheckTests
{
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_clock_with_new_names_replaces_the_first_one_but_an_emptied_clock_does_not(bool isEmptied, bool isCovered)
    {
        var copies = new DocumentCopies();
        copies.Write(copies.A, DocumentSteps.Put("{}"));
        copies.Write(copies.B, DocumentSteps.Put("{'n':1}"));
        var lagging = copies.A.Self.Node;
        var sums = new SumCheck(new Replica(copies.C.Self));
        sums.Add(lagging, copies.A.Clock, named: null);
        sums.Add(copies.B.Self.Node, copies.B.Clock, named: null);
        Assert.False(sums.Covers(lagging));

        sums.Add(lagging, isEmptied ? DotSet.Empty : copies.B.Clock, named: null);

        Assert.Equal(isCovered, sums.Covers(lagging));
    }
}
