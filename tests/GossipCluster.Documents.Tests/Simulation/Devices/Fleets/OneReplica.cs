using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A store of one replica, which loses some proposals.</summary>
internal sealed class OneReplica : IFleetStore
{
    private static readonly ReplicaId Proposer = new(NodeName.Of("a"), 2);

    private readonly Random _random;
    private readonly Replica _replica;
    private readonly Drafts _drafts;
    private readonly ReplicaIndex _index;

    public OneReplica(Simulation world, Random random, DeviceSyncRules rules)
    {
        World = world;
        _random = random;
        _replica = new Replica(new ReplicaId(NodeName.Of("a"), 1), new ReplicaOptions { Features = new([rules]) });
        _drafts = _replica.NewDrafts(Proposer);
        _index = new ReplicaIndex(new IndexDefinition(IFleetStore.Type, 1, Grant.Index), _replica.Table, IndexRules.Default);
        ReplicaIndexes.Declare(_replica.Durable, [_index]);
    }

    public Simulation World { get; }

    public IEnumerable<Replica> Replicas => [_replica];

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
