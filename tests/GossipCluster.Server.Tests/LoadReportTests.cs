using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Telemetry;

namespace GossipCluster.Node.Tests;

[Collection(LocalClusterTests.Name)]
public sealed class LoadReportTests(LocalCluster cluster)
{
    [Fact]
    public async Task A_default_cluster_sends_load_reports_and_nothing_else_through_DistributedPubSub()
    {
        LongTests.Require();
        using var inbox = Inbox.Create(cluster.Actors);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        DistributedPubSub.Get(cluster.Actors).Mediator.Tell(new Subscribe("gossip-news", inbox.Receiver), ActorRefs.NoSender);

        var missing = cluster.Nodes.Select(node => node.Name).ToList();
        while (missing.Count > 0)
        {
            var received = await inbox.ReceiveAsync(TimeSpan.FromMinutes(1)).WaitAsync(patience.Token);

            Assert.True(DisseminationWire.TryRead(Assert.IsType<UpdateBroadcast>(received).Bytes, out var envelope, out _));
            Assert.Equal((byte)UpdateKind.Load, Assert.IsType<DisseminationMessage.Gossip>(envelope.Message).Payload.Span[0]);
            missing.Remove(envelope.From.Node.Text);
        }
    }
}
