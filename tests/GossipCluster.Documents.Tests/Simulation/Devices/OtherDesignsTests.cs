using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Why devices do not use what nodes and online clients use. Each test shows how that fails, and that a device does not.</summary>
public sealed class OtherDesignsTests
{
    private readonly Shop _shop = new();

    private Simulation World => _shop.Cluster.World;

    private Replica Replica => _shop.Cluster.A.ReplicaOf(0);

    [Slow]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_absent_replica_delays_the_cleanup_after_a_delete_and_an_absent_device_does_not(bool isReplicaAway)
    {
        var till = _shop.SyncedTill();
        _shop.Sell(till);
        _shop.Sync(till);
        if (isReplicaAway) _shop.Cluster.CutOff(_shop.Cluster.C);

        _shop.Sell(till);
        var delete = _shop.Headquarters.SingleWriteOf(Verb.Delete, "totals");
        _shop.Endpoint.Send(delete, to: _shop.Cluster.A);
        _shop.Cluster.Wait(1);
        for (var round = 0; round < 4; round++)
        {
            World.SkipTime(TimeSpan.FromMinutes(10));
            foreach (var node in World.Nodes) node.Run(0, protocol => protocol.Settling.StartRound());
            _shop.Cluster.Wait(2);
        }

        Assert.Null(Replica.Read(delete.Key));
        Assert.Equal(isReplicaAway, !Replica.Durable.TreeOf(delete.Key).IsEmpty);
    }

    [Fact]
    public void An_idempotency_key_expires_while_its_client_is_away_and_a_mark_does_not()
    {
        var till = _shop.SyncedTill();
        _shop.Sell(till);
        _shop.LoseReply(till);
        var sale = _shop.Headquarters.BatchOf(_shop.NewSale()) with { Id = World.NewWriteId() };
        _shop.Write(sale);
        _shop.Headquarters.PassWeeks();

        _shop.Sync(till);
        Assert.Equal(2, _shop.Total);

        Assert.Equal(OperationProblem.Expired, Assert.IsType<WriteReply.Refused>(_shop.Endpoint.Await(sale)).Error.Problem);
        _shop.Write(sale with { Id = World.NewWriteId() });
        Assert.Equal(3, _shop.Total);
    }

    [Fact]
    public void A_restart_changes_the_hash_of_a_state_and_not_its_tag()
    {
        _shop.Write(_shop.Headquarters.SingleWriteOf(Verb.Overwrite, "tea"));
        var key = _shop.Endpoint.History.Bucket.AtomicSibling("tea"u8);
        var hashNow = () => StateHash.Of(key, Replica.Durable.TreeOf(key), Replica.Table);
        var till = _shop.SyncedTill();
        var hash = hashNow();
        var stored = till.File.Load().Documents["tea"];

        _shop.Cluster.Restart(_shop.Cluster.A);
        Assert.True(World.AdvanceUntil(() => hashNow() != hash, TimeSpan.FromSeconds(30)));
        _shop.Sync(till);

        Assert.Same(stored, till.File.Load().Documents["tea"]);
    }

    [Fact]
    public void A_remove_with_the_last_context_misses_an_offline_add_and_the_delete_of_a_device_does_not()
    {
        var online = new Scenario(Mutant.None, nodes: 3, n: 3);
        online.Add(online[0], "old");
        var context = online.Read(online[0]);
        online.Add(online[0], "tea");
        online.Remove(online[0], "tea", context);

        var till = _shop.SyncedTill();
        till.Make(new Intent(Verb.Create, "tea", Label: 1));
        till.Make(new Intent(Verb.Delete, "tea", Label: 2));
        _shop.Sync(till);

        Assert.Contains("tea", online.Value(online[0]), StringComparison.Ordinal);
        Assert.Empty(_shop.Endpoint.History.Current);
        Assert.Empty(till.Copy.Failed);
    }
}
