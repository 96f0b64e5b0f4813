using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Requests of devices that wait at the proposer, and that other nodes forward there.</summary>
public sealed class DeviceWaitTests
{
    private static readonly DeviceName Till = new("ann", "till");

    private static readonly Operation PutTea = new AtomicBatch(DataType.Document, [OnTea(DocumentSteps.Put("{}"))]);

    private readonly Story _story = new(change: plan => plan with { HasAtomicBucket = true });
    private readonly ulong _mark;

    public DeviceWaitTests() => _mark = Await(Send(_story.B, new SyncDevice(Till, [], []))).Sync.Mark;

    private SyncDevice Wait => new(Till, [], [new RangeQuestion(NameRange.Root, Sum: 0)])
    {
        Mark = _mark, Epoch = 0, WaitTime = TimeSpan.FromSeconds(5),
    };

    [Fact]
    public void A_change_of_the_bucket_ends_all_waits_with_its_document()
    {
        Request[] waiting = [Send(_story.A, Wait), Send(_story.B, Wait), Send(_story.C, Wait)];
        Await(Send(_story.B, PutTea, bucket: "south"));
        Await(Send(_story.B, new SyncDevice(Till with { User = "bob" }, [], [])));
        _story.Wait(4.5);
        Assert.All(waiting, request => Assert.Null(request.Reply));

        Await(Send(_story.B, PutTea));
        _story.Wait(.05);

        Assert.All(waiting, request => Assert.Equal("tea", Assert.Single(request.Sync.Ranges[0].Documents).Name));
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 10)]
    public void A_reassignment_makes_only_two_requests_run_again(bool routesChanges, int wokenCount)
    {
        var story = new Story(change: plan => plan.WithRules(new DeviceSyncRules { RoutesChanges = routesChanges }));
        story.World.Indexes = [new IndexDefinition("shops", 3, "/owner")];
        foreach (var node in story.World.Nodes) node.See(node.View);
        AssignTo(0);
        var waiting = Enumerable.Range(0, 10).Select(WaitOf).ToList();
        story.Wait(.2);

        AssignTo(1);

        Assert.Equal([0, 1], waiting.Index().Where(request => request.Item.Reply is not null).Select(request => request.Index));
        story.A.Do(shard => Assert.Equal(wokenCount, shard.Parts.Decisions.WokenCount));

        void AssignTo(int owner)
        {
            Send(story.B, new AtomicBatch(DataType.Document, [OnTea(DocumentSteps.Put($"{{'owner':{owner}}}"))]));
            story.Wait(1);
        }

        Request WaitOf(int owner)
        {
            var device = Till with { User = $"{owner}" };
            var own = Selection.Of([new Search { Where = $$"""{"/owner":{{owner}}}""" }], new IndexList(["/owner"]));
            var access = new DeviceAccess(own, own, MayHandOver: false);
            var first = Send(story.C, new SyncDevice(device, [], Wait.Ranges) { Access = access });
            story.Wait(.1);
            var root = new RangeQuestion(NameRange.Root, first.Sync.Ranges[0].Documents.SingleOrDefault()?.Tag ?? 0);
            var again = new SyncDevice(device, [], [root]) { Access = access, Mark = first.Sync.Mark, Epoch = 0, WaitTime = Wait.WaitTime };
            return Send(story.C, again);
        }
    }

    [Fact]
    public void A_wait_gets_a_change_that_follows_it_in_the_same_batch()
    {
        Send(_story.A, PutTea, bucket: "south");
        var waiting = Send(_story.A, Wait);

        Await(Send(_story.A, PutTea));
        _story.Wait(.05);

        Assert.Single(waiting.Sync.Ranges[0].Documents);
    }

    [Fact]
    public void A_wait_without_a_change_ends_in_time_and_writes_nothing()
    {
        _story.Wait(10);
        var batches = NextBatches();

        var waiting = Send(_story.C, Wait);
        _story.Wait(5.2);

        Assert.True(waiting.Sync.Ranges[0].IsEqual);
        Assert.Equal(batches, NextBatches());

        long[] NextBatches() => [.. Enumerable.Range(0, 3).Select(place => _story.Member(place).ReplicaOf(0).Pending.Gathering.Number)];
    }

    [Theory]
    [InlineData(DeviceStatus.MarkLost)]
    [InlineData(DeviceStatus.BucketRestored)]
    public void A_waiting_device_learns_at_once_what_an_operator_has_done(DeviceStatus status)
    {
        var waiting = Send(_story.C, Wait);
        _story.Wait(.3);

        Await(Send(_story.B, status == DeviceStatus.MarkLost ? new ForgetDevice(Till) : new NoteRestore()));
        _story.Wait(.05);

        Assert.Equal(status, waiting.Sync.Status);
    }

    [Fact]
    public void A_change_that_is_too_deep_to_be_forwarded_is_refused_and_ends_the_own_wait()
    {
        var waiting = Send(_story.C, Wait);
        var step = OnTea(DocumentSteps.Edit(string.Concat(Enumerable.Repeat("/a", 100)), DocumentSteps.Remove));
        _story.Wait(.3);

        Await(Send(_story.B, new SyncDevice(Till, [new DeviceChange(1, 1, 1, [step])], []) { Mark = _mark, Epoch = 0 }));
        _story.Wait(.05);

        Assert.Equal("too-deep", waiting.Sync.Outcomes!.Runs[0].Refused[0].Refusal.Error);
    }

    [Fact]
    public void The_index_is_dropped_when_no_device_asks_any_more()
    {
        Assert.False(TagIndexes.Of(_story.A.ReplicaOf(0).Durable).IsEmpty);

        _story.A.Do(shard => shard.SeeMemory(new MemoryUse(80_000, 100_000)));
        _story.Wait(130);

        Assert.True(TagIndexes.Of(_story.A.ReplicaOf(0).Durable).IsEmpty);
    }

    [Theory]
    [InlineData(1, DeviceStatus.Ok)]
    [InlineData(3, DeviceStatus.NoMemory)]
    public void A_new_device_needs_a_majority_with_room_and_a_known_one_still_downloads(int fullCount, DeviceStatus status)
    {
        Await(Send(_story.B, PutTea));
        for (var place = 0; place < fullCount; place++) _story.Member(place).Do(shard => shard.SeeMemory(new MemoryUse(92_000, 100_000)));
        _story.Wait(3);

        Assert.Equal(status, Await(Send(_story.C, new SyncDevice(new("bob", "phone"), [], []))).Sync.Status);
        Assert.Single(Await(Send(_story.C, Wait)).Sync.Ranges[0].Documents);
    }

    private static BatchStep OnTea(Operation operation) => new("tea", new(operation), TimeToLive: null, ReturnsValue: false);

    private static Request Send(SimNode node, Operation operation, string bucket = "north")
    {
        var request = new Request();
        var command = new WriteCommand(Key.OfAtomicBucket("shops", bucket), DataType.Document, operation, new WriteQuorum(3, 2, 2, 0, 0))
        {
            Timeout = TimeSpan.FromSeconds(7), TimeToLive = null, Deciding = Deciding.Always,
        };
        node.Do(shard => shard.Write(request, command, new ReplicaAddress(3, 0), trace: null));
        return request;
    }

    private Request Await(Request request)
    {
        _story.World.AdvanceUntil(() => request.Reply is not null);
        Assert.IsType<WriteReply.Written>(request.Reply);
        return request;
    }

    private sealed class Request : IReply<WriteReply>
    {
        public WriteReply? Reply { get; private set; }

        public DeviceReply Sync => (DeviceReply)Assert.IsType<WriteReply.Written>(Reply).Result!;

        public void Send(WriteReply reply) => Reply = reply;
    }
}
