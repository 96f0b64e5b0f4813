using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A fleet on one replica, which loses some proposals. Requests are cheap here, so a run has many restores and copies.</summary>
internal sealed class FleetOnReplica : ISeededRun, IFleetStore
{
    private const int Steps = 40;

    // A snapshot must first be made, and then be resumed after its original has uploaded.
    private const int StepsWithCopies = 56;

    private static readonly ReplicaId Proposer = new(NodeName.Of("a"), 2);

    private readonly Random _random;
    private readonly FleetPlan _plan;
    private readonly Replica _replica;
    private readonly Drafts _drafts;
    private readonly ReplicaIndex _index;

    public FleetOnReplica(int seed, FleetMutant mutant = FleetMutant.None, bool trace = false)
    {
        World = new Simulation(SimPlan.Of(seed), trace);
        _random = new Random(~seed);
        _plan = FleetPlan.Of(_random, mutant);
        _replica = new Replica(new ReplicaId(NodeName.Of("a"), 1), new ReplicaOptions { Features = new([_plan.OfNodes]) });
        _drafts = _replica.NewDrafts(Proposer);
        _index = new ReplicaIndex(new IndexDefinition(IFleetStore.Type, 1, Grant.Index), _replica.Table, IndexRules.Default);
        ReplicaIndexes.Declare(_replica.Durable, [_index]);
    }

    public Simulation World { get; }

    public IEnumerable<Replica> Replicas => [_replica];

    public void Run()
    {
        var fleet = new Fleet(this, _random, _plan);
        for (var step = 0; step < (_plan.HasCopies ? StepsWithCopies : Steps); step++)
        {
            fleet.Step();
            World.Advance(World.Delay(40));
        }

        fleet.CheckEnd();
    }

    public void Send(Key bucket, OnBucket operation, Action<bool, OperationResult?>? answered = null) => World.After(World.Delay(5), () =>
    {
        var isChosen = !_random.OneIn(20);
        var result = Draft(bucket, operation);
        var (proposal, _) = _drafts.End(new Term(1, Proposer), sequence: 1, refusedUpTo: 0);
        if (isChosen) Commit(proposal);
        while (!_index.IsBuilt) _index.BuildStep(_replica.Durable.Keys);
        answered?.Invoke(isChosen, isChosen ? result : null);
    });

    public Replica FindComplete(Key bucket) => _replica;

    public void DropIndex()
    {
        foreach (var derived in _replica.Durable.Derived.All) derived.Clear();
    }

    private OperationResult? Draft(Key bucket, OnBucket operation)
    {
        _drafts.Start();
        var context = new WriteContext(DateTimeOffset.UnixEpoch.AddYears(50) + World.Now) { IsAtomic = true };
        var draft = new BucketDraft(_drafts, bucket, context, long.MaxValue, Slicer.Unlimited)
        {
            Room = new DraftRoom(ForKey: true, ForIndex: true), RetryWindow = TimeSpan.Zero, Reaches = _ => true,
            Features = new(new IndexFinder(_ => _index)),
        };
        return operation.Draft(draft).GetResult().Result;
    }

    private void Commit(Proposal proposal)
    {
        foreach (var record in proposal.Records) Assert.True(_replica.Stage(record, out _));
        if (proposal.Records.Count > 0) _replica.Commit(_replica.Seal());
    }
}
