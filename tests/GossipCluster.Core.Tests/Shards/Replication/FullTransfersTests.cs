using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Tests.Shards.Replication;

public sealed class FullTransfersTests
{
    private static readonly NodeName Self = NodeName.Of("a");
    private static readonly NodeName Lagging = NodeName.Of("b");
    private static readonly NodeName Fuller = NodeName.Of("c");

    private readonly TestHost _host = new(Self, TestReplicas.New(0));

    [Fact]
    public void A_peer_that_lags_behind_another_is_passed_over()
    {
        StartWith(region: [Lagging, Fuller]);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));

        Assert.IsType<PeerMessage.SyncRequest>(Assert.Single(_host.Sent));
        Assert.Equal([new ReplicaEffect.SyncPostponed(Lagging)], _host.Effects);

        _host.Protocol.Receive(Fuller, new PeerMessage.TransferNeeded(StampOf(changes: 10)));

        Assert.True(_host.Protocol.Transfers.AcceptsFrom(Fuller));
    }

    [Fact]
    public void A_peer_that_was_passed_over_sends_the_transfer_if_the_fuller_one_does_not_answer()
    {
        StartWith(region: [Lagging, Fuller]);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));
        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));

        Assert.True(_host.Protocol.Transfers.AcceptsFrom(Lagging));
    }

    [Fact]
    public void A_peer_that_has_as_much_as_any_other_sends_the_transfer()
    {
        StartWith(region: [Lagging, Fuller]);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 10)));

        Assert.IsType<PeerMessage.TransferRequest>(Assert.Single(_host.Sent));
    }

    [Fact]
    public void A_peer_in_the_own_region_is_not_passed_over_for_one_in_another()
    {
        StartWith(region: [Lagging]);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 1)));

        Assert.IsType<PeerMessage.TransferRequest>(Assert.Single(_host.Sent));
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public void A_peer_in_the_own_region_replaces_a_source_in_another_if_it_has_as_much(int changes, bool replaces)
    {
        StartWith(region: [Lagging]);
        _host.Protocol.Receive(Fuller, new PeerMessage.TransferNeeded(StampOf(changes: 10)));

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes)));

        Assert.Equal(replaces, _host.Protocol.Transfers.AcceptsFrom(Lagging));
    }

    [Fact]
    public void A_peer_that_has_broken_off_its_transfer_does_not_replace_the_source_again()
    {
        var needed = new PeerMessage.TransferNeeded(StampOf(changes: 10));
        StartWith(region: [Lagging]);
        _host.Protocol.Receive(Fuller, needed);
        _host.Protocol.Receive(Lagging, needed);
        _host.Protocol.Transfers.EndFrom(Lagging);
        _host.Protocol.Receive(Fuller, needed);

        _host.Protocol.Receive(Lagging, needed);

        Assert.True(_host.Protocol.Transfers.AcceptsFrom(Fuller));
    }

    private static Stamp StampOf(int changes)
    {
        var source = TestReplicas.New(1);
        for (var i = 0; i < changes; i++) source.Write(DataType.Set, Key.Of("sets", "b", $"key{i}"), Operation.AddToSet("red"));
        return new Stamp(source.Clock, 1, IsPrimary: true, HasSynced: true);
    }

    private void StartWith(NodeName[] region)
    {
        _host.Protocol.ChangeRing(1, [Self, Lagging, Fuller], [Lagging, Fuller], region);
        _host.Protocol.Receive(Fuller, new PeerMessage.Know(StampOf(changes: 10)));
    }
}
