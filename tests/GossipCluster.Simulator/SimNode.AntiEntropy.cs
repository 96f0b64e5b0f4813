using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests;

/// <content>Stands in for the two actors of anti-entropy: runs their rules, carries their messages, and sometimes restarts them.</content>
internal sealed partial class SimNode : ISyncEffects
{
    /// <summary>The names under which the run counts summaries and syncs.</summary>
    public const string SummarySent = "sync: summary", SyncStarted = "sync: started by the schedule";

    private readonly Dictionary<NodeName, HintDelivery> _deliveries = [];

    // Messages between the shard and the actors. Like those of actors, they keep their order.
    private readonly Queue<Action> _local = new();
    private bool _isDeliveringLocal;
    private SyncSchedule _schedule = null!;
    private HintTargets _targets = null!;

    /// <summary>While true, the schedule starts no syncs, as if those of other partitions took all places.</summary>
    public bool HasFullSyncQueue { get; set; }

    private RepairOptions Repair => world.Plan.Shard.Repair;

    /// <summary>Both actors lose their state. Their mailboxes stay.</summary>
    public void RestartAntiEntropy()
    {
        _schedule = new SyncSchedule(Repair, shardCount: 1, _context.Rules, this, () => world.Clock(this), world.Random64());
        _targets = new HintTargets(shardCount: 1);
        _deliveries.Clear();
    }

    public void Report(RepairReport report) => _local.Enqueue(() =>
    {
        if (report is HintReport hints) _targets.Receive(hints).ForEach(UpdateDelivery);
        else _schedule.Receive(report, world.Now);
    });

    void ISyncEffects.Order(int shard, RepairOrder order) => Order(order);

    void ISyncEffects.Send(NodeName to, SummaryMessage message)
    {
        if (message is Summary) world.Count(SummarySent);
        var sent = Encoded<SummaryMessage>(message, SummaryMessage.Form.Write, SummaryMessage.Form.TryRead).Message;
        world.Net.Send(new SimMessage(Name, to, sent, node => node.Post(() => node._schedule.Receive(Name, sent, world.Now))));
    }

    private void StartPeriod()
    {
        if (world.Plan.RestartsActors && world.Chance(0.02)) RestartAntiEntropy();
        Post(() =>
        {
            _schedule.StartPeriod(world.Now);
            foreach (var delivery in _deliveries.Values) delivery.Repeat(world.Now).ForEach(Order);
        });
    }

    private void UpdateDelivery(NodeName target)
    {
        var waiting = _targets.For(target);
        if (waiting.Hints.IsEmpty)
        {
            _deliveries.Remove(target);
            return;
        }

        _deliveries.TryAdd(target, new HintDelivery(Repair.SyncInterval, _context.Rules));
        _deliveries[target].Update(waiting, world.Now).ForEach(Order);
    }

    private void Order(RepairOrder order)
    {
        if (HasFullSyncQueue && order is RepairOrder.StartSync or RepairOrder.ConfirmEqual) return;
        if (order is RepairOrder.StartSync) world.Count(SyncStarted);
        _local.Enqueue(() => Do(shard => shard.Follow(order)));
    }

    private void Post(Action message)
    {
        if (!IsAlive) return;
        _local.Enqueue(message);
        DeliverLocalSoon();
    }

    private void DeliverLocalSoon()
    {
        if (_isDeliveringLocal || _local.Count == 0) return;
        _isDeliveringLocal = true;
        var incarnation = Incarnation;
        if (world.Plan.RestartsActors) world.After(world.Delay(2), DeliverQueued);
        else while (Incarnation == incarnation && _isDeliveringLocal) DeliverQueued();

        // What these messages cause waits for the next call.
        void DeliverQueued()
        {
            for (var left = _local.Count; left > 0 && Incarnation == incarnation; left--) _local.Dequeue()();
            if (Incarnation != incarnation) return;
            _isDeliveringLocal = _local.Count > 0;
            if (_isDeliveringLocal && world.Plan.RestartsActors) world.After(world.Delay(2), DeliverQueued);
        }
    }
}
