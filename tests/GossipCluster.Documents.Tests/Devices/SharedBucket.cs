using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Tests.Devices;

/// <summary>A bucket on one replica. Each request is drafted in small slices, and is a proposal of its own.</summary>
internal sealed class SharedBucket
{
    public static readonly Key Key = Key.OfAtomicBucket("shops", "north");
    public static readonly DeviceName Till = new("ann", "till");

    private readonly object[] _features = [DeviceSyncRules.Standard];
    private readonly Drafts _drafts;

    public SharedBucket()
    {
        Replica = new Replica(TestReplicas.Id(0), new() { Features = new(_features) }, () => Now.ToUnixTimeMilliseconds());
        _drafts = Replica.NewDrafts(TestReplicas.Id(1));
        Mark = Register(Till).Mark;
    }

    public Replica Replica { get; }

    /// <summary>The id of the first mark of <see cref="Till"/>.</summary>
    public ulong Mark { get; }

    public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch.AddYears(50);

    public bool LosesProposals { get; set; }

    public DraftRoom Room { get; set; } = new(ForKey: true, ForIndex: true);

    public DeviceSizes Sizes { get; set; } = new();

    /// <summary>The bucket that requests go to.</summary>
    public Key Target { get; set; } = Key;

    /// <summary>The keys in the last proposal.</summary>
    public List<Key> Changed { get; private set; } = [];

    public IReadOnlyList<Key>? Awaited { get; private set; }

    public Func<bool>? HasNews { get; private set; }

    /// <summary>The records that a backup would have now.</summary>
    public List<DeviceRecord> Records =>
    [
        .. from entry in Replica.Durable.Keys
           where DeviceRecords.Includes(entry.Key)
           select new DeviceRecord(entry.Key.NameBytes.ToArray(), ((DataValue.Register)Replica.Read(entry.Key)!).Value),
    ];

    public static Key KeyOf(string name) => Key.AtomicSibling(Encoding.UTF8.GetBytes(name));

    public static BatchStep Step(string name, Operation operation) => new(name, new(operation), TimeToLive: null, ReturnsValue: false);

    public static BatchStep AddOne(string name) => Step(name, DocumentSteps.Edit("/n", DocumentSteps.Increment(1)));

    public static DeviceChange Change(long number, params BatchStep[] steps) => new(Run: 1, Start: 1, number, steps);

    public void Put(string name, string json) => Replica.Write(DataType.Document, KeyOf(name), DocumentSteps.Put(json));

    public void Delete(string name) => Replica.Write(DataType.Document, KeyOf(name), Operation.Delete.Instance);

    public string? TextOf(string name) =>
        Replica.Read(KeyOf(name)) is DocumentValue found ? Encoding.UTF8.GetString(found.Json.Span).Replace('"', '\'') : null;

    public ReplicaIndex Declare(string name)
    {
        var index = new ReplicaIndex(new IndexDefinition(Key.Type, 3, name), Replica.Table, IndexRules.Default);
        ReplicaIndexes.Declare(Replica.Durable, [.. ReplicaIndexes.Of(Replica.Durable), index]);
        while (!index.IsBuilt) index.BuildStep(Replica.Durable.Keys);
        return index;
    }

    public DeviceReply Register(DeviceName device) => Sync(new SyncDevice(device, [], []));

    public SyncDevice Request(IEnumerable<DeviceChange> changes, params RangeQuestion[] ranges) =>
        new(Till, [.. changes], ranges) { Mark = Mark, Epoch = 0 };

    public DeviceReply Upload(params IEnumerable<DeviceChange> changes) => Sync(Request(changes));

    public DeviceReply Sync(SyncDevice request) => (DeviceReply)Run(request.Checked(OperationLimits.Default));

    public OperationResult Run(OnDevices operation)
    {
        var result = TryRun(operation);
        Assert.Null(result.Error);
        return result.Result!;
    }

    public StageResult TryRun(OnDevices operation)
    {
        Assert.Null(operation.Complaint);
        _features[0] = new DeviceSyncRules { Sizes = Sizes };
        _drafts.Start();
        var slicer = new Slicer(sliceBytes: 512);
        var bucket = new BucketDraft(_drafts, Target, new WriteContext(Now) { IsAtomic = true }, long.MaxValue, slicer)
        {
            Room = Room,
            RetryWindow = TimeSpan.FromMinutes(5),
            Reaches = _ => true,
            Features = new(new IndexFinder(name => Array.Find(ReplicaIndexes.Of(Replica.Durable), index => index.Shape.Name == name))),
        };
        var work = operation.Draft(bucket);
        while (slicer.IsPaused) slicer.RunSlice();

        var result = work.GetResult();
        var (proposal, deltas) = _drafts.End(new Term(1, TestReplicas.Id(1)), sequence: 1, refusedUpTo: 0);
        if (!LosesProposals) TestReplicas.Feed(Replica, proposal.Records);
        Changed = [.. deltas.Select(delta => delta.Key)];
        Awaited = bucket.Awaited;
        HasNews = bucket.HasNews;
        return result;
    }
}
