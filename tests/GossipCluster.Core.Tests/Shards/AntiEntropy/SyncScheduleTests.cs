using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Tests.Shards.AntiEntropy;

/// <summary>The schedules of two nodes with two shards each, which share eight partitions.</summary>
public sealed class SyncScheduleTests
{
    private const int Partitions = 8;

    private readonly TestNode _a = new(NodeName.Of("a"), NodeName.Of("b"));
    private readonly TestNode _b = new(NodeName.Of("b"), NodeName.Of("a"));
    private TimeSpan _now;
    private bool _isCut;

    [Fact]
    public void After_an_outage_one_summary_finds_the_partitions_that_differ_in_all_shards()
    {
        _a.Peer = _a.Peer with { IsUntried = true };
        _b.Changes[2] = 2;
        _b.Changes[5] = 2;

        Pass(periods: 1);

        Assert.Single(_a.Sent.OfType<Summary>());
        Assert.Equal([2, 5], _a.Started);
        Assert.Equal([0, 1, 3, 4, 6, 7], _a.Orders.OfType<RepairOrder.ConfirmEqual>().Select(order => order.Replica.Partition).Order());
    }

    [Fact]
    public void Replicas_that_only_seem_to_differ_are_confirmed_on_both_nodes_without_a_sync()
    {
        _a.Peer = _a.Peer with { SeemsEqual = false };

        Pass(periods: 1);

        Assert.Empty(_a.Started);
        Assert.Equal(Partitions, _a.Orders.OfType<RepairOrder.ConfirmEqual>().Count());
        Assert.Equal(Partitions, _b.Orders.OfType<RepairOrder.ConfirmEqual>().Count());
    }

    [Fact]
    public void Idle_nodes_exchange_one_summary_without_digests_in_each_quiet_interval()
    {
        Pass(periods: 250);

        Assert.Equal(2, _a.Sent.Concat(_b.Sent).OfType<Summary>().Count(summary => summary.Listed.Count == 0));
        Assert.Equal(4, _a.Sent.Count + _b.Sent.Count);
        Assert.Empty(_a.Started);
    }

    [Fact]
    public void A_difference_that_neither_node_knows_of_is_found_in_the_quiet_interval()
    {
        _b.Changes[3] = 2;

        Pass(periods: 121);

        Assert.Equal([3], _a.Started);
    }

    [Fact]
    public void Without_a_reply_the_replicas_sync_in_the_next_period()
    {
        _a.Peer = _a.Peer with { IsUntried = true };
        _isCut = true;

        Pass(periods: 1);
        Assert.Empty(_a.Started);
        Pass(periods: 1);

        Assert.Equal(Enumerable.Range(0, Partitions), _a.Started);
    }

    [Fact]
    public void A_silent_shard_does_not_stop_the_syncs_of_the_other()
    {
        _a.Peer = _a.Peer with { IsRequested = true };
        _a.SilentShard = 0;

        Pass(periods: 3);

        Assert.Equal([1, 3, 5, 7], _a.Started);
    }

    [Fact]
    public void With_a_silent_shard_summaries_are_answered_at_once_and_without_its_old_clocks()
    {
        Pass(periods: 1);
        _b.SilentShard = 0;
        Pass(periods: 3);

        _a.Peer = _a.Peer with { IsUntried = true };
        Pass(periods: 1);

        Assert.Equal([0, 2, 4, 6], _a.Started);
    }

    [Fact]
    public void The_next_sync_starts_when_one_ends_although_another_shard_has_not_answered_its_survey()
    {
        var node = new TestNode(NodeName.Of("a"), NodeName.Of("b"), new RepairOptions { SyncSessionsMax = 1 });
        node.Peer = node.Peer with { IsRequested = true };
        node.Schedule.StartPeriod(_now);
        node.StepAlone(_now);
        node.SilentShard = 0;
        node.Schedule.StartPeriod(_now);
        node.StepAlone(_now);
        var running = node.Started.Single(partition => partition % 2 == 1);

        node.Schedule.Receive(new SyncEnded(1, new ReplicaAddress(3, running), node.Peer.Node), _now);

        Assert.Equal(2, node.Started.Count(partition => partition % 2 == 1));
    }

    [Fact]
    public void The_summary_of_a_peer_does_not_replace_the_own_comparison_after_an_outage()
    {
        _a.Peer = _a.Peer with { IsUntried = true };
        _b.Peer = _b.Peer with { IsUntried = true };

        _a.Schedule.StartPeriod(_now);
        Deliver();

        // The summary may have waited in a buffer for the whole outage.
        Assert.Single(_b.Sent.OfType<SummaryReply>());
        Assert.Empty(_b.Orders.OfType<RepairOrder.ConfirmEqual>());
    }

    private void Pass(int periods)
    {
        for (var period = 0; period < periods; period++)
        {
            _now += TimeSpan.FromSeconds(1);
            _a.Schedule.StartPeriod(_now);
            Deliver();
            _b.Schedule.StartPeriod(_now);
            Deliver();
        }
    }

    private void Deliver()
    {
        var hasMore = true;
        while (hasMore) hasMore = _a.TryStep(_isCut ? null : _b, _now) || _b.TryStep(_isCut ? null : _a, _now);
    }

    private sealed class TestNode : ISyncEffects
    {
        private readonly NodeName _self;
        private readonly Queue<int> _surveys = new();
        private int _delivered;

        public TestNode(NodeName self, NodeName peer, RepairOptions? options = null)
        {
            _self = self;
            Peer = new PeerSurvey(peer) { IsReachable = true, IsPrimary = true, IsLocal = true, SeemsEqual = true };
            Schedule = new SyncSchedule(options ?? new(), 2, ShardRules.Default, this, () => DateTimeOffset.UnixEpoch, random: 0);
        }

        public SyncSchedule Schedule { get; }

        /// <summary>What every replica reports about the other node.</summary>
        public PeerSurvey Peer { get; set; }

        /// <summary>The number of changes in each partition.</summary>
        public int[] Changes { get; } = [.. Enumerable.Repeat(1, Partitions)];

        public int? SilentShard { get; set; }

        public List<RepairOrder> Orders { get; } = [];

        public List<SummaryMessage> Sent { get; } = [];

        public IEnumerable<int> Started => Orders.OfType<RepairOrder.StartSync>().Select(order => order.Replica.Partition).Order();

        public void Order(int shard, RepairOrder order)
        {
            Orders.Add(order);
            if (order is RepairOrder.Survey && shard != SilentShard) _surveys.Enqueue(shard);
        }

        public void Send(NodeName to, SummaryMessage message) => Sent.Add(message);

        public void StepAlone(TimeSpan now)
        {
            var hasMore = true;
            while (hasMore) hasMore = TryStep(other: null, now);
        }

        public bool TryStep(TestNode? other, TimeSpan now)
        {
            if (_surveys.TryDequeue(out var shard))
            {
                var partitions = Enumerable.Range(0, Partitions).Where(partition => partition % 2 == shard);
                Schedule.Receive(new SyncSurvey(shard, [.. partitions.Select(SurveyOf)]), now);
                return true;
            }

            if (_delivered == Sent.Count) return false;
            other?.Schedule.Receive(_self, Sent[_delivered], now);
            _delivered++;
            return true;
        }

        private ReplicaSurvey SurveyOf(int partition)
        {
            var clock = DotSet.Of(new ReplicaId(NodeName.Of("w"), 2), 1, Changes[partition]);
            var peer = Peer with { IsRunning = Started.Contains(partition) };
            return new ReplicaSurvey(new ReplicaAddress(3, partition), RingVersion: 1, clock, [peer]) { HasSynced = true };
        }
    }
}
