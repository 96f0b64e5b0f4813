using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>A long document is read while its last edit has not reached the third node.</summary>
public sealed class AwaitedStatesTests
{
    private static readonly Key Order = Key.Of("documents", "b", "order");

    private readonly Scenario _world = new(nodes: 3);
    private readonly HeldMessages _late;

    public AwaitedStatesTests()
    {
        var lines = string.Join(',', Enumerable.Range(0, 1000).Select(id => $"{{'id':{id},'n':0}}"));
        _world.WriteBy(_world[0], Order, Put($"{{'l':[{lines}]}}"), w: 3);
        _late = _world.Hold<PeerMessage>(to: _world[2]);
        _world.WriteBy(_world[0], Order, Edit("/l/~={'id':7}/n", Set("1")));
    }

    [Fact]
    public void A_reader_that_lags_waits_for_the_edit_and_fetches_no_state()
    {
        var fetches = _world.Hold<CoordinationMessage.ReadValue>();
        var repairs = _world.Hold<CoordinationMessage.RepairRequest>();

        var read = _world.BeginRead(_world[2], Order);
        _world.Pass(0.02);
        Assert.Null(read.Reply);
        _late.Release();
        _world.Settle();

        Assert.Equal((0, 0), (fetches.Count, repairs.Count));
        AssertEdited(read.Reply);
    }

    [Fact]
    public void A_reader_that_is_ahead_offers_a_sync_and_exchanges_no_state()
    {
        var fetches = _world.Hold<CoordinationMessage.ReadValue>();

        AssertEdited(_world.ReadBy(_world[0], Order, r: 3));

        Assert.Equal(0, fetches.Count);
        Assert.Contains(_late.Contents, message => message is PeerMessage.Offer);
        Assert.DoesNotContain(_late.Contents, message => message is PeerMessage.Repair);
    }

    [Fact]
    public void A_reader_fetches_the_state_if_the_edit_does_not_arrive() => AssertEdited(_world.ReadBy(_world[2], Order));

    private static void AssertEdited(ReadReply? reply) =>
        Assert.Equal(1, (int)NodeOf(Assert.IsType<ReadReply.Found>(reply).Value)!["l"]![7]!["n"]!);
}
