using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>A counter with many unsettled increments.</summary>
public sealed class ManyIdsTests
{
    private const int IdsMax = 100;

    private static readonly Key Counter = Scenario.KeyOf(0);

    private readonly Scenario _world = new(nodes: 4, hasRealTimes: true, hedgeDelay: TimeSpan.FromSeconds(2), options: new ShardOptions
    {
        Replica = new ReplicaOptions { SliceBytes = 100, Limits = new OperationLimits { IncrementIdsMax = IdsMax } },
    });

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_write_to_a_full_counter_reports_its_dropped_id_through_any_node(int place)
    {
        Fill();

        var written = Assert.IsType<WriteReply.Written>(_world.IncrementOnce(_world[place], Counter));

        Assert.True(written.IsIdDropped);
        Assert.Equal(1, _world.Nodes.Sum(node => node.Shard.Count().IdsDropped));
        Assert.Equal(Counter, _world[0].Shard.Parts.Divergence.Measure().DroppedIds?.LastKey);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void It_is_read_through_any_node_without_its_whole_state(int reader)
    {
        Fill();
        var states = _world.Hold<CoordinationMessage.StateRead>();

        Assert.Equal(IdsMax, ValueReadBy(reader));
        Assert.Equal(0, states.Count);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(3, 0)]
    [InlineData(3, 1)]
    public void The_same_holds_if_a_primary_is_behind(int reader, int behind)
    {
        Fill();
        _world.Hold<PeerMessage.Copies>(to: _world[behind]);
        _world.IncrementOnce(_world[2], Counter);
        var states = _world.Hold<CoordinationMessage.StateRead>();

        Assert.Equal(IdsMax + 1, ValueReadBy(reader));
        Assert.Equal(0, states.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void If_each_primary_lacks_an_increment_of_the_other_the_read_waits_until_one_has_both(int reader)
    {
        var held = Diverge();
        var states = _world.Hold<CoordinationMessage.StateRead>();

        var read = _world.BeginRead(_world[reader], Counter);
        _world.Pass(0.05);
        Assert.Null(read.Reply);
        held.ForEach(hold => hold.Release());
        _world.SettleUntil(() => read.Reply is not null);

        Assert.Equal(new DataValue.Counter(IdsMax + 2), Assert.IsType<ReadReply.Found>(read.Reply).Value);
        Assert.Equal(0, states.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void If_they_stay_apart_the_read_joins_whole_states(int reader)
    {
        Diverge();

        Assert.Equal(IdsMax + 2, ValueReadBy(reader));
    }

    [Fact]
    public void That_second_attempt_does_not_return_less_than_the_first_has_seen()
    {
        Diverge();
        var states = _world.Hold<CoordinationMessage.StateRead>(from: _world[1]);

        var read = _world.BeginRead(_world[3], Counter);
        _world.SettleUntil(() => states.Count > 0);
        _world.Crash(_world[1]);
        _world.Silence(_world[2]);
        _world.SettleUntil(() => read.Reply is not null);

        Assert.IsType<ReadReply.Unsatisfied>(read.Reply);
    }

    [Fact]
    public void A_second_attempt_that_fails_does_not_blame_a_context()
    {
        Diverge();
        var states = _world.Hold<CoordinationMessage.StateRead>(from: _world[1]);

        var read = _world.BeginRead(_world[3], Counter);
        _world.SettleUntil(() => states.Count > 0);
        _world.Crash(_world[1]);
        _world.Crash(_world[2]);
        _world.SettleUntil(() => read.Reply is not null);

        Assert.Contains("stopped answering", Assert.IsType<ReadReply.Unsatisfied>(read.Reply).Sentence, StringComparison.Ordinal);
    }

    private Int128 ValueReadBy(int reader) =>
        Assert.IsType<DataValue.Counter>(Assert.IsType<ReadReply.Found>(_world.ReadBy(_world[reader], Counter)).Value).Sum;

    /// <summary>The first two primaries each get an increment that the other one does not receive.</summary>
    private List<HeldMessages> Diverge()
    {
        Fill();
        List<HeldMessages> held =
        [
            _world.Hold<PeerMessage>(from: _world[1], to: _world[0]),
            _world.Hold<PeerMessage>(from: _world[0], to: _world[1]),
            _world.Hold<PeerMessage.SyncPart>(from: _world[2]),
        ];
        _world.IncrementOnce(_world[0], Counter);
        _world.IncrementOnce(_world[1], Counter);
        return held;
    }

    private void Fill()
    {
        for (var i = 0; i < IdsMax; i++) Assert.False(((WriteReply.Written)_world.IncrementOnce(_world[0], Counter)).IsIdDropped);
        _world.Settle();
    }
}
