using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Simulation.Tests;

/// <content>Starts and stops of a node. Every start takes a new replica id: rule 6 (replica ids).</content>
internal sealed partial class SimNode
{
    private static readonly TimeSpan DrainPatience = TimeSpan.FromMilliseconds(500);

    public void Start() => Start(knowsRing: true);

    /// <param name="knowsRing">False if the shard starts before the node has read its metadata.</param>
    public void Start(bool knowsRing)
    {
        if (IsAlive) return;
        Incarnation++;
        Forget();
        var deciding = world.Plan.Deciding.GetValueOrDefault();
        var decidingRules = new Decisions.SimDecidingRules(deciding);
        var features = world.Plan.Replica.Features.With(world.Plan.Buckets ?? decidingRules.Buckets);
        foreach (var rules in SimFeature.Current.RulesFor(world)) features = features.With(rules);
        var coldRules = world.Plan.DiskType is null ? new Cold.SimColdRules(world.Plan.ColdMutant, world.ColdRandom) : ColdRules.Default;
        var ofReplicas = world.Plan.Replica with { Features = features, ColdRules = coldRules };
        var rowFile = world.Plan.Cools ? Disk.Rows : null;
        var options = world.Plan.Shard with
        {
            Replica = world.Plan.Shard.Replica with { Features = features, ColdRules = coldRules, RowFile = rowFile },
        };
        StartCold();
        _context = new ShardContext(Name, 0, 1, options, this, () =>
            world.Clock(this), world.Random64) { Now = world.Now, Rules = new SimRules(world, this) };
        Journal.MayStopVoting |= deciding != Decisions.DecidingMutant.None;
        Shard = new Shard(_context, Journal, decidingRules, new Decisions.SimVoterRules(deciding, Name, Disk));
        RestartAntiEntropy();
        IsAlive = true;
        world.Trace($"{Name} starts, was {Disk.Id}");
        var replicas = Enumerable.Range(0, world.Plan.Partitions)
            .Select(partition => KeyValuePair.Create(AddressOf(partition), Disk.Recover(partition, ofReplicas)));
        var hasReplicas = KnowsTypes || Disk.Log[0].Count > 0;
        Shard.Adopt(RecoverFounders().Concat(hasReplicas ? replicas : []), 0, Disk.Facts);
        if (!world.IsScheduled) Do(shard => shard.PauseHandoff(true));
        foreach (var other in world.Nodes.Where(other => other != this)) Do(shard => shard.SeeReachability(other.Name, true));
        if (knowsRing) See(View);
        var isKept = Mutant is Mutant.KeptId or Mutant.SpeakFirst && Disk.Id is not null;
        var generation = Mutant == Mutant.GenIncrement ? (Disk.Id?.Generation ?? 0) + 1 : world.Random64();
        Do(shard => shard.Parts.Replicas.Assume(isKept ? Disk.Id!.Value : new ReplicaId(Name, generation)));
        if (world.IsScheduled) FollowSchedule();
        if (world.Watcher is not null) TickFeeds();
    }

    public void Crash(string how)
    {
        if (!IsAlive) return;
        world.Trace($"{Name} {how}");
        IsAlive = false;
        Incarnation++;
        Forget();
        world.Interrupt(this);
    }

    /// <summary>
    /// Stops the node if everything is durable. In runs that use the shard's own schedule, first drains the node: it sends others what only
    /// it has.
    /// </summary>
    public void StopCleanly()
    {
        if (!IsAlive) return;
        if (world.Plan.IsAutomatic)
        {
            world.Trace($"{Name} drains");
            _suspected = [.. _unreachable];
            var endsAt = world.Now + DrainPatience;
            var clocks = Protocols.Select(protocol => protocol.Replica.Clock).ToList();
            Do(shard => shard.Parts.Draining.Begin(DrainPatience));
            world.AdvanceUntil(() => !IsAlive || !Shard.Parts.Draining.IsBusy);
            if (IsAlive && world.Now < endsAt) world.CheckDrained(this, clocks, _suspected);
        }

        if (IsAlive && !Shard.HasPending && !Shard.HasOpenTurn) Crash("stops cleanly");
    }

    /// <summary>Clears everything that an incarnation kept in memory.</summary>
    private void Forget()
    {
        _fullChecks = 0;
        foreach (var read in _reads.Values) world.Forget(read);
        _writes.Clear();
        _reads.Clear();
        _unreachable.Clear();
        _looks.Clear();
        _local.Clear();
        _isDeliveringLocal = false;
        (_isDying, _endsTurnLater, _isTicking, _isSlicing) = (false, false, false, false);
    }
}
