using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Tests.Hosting;

public sealed class NodeReadinessTests
{
    private static readonly NodeName N1 = NodeName.Of("n1");
    private static readonly NodeName N2 = NodeName.Of("n2");
    private readonly NodeReadiness _readiness = new(new LocalNode(N1, new ClusterIdentity("gossip", 64), Address.AllSystems, 1, "http://n1", "1.0.0"));

    [Fact]
    public void A_node_is_ready_when_it_reaches_all_ring_members_and_its_shards_are_prompt()
    {
        _readiness.SetView(ViewOf(N1, N2));
        Assert.Equal("Waiting for the other nodes to become reachable.", _readiness.Status(hasShards: true, string.Empty).RecoveryProgress);

        _readiness.SetReachable(N2, isReachable: true);
        Assert.False(_readiness.Status(hasShards: true, string.Empty).IsReady);

        _readiness.NoteProbe(NodeReadiness.PromptWithin);
        Assert.True(_readiness.Status(hasShards: true, string.Empty).IsReady);

        _readiness.SetReachable(N2, isReachable: false);
        Assert.True(_readiness.IsReady);
    }

    [Fact]
    public void A_node_does_not_wait_for_ever_for_unreachable_members()
    {
        _readiness.EndWait();
        Assert.False(_readiness.AwaitsShards);

        _readiness.SetView(ViewOf(N1, N2));
        _readiness.EndWait();
        Assert.True(_readiness.AwaitsShards);

        _readiness.NoteProbe(TimeSpan.Zero);
        Assert.True(_readiness.IsReady);
    }

    [Fact]
    public void A_node_waits_for_slow_shards_but_not_for_ever()
    {
        _readiness.SetView(ViewOf(N1));

        for (var probe = 0; probe < NodeReadiness.ProbesMax; probe++)
        {
            Assert.False(_readiness.IsReady);
            Assert.Equal("Finishing the work of the start.", _readiness.Status(hasShards: true, string.Empty).RecoveryProgress);
            _readiness.NoteProbe(2 * NodeReadiness.PromptWithin);
        }

        Assert.True(_readiness.IsReady);
        Assert.False(_readiness.AwaitsShards);
    }

    [Fact]
    public void A_node_without_a_ring_reports_what_it_waits_for()
    {
        _readiness.SetView(ViewOf());

        Assert.False(_readiness.IsReady);
        Assert.Equal("Waiting for a seed.", _readiness.Status(hasShards: true, "Waiting for a seed.").RecoveryProgress);
    }

    private static ClusterView ViewOf(params NodeName[] members) =>
        new(N1, Ring.Of(members.Select(name => new RingMember(name)), 64), ImmutableDictionary<NodeName, PeerFacts>.Empty);
}
