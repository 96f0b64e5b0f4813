using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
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
        Assert.Equal([Fuller], _host.Receivers);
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
    public void A_peer_in_the_same_region_is_not_passed_over_for_one_in_another()
    {
        StartWith(region: [Lagging]);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 1)));

        Assert.IsType<PeerMessage.TransferRequest>(Assert.Single(_host.Sent));
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public void A_peer_in_the_same_region_replaces_a_source_in_another_if_it_has_as_much(int changes, bool replaces)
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

    [Fact]
    public void A_source_that_sees_another_ring_is_not_replaced_by_a_peer_with_less()
    {
        _host.Protocol.ChangeRing(2, [Self, Lagging, Fuller], [Lagging, Fuller], region: [Lagging]);
        _host.Protocol.Receive(Fuller, new PeerMessage.TransferNeeded(StampOf(changes: 10)));

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 1)));

        Assert.True(_host.Protocol.Transfers.AcceptsFrom(Fuller));
    }

    [Fact]
    public void A_peer_is_not_passed_over_for_an_unreachable_one()
    {
        StartWith(region: [Lagging, Fuller]);
        _host.Unreachable.Add(Fuller);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));

        Assert.True(_host.Protocol.Transfers.AcceptsFrom(Lagging));
    }

    [Fact]
    public void Of_two_fuller_peers_the_one_in_the_same_region_is_asked()
    {
        var near = NodeName.Of("d");
        _host.Protocol.ChangeRing(1, [Self, Lagging, Fuller, near], [Lagging, Fuller, near], region: [near]);
        _host.Protocol.Receive(Fuller, new PeerMessage.Know(StampOf(changes: 10)));
        _host.Protocol.Receive(near, new PeerMessage.Know(StampOf(changes: 9)));

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));

        Assert.Equal([near], _host.Receivers);
    }

    [Fact]
    public void After_a_restart_stored_chunks_are_continued_although_another_peer_has_more()
    {
        StartWith(region: [Lagging, Fuller]);
        TestReplicas.Feed(_host.Protocol.Replica, TestReplicas.Everything(SourceWith(changes: 4), 1)[..^1]);

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));

        Assert.Equal(4, Assert.IsType<PeerMessage.TransferRequest>(Assert.Single(_host.Sent)).From);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_break_only_the_sender_of_the_stored_chunks_is_preferred_to_a_fuller_peer(bool isSender)
    {
        var sender = isSender ? Lagging : Fuller;
        var stamp = StampOf(changes: 4);
        _host.Protocol.ChangeRing(1, [Self, Lagging, Fuller], [Lagging, Fuller]);
        _host.Protocol.Receive(sender, new PeerMessage.TransferNeeded(stamp));
        _host.Protocol.Receive(sender, new PeerMessage.TransferPart(TestReplicas.Everything(SourceWith(changes: 4), 1)[0], stamp));
        _host.Settle();
        _host.Protocol.Transfers.EndFrom(sender);
        _host.Protocol.Receive(Fuller, new PeerMessage.Know(StampOf(changes: 10)));

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(stamp));

        Assert.Equal(isSender, _host.Protocol.Transfers.AcceptsFrom(Lagging));
    }

    [Fact]
    public void A_peer_can_be_passed_over_again_after_all_its_changes_have_arrived()
    {
        StartWith(region: [Lagging, Fuller]);
        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));
        TestReplicas.Feed(_host.Protocol.Replica, TestReplicas.Everything(SourceWith(changes: 4), 1));
        _host.Protocol.Receive(Lagging, new PeerMessage.Know(StampOf(changes: 4)));

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 6)));

        Assert.Equal([Fuller, Fuller], _host.Receivers);
    }

    [Fact]
    public void A_peer_can_be_passed_over_again_after_a_transfer_has_ended()
    {
        StartWith(region: [Lagging, Fuller]);
        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));
        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 4)));
        foreach (var record in TestReplicas.Everything(SourceWith(changes: 4), 1))
        {
            _host.Protocol.Receive(Lagging, new PeerMessage.TransferPart(record, StampOf(changes: 6)));
            _host.Settle();
        }

        _host.Protocol.Receive(Lagging, new PeerMessage.TransferNeeded(StampOf(changes: 6)));

        Assert.Equal(Fuller, _host.Receivers[^1]);
    }

    private static Replica SourceWith(int changes)
    {
        var source = TestReplicas.New(1);
        for (var i = 0; i < changes; i++) source.Write(DataType.Set, Key.Of("sets", "b", $"key{i}"), Operation.AddToSet("red"));
        return source;
    }

    private static Stamp StampOf(int changes) => new(SourceWith(changes).Clock, 1, IsPrimary: true, HasSynced: true);

    private void StartWith(NodeName[] region)
    {
        _host.Protocol.ChangeRing(1, [Self, Lagging, Fuller], [Lagging, Fuller], region);
        _host.Protocol.Receive(Fuller, new PeerMessage.Know(StampOf(changes: 10)));
    }
}
