using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A fleet on the real shards, during all <see cref="DecidingFaults"/>.</summary>
internal sealed class FleetOnShards(Random random) : IDecidingClients, IFleetStore
{
    private readonly FleetPlan _plan = FleetPlan.Of(random, FleetMutant.None);
    private readonly int _replyCount = random.OneIn(20) ? 60 : 16;
    private Fleet? _fleet;
    private int _stepCount;

    public Simulation World { get; private set; } = null!;

    public TimeSpan SkewMax => TimeSpan.FromSeconds(2);

    public bool AreDone => _fleet?.ReplyCount >= _replyCount || _stepCount >= 2 * _replyCount;

    public IEnumerable<Replica> Replicas => Nodes.Select(node => node.ReplicaOf(0));

    private List<SimNode> Nodes => [.. World.Nodes.Where(node => node is { IsAlive: true, KnowsTypes: true })];

    public SimPlan Adapt(SimPlan plan) =>
        plan.WithRules(_plan.OfNodes) with { IsScheduleFast = plan.IsScheduleFast && random.OneIn(4) };

    public void Send(Simulation world, string value)
    {
        World = world;
        _fleet ??= Begin();
        _stepCount++;
        _fleet.Step();

        // Faults leave few replies, so chance alone would seldom lose a cluster that has sales.
        if (_fleet.Cluster.Number == 0 && _fleet.ReplyCount >= _replyCount / 2) _fleet.Cluster.Replace();
    }

    public void CheckHistory(Simulation world) => _fleet!.CheckEnd();

    public void Send(Key bucket, OnBucket operation, Action<bool, OperationResult?>? answered = null)
    {
        if (Nodes is not [_, ..] nodes) return;

        var quorum = new WriteQuorum(World.Plan.N, World.Plan.W, World.Plan.W, 0, 0);
        var command = new WriteCommand(bucket, DataType.Document, operation, quorum)
        {
            Timeout = TimeSpan.FromSeconds(1) + operation.WaitTime, Deciding = Deciding.Always, TimeToLive = null,
        };
        var client = new SimEndpoint.LaterReply(
            World, reply => answered?.Invoke(reply is WriteReply.Written or WriteReply.Refused, (reply as WriteReply.Written)?.Result));
        random.Pick(nodes).Do(shard => shard.Write(client, command, new ReplicaAddress(World.Plan.N, 0), trace: null));
    }

    /// <remarks>A delete has no items, but the next dot adds it to the ledger. Other writes without items only clean up.</remarks>
    public Replica? FindComplete(Key bucket)
    {
        var ofBucket = World.Oracles[0].Writes.Where(write => write.Key.Flat.StartsWith(bucket.BucketPrefix)).ToList();
        var writes = ofBucket.Where(write => write.Items.Length > 0 || ofBucket.Exists(next => Follows(next, write)));
        var dots = writes.Aggregate(DotSet.Empty, (all, write) => all.Union(write.Own));
        return Replicas.FirstOrDefault(replica => replica.HasAll(dots));
    }

    public void DropIndex()
    {
        Declare();
        Declare(Grant.Index);
    }

    private static bool Follows(Write next, Write removal) =>
        next.Items.Length > 0 && next.Writer == removal.Writer && next.First == removal.First + 1;

    /// <summary>The first sales come before the faults. Otherwise many runs would end before the cluster has its voters.</summary>
    private Fleet Begin()
    {
        Declare(Grant.Index);
        var fleet = new Fleet(this, random, _plan);
        for (var attempt = 0; attempt < 10 && fleet.ReplyCount < 5; attempt++)
        {
            foreach (var node in World.Nodes) node.Start();
            var before = fleet.ReplyCount;
            fleet.Step();
            World.AdvanceUntil(() => fleet.ReplyCount > before, TimeSpan.FromMilliseconds(300));
        }

        foreach (var node in World.Nodes) node.Backup ??= node.Disk.Copy();
        return fleet;
    }

    private void Declare(params string[] indexes)
    {
        World.Indexes = [.. indexes.Select(name => new IndexDefinition(IFleetStore.Type, World.Plan.N, name))];
        foreach (var node in World.Nodes) node.See(node.View);
    }
}
