using CsCheck;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using GossipCluster.Json.Conditions;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Core.Tests.Shards.Coordination;

public sealed class CoordinationWireTests
{
    private static readonly Key Key = Key.Of("counters", "b", "k");
    private static readonly DotSet Clock = DotSet.Of(TestReplicas.Id(0), 1, 7);
    private static readonly Record State = StateOf();
    private static readonly Term Term = new(2, TestReplicas.Id(0));
    private static readonly VoterState Voters = Paxos.VoterStateTests.Example;

    private static readonly RedisReplies Replies = new(
    [
        RedisReply.Ok, RedisReply.Nil, new RedisReply.Failure("ERR no"), new RedisReply.RoomNeeded(800),
        RedisReply.Many([RedisReply.Of(-1), RedisReply.Many([RedisReply.Of("a"), new RedisReply.Real(1.5)], ReplyShape.Pairs)]),
    ]);

    private static readonly CallMessage[] Messages =
    [
        new CoordinationMessage.Forward(1, Key, DataType.Counter, new Operation.Increment(3), new WriteQuorum(3, 2, 2, 0, 1), TimeSpan.FromSeconds(5), TimeSpan.FromDays(400), null, false, null, null),
        new CoordinationMessage.Forward(ulong.MaxValue, Key, DataType.Set, Operation.RemoveFromSet("a"), new WriteQuorum(16, 16, 0, 16, 0), TimeSpan.FromMilliseconds(1), TimeSpan.Zero, Clock, true, new WriteId(1_700_000_000_000, (1UL << 48) - 1), new TimeToLive(TimeToLive.Never, TimeSpan.FromSeconds(1))),
        new CoordinationMessage.Relayed(2, new WriteOutcome.Written(2, 1, 2, true), Clock, State),
        new CoordinationMessage.Relayed(2, new WriteOutcome.Unsatisfied(UnmetQuorum.Pw, 1, 2), Clock, null),
        new CoordinationMessage.Relayed(2, new WriteOutcome.TimedOut(1), DotSet.Empty, null),
        new CoordinationMessage.Relayed(2, new WriteOutcome.NoCoordinator(NoCoordinatorReason.Refused, RefusalReason.Late), DotSet.Empty, null),
        new CoordinationMessage.Relayed(2, new WriteOutcome.NoCoordinator(NoCoordinatorReason.NoPrimaryReachable, null), DotSet.Empty, null),
        new CoordinationMessage.RelayedRefusal(3, new OperationError(OperationProblem.NotPresent, "Not there.", DataType.Set)),
        new CoordinationMessage.RelayedRefusal(3, Operation.ChangeLimit.Reached(2, isSoldOut: true)),
        new CoordinationMessage.Forward(
            1, Key, DataType.Set, Operation.Touch.Instance, new WriteQuorum(3, 2, 2, 0, 1) { InAllRegions = true },
            TimeSpan.FromSeconds(5), TimeSpan.Zero, null,
            false, null, new TimeToLive(Default: null, TimeSpan.FromSeconds(1))),
        new CoordinationMessage.Forward(
            1, Key, DataType.Set, new Operation.Conditional(null), new WriteQuorum(3, 2, 2, 0, 0), TimeSpan.FromSeconds(5), TimeSpan.Zero,
            null, true, null, null) { Decides = true },
        new VoteRequest(3, 17, VoteStep.Commit, new Ballot("redis", Term, new Proposal(Term, 4, [State], Clock, 99)), Clock),
        new Vote(3, new Ballot("redis", Term, Slot: null), Clock),
        new BallotsRequest(3, 17),
        new BarriersRequest(3, 17, [new AskedReplica(3, 65_535, ulong.MaxValue), new AskedReplica(1, 0, 5)]),
        new BarriersReply(3, OwnsAll: true, Behind: false, [new OtherClock(1, Clock)]),
        new InventoryRequest(3, 17),
        new MemoryIsFull(0, IsExhausted: true),
        new RemovedRequest(3, Clock, [new NamedItems(Key, [(new byte[] { 1, 1 }, new Dot(TestReplicas.Id(0), 7))])]),
        new RemovedReply(3, [0, 500]),
        new InventoryReply(3, ShardCount: 2, Ring: 17, RefusedUpTo: 99, Held: [0, 65_535]),
        new InventoryReply(3, ShardCount: 2, Ring: 17, RefusedUpTo: 99, Held: []) { Uptime = TimeSpan.FromHours(1) },
        new VotersRequest(3, Voters, WantedRecord.WithOwed, new VotingRecord([new Ballot("redis", Term, Slot: null)], Clock)),
        new VotersReply(3, Voters, 17, Record: null) { IsRecovered = true, Readiness = new Readiness(IsFilled: true, MayLead: false) },
        new VotersReply(3, Voters, 17, Record: null) { NVals = [3, 5] },
        new BallotsReply(3, [new Ballot("redis", Term, Proposal.Empty(Term, 0))], Clock),
        new CoordinationMessage.BarrierRequest(3, 17),
        new CoordinationMessage.BarrierReply(3, Behind: true, Clock),
        new CoordinationMessage.NotTaken(4, RefusalReason.Late),
        new CoordinationMessage.TypedReplies(2, new WriteOutcome.Written(2, 1, 2, true), Clock, Replies),
        new CoordinationMessage.RoomRefusal(3, 800),
        new IndexRequest(3, 17, new IndexSelection(Key, "/v", new PositionRange([4], [5], true), 21), [new(0, null, Clock), new(7, Clock)]),
        new IndexReply(3, 2, [new(7, IndexState.Behind, Clock, Clock)], [new([2, 0, 97], 500)], [new([0, 98], 0)]),
        new SurveyRequest(new(3, 17, new IndexSelection(Key, "/v", new PositionRange([], [], false), 1), [new(7, Clock)]), [99]),
        new SearchRequest(3, new SearchTask(Key, PlanOfPair(), [4, 2], 20, 1000, true), [new(7, Clock)], [Key]),
        new SearchReply(3, new Findings(SearchOutcome.Found, [new([97], Key, "{}"u8.ToArray())], [97], new Total(2, -125, 1), new(3, 1))),
        new ScanRequest(new(3, new SearchTask(Key, PlanOfGroups(), null, 20, 1000, false), [new(7, Clock)], []), new ScanTerms(500, 9)),
        new ScanReply(3, new Findings(SearchOutcome.Found, []) { Groups = [new([4, 2], new Total(2, -125, 1))] }),
        new CoordinationMessage.Extended(4, TimeSpan.FromSeconds(7)),
        new CoordinationMessage.ReadState(5, Key, 17),
        new HoldRequest(5, [Key]),
        new HoldReply(5, Clock),
        new HoldEnd(5, Clock),
        new CoordinationMessage.ReadDigest(6, Key, long.MaxValue),
        new CoordinationMessage.StateRead(7, UInt128.MaxValue, true, false, State, Clock, [State]),
        new CoordinationMessage.ReadValue(5, Key, 17, Clock),
        new CoordinationMessage.CondensedRead(new CoordinationMessage.StateRead(7, 1, true, false, State, Clock, [])),
        new CoordinationMessage.DigestRead(8, 1, false, true, Clock, [new Record(RecordKind.IdCompaction, new byte[] { 1, 2 })]),
        new CoordinationMessage.RepairRequest(8, Key, TestReplicas.Id(1).Node, Clock),
        new CoordinationMessage.RightsRequest(10, Key, Recalls: true),
        new CoordinationMessage.RightsReply(10, long.MaxValue, Clock),
        new CoordinationMessage.ClockRequest(11),
        new CoordinationMessage.ClockReply(12, Clock, [State]),
        new CoordinationMessage.ListNames(9, "counters", "b"),
        new CoordinationMessage.ListNames(9, "counters", null),
        new CoordinationMessage.NamesListed(10, ["a", "ä"], true),
        new CoordinationMessage.FeedRequest(13, FeedRequestKind.Live, BucketOf("counters", "b"), null, null, TimeSpan.FromMilliseconds(20)),
        new CoordinationMessage.FeedRequest(13, FeedRequestKind.CatchUp, FeedScope.Of(Key), Clock, Clock, TimeSpan.Zero),
        new CoordinationMessage.FeedAck(14, 7, TimeSpan.FromSeconds(1)),
        new CoordinationMessage.FeedStop(15),
        new CoordinationMessage.FeedPart(16, 1, true, false, State, Clock, false),
        new CoordinationMessage.FeedPart(16, 2, false, true, null, DotSet.Empty, true),
    ];

    [Fact]
    public void The_first_bytes_of_an_answer_with_a_value_name_its_call()
    {
        foreach (var message in Messages)
        {
            var writer = new WireWriter();
            CoordinationWire.Write(writer, message);
            var hasValue = message is CoordinationMessage.StateRead or CoordinationMessage.CondensedRead
                or CoordinationMessage.TypedReplies;

            Assert.Equal(hasValue ? message.Call : null, CoordinationWire.CallOfValueIn(writer.Written[..Math.Min(12, writer.Length)]));
        }
    }

    [Fact]
    public void Every_message_survives_a_round_trip()
    {
        foreach (var message in Messages)
        {
            var bytes = Bytes(message);

            Assert.True(CoordinationWire.TryRead(bytes, out var read, out var error), error.ToString());
            Assert.Equal(message.GetType(), read.GetType());
            Assert.Equal(bytes, Bytes(read));
        }
    }

    [Fact]
    public void Every_message_has_a_binary_form() =>
        Assert.Equal(
            typeof(CallMessage).Assembly.GetTypes().Concat(Catalog.Modules.SelectMany(module => module.GetType().Assembly.GetTypes()))
                .Count(type => !type.IsAbstract && type.IsSubclassOf(typeof(CallMessage))),
            Messages.Select(message => message.GetType()).Distinct().Count());

    [Fact(DisplayName = "Truncated, changed or random bytes are either a message or refused with a reason; nothing throws")]
    public void Untrusted_bytes_are_read_or_refused() => Property.ForAll(
        Hostile.Mutations([.. Messages.Select(Bytes)]),
        bytes =>
        {
            if (CoordinationWire.TryRead(bytes, out var message, out var error)) Assert.Equal(bytes, Bytes(message));
            else Assert.False(string.IsNullOrEmpty(error.Expected));
        },
        times: 20_000);

    [Fact]
    public void Only_an_operation_with_its_form_reads_a_result()
    {
        var encoded = new EncodedResult(Bytes(Replies));

        Assert.Equal(encoded.Bytes, Bytes(Assert.IsType<RedisReplies>(encoded.ReadFor(new RunInBucket([], 0, false)))));
        Assert.Null(encoded.ReadFor(new NoteRestore()));
        Assert.Null(encoded.ReadFor(Operation.Delete.Instance));
    }

    [Fact]
    public void Untrusted_results_are_read_or_refused() => Property.ForAll(
        Hostile.Mutations([Bytes(Replies), Bytes(new RosterChange(1)), Bytes(new DevicePage(0, [], HasMore: false))]),
        bytes =>
        {
            Operation[] operations = [new RunInBucket([], 0, false), new NoteRestore(), new ListDevices(null, 1)];
            var results = operations.Select(new EncodedResult(bytes).ReadFor).OfType<OperationResult>();
            Assert.All(results, result => Assert.Equal(bytes, Bytes(result)));
        },
        times: 2_000);

    [Fact]
    public void The_numbers_of_refusal_reasons_do_not_change() => Assert.Equal(
        [RefusalReason.ConnectionRefused, RefusalReason.Busy, RefusalReason.HintsFull, RefusalReason.NotAPrimary,
            RefusalReason.NotSynced, RefusalReason.StorageUnavailable, RefusalReason.Late, RefusalReason.MemoryFull],
        Enumerable.Range(0, 8).Select(number => (RefusalReason)number));

    [Fact]
    public void The_binary_form_does_not_change() => Assert.Equal(
        "01010A" + "0C08636F756E7465727301626B" + "01" + "0106" + "0302020001" + "8827" + "E807" + "00" + "00" + "0000",
        Convert.ToHexString(Bytes(new CoordinationMessage.Forward(
            10, Key, DataType.Counter, new Operation.Increment(3), new WriteQuorum(3, 2, 2, 0, 1), TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(1), null, false, null, null))));

    [Fact]
    public void The_binary_forms_of_queries_do_not_change()
    {
        var request = new IndexRequest(3, 17, new IndexSelection(Key, "/v", new PositionRange([4], [5], true), 21), [new(7, null)]);
        var reply = new IndexReply(3, 2, [new(7, IndexState.Behind)], [new(IndexPosition.Of(IndexValue.OfNumber("12"u8), "a"u8), 9)], []);

        Assert.Equal("01290311" + "0C08636F756E7465727301626B" + "022F76010401050115" + "01070000", Convert.ToHexString(Bytes(request)));
        Assert.Equal("012A0302" + "0107010000" + "010B0403C0808080823132006109" + "00", Convert.ToHexString(Bytes(reply)));
    }

    private static QueryPlan PlanOfGroups() =>
        new QueryPlanner(new Search { Where = """{"count(/l)":1}""", Group = "/a", Budget = 500 }).Scan();

    private static QueryPlan PlanOfPair()
    {
        var search = new Search { Where = """{"/a":{"in":[1,2]},"not":{"/l":{"any":{"":2}}}}""", Order = "/b", Defaults = """{"/b":1}""" };
        return new QueryPlanner(search).PlansFor(new IndexList(["(/a,desc(/b))"]))[0];
    }

    private static FeedScope BucketOf(string type, string bucket) =>
        FeedScope.TryOfBucket(type, bucket, out var scope, out var error) ? scope : throw new InvalidOperationException(error);

    private static Record StateOf()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Counter, Key, new Operation.Increment(7));
        return replica.StateOf(Key);
    }

    private static byte[] Bytes(OperationResult result)
    {
        var writer = new WireWriter();
        result.Write(writer);
        return writer.ToArray();
    }

    private static byte[] Bytes(CallMessage message)
    {
        var writer = new WireWriter();
        CoordinationWire.Write(writer, message);
        return writer.ToArray();
    }
}
