using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Shards.Coordination.CoordinationMessage;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The binary form of <see cref="CallMessage"/>.</summary>
public static class CoordinationWire
{
    // Far longer than any sentence that a node sends. Protects against a faulty peer.
    private const int SentenceBytesMax = 4096;

    // A flag in the last number of a quorum.
    private const int InAllRegions = 0x80;

    private static readonly Form<Operation> Operation = new((ref reader) => OperationWire.Read(ref reader)!, OperationWire.Write);
    private static readonly Form<FeedScope> Scope = new((ref reader) => FeedScope.Read(ref reader)!, (writer, scope) => scope.Write(writer));

    private static readonly Form<TimeSpan> Microseconds = Long.Where(number => number <= long.MaxValue / TimeSpan.TicksPerMicrosecond, "microseconds in 60 bits")
        .As(number => new TimeSpan(number * TimeSpan.TicksPerMicrosecond), time => Math.Max(0, time.Ticks / TimeSpan.TicksPerMicrosecond));

    private static readonly Form<DataType> Type =
        Number(0, byte.MaxValue, "a data type").Where(number => ItemPath.IsType((byte)number), "a data type").As(number => (DataType)number, type => (int)type);

    private static readonly Form<RefusalReason> Refusal =
        Number(0, (int)RefusalReason.MemoryFull, "the reason of a refusal").As(number => (RefusalReason)number, reason => (int)reason);

    private static readonly Form<OperationError> Error = Fields(
        Number(0, (int)OperationProblem.Duplicate, "the problem of an operation"), Text(SentenceBytesMax), Type,
        (problem, sentence, type) => new OperationError((OperationProblem)problem, sentence, type), error => ((int)error.Problem, error.Sentence, error.Type));

    private static readonly Form<int> Copies = Number(0, byte.MaxValue, "a number of nodes");

    private static readonly Form<WriteQuorum> Quorum = Fields(
        Copies, Copies, Copies, Copies, Copies,
        (n, w, dw, pw, last) => new WriteQuorum(n, w, dw, pw, last & ~InAllRegions) { InAllRegions = (last & InAllRegions) != 0 },
        quorum => (quorum.N, quorum.W, quorum.Dw, quorum.Pw, quorum.NodeConfirms | (quorum.InAllRegions ? InAllRegions : 0)))
        .Where(quorum => quorum.N <= QuorumProperties.NMax, $"n_val from 1 to {QuorumProperties.NMax}")
        .Where(quorum => quorum.W >= 1 && Math.Max(Math.Max(quorum.W, quorum.Dw), Math.Max(quorum.Pw, quorum.NodeConfirms)) <= quorum.N, "a quorum of at most n_val");

    private static readonly Form<(bool IsShort, bool IsIdDropped)> WrittenFlags = Number(0, 3, "the flags of an acknowledged write").As(
        bits => (IsShort: (bits & 1) != 0, IsIdDropped: (bits & 2) != 0), flags => (flags.IsShort ? 1 : 0) | (flags.IsIdDropped ? 2 : 0));

    private static readonly Form<WriteOutcome> Outcome = Union<WriteOutcome>(
        "the outcome of a write",
        (1, Fields(
            Copies, Copies, Copies, WrittenFlags,
            (copies, primaries, durable, flags) =>
                new WriteOutcome.Written(copies, primaries, durable, flags.IsShort) { IsIdDropped = flags.IsIdDropped },
            o => (o.Copies, o.Primaries, o.Durable, (o.Short, o.IsIdDropped)))),
        (2, Fields(
            Number(0, (int)UnmetQuorum.Region, "a part of a quorum"), Copies, Copies,
            (kind, got, wanted) => new WriteOutcome.Unsatisfied((UnmetQuorum)kind, got, wanted), o => ((int)o.Kind, o.Got, o.Wanted))),
        (3, Copies.As(copies => new WriteOutcome.TimedOut(copies), o => o.Copies)),
        (4, Fields(
            Number(0, (int)NoCoordinatorReason.Refused, "the reason why no node coordinated the write"), OptionalValue(Refusal),
            (reason, refusal) => new WriteOutcome.NoCoordinator((NoCoordinatorReason)reason, refusal), o => ((int)o.Reason, o.LastRefusal))));

    private static readonly Form<IReadOnlyList<Record>> Records = ListOf(Record.Form);
    private static readonly Form<Record?> State = OptionalValue(Record.Form);
    private static readonly Form<DotSet?> Clock = Optional(DotSet.Form);
    private static readonly Form<TimeSpan> Interval = Milliseconds(0, int.MaxValue);
    private static readonly Form<int> PartNumber = Number(0, int.MaxValue, "the number of a part");

    private static readonly Form<StateRead> StateAnswer = Fields(
        Varint, Fixed128, Flag, Flag, Record.Form, DotSet.Form, Records,
        (call, digest, hasDatum, behind, state, clock, ids) => new StateRead(call, digest, hasDatum, behind, state, clock, ids),
        m => (m.Call, m.Digest, m.HasDatum, m.Behind, m.State, m.Clock, m.IdCompactions));

    private static readonly Form<TypedReplies> Replies = Fields(
        Varint, Outcome, DotSet.Form, EncodedResult.Form,
        (call, outcome, clock, result) => new TypedReplies(call, outcome, clock, result), m => (m.Call, m.Outcome, m.Clock, m.Result));

    private static readonly Form<(WriteId? Id, TimeToLive? TimeToLive)> IdAndTime =
        Fields(OptionalValue(WriteId.Form), OptionalValue(TimeToLive.Form), (id, timeToLive) => (id, timeToLive), more => more);

    private static readonly Form<(bool ReturnsState, bool Decides)> ForwardFlags = Number(0, 3, "the flags of a forwarded write").As(
        bits => (ReturnsState: (bits & 1) != 0, Decides: (bits & 2) != 0), flags => (flags.ReturnsState ? 1 : 0) | (flags.Decides ? 2 : 0));

    /// <summary>The messages of the kernel. The first field of each is the caller's number for the call. Modules use 41 to 45.</summary>
    internal static readonly (byte Number, ICase<CallMessage> Form)[] Messages =
    [
        (1, Fields(
            Varint, Key.Form, Type, Operation, Quorum, Milliseconds(1, int.MaxValue), Microseconds, Clock, ForwardFlags, IdAndTime,
            (call, key, type, operation, quorum, timeout, beginBy, observed, flags, more) =>
                new Forward(call, key, type, operation, quorum, timeout, beginBy, observed, flags.ReturnsState, more.Id, more.TimeToLive)
                {
                    Decides = flags.Decides,
                },
            m => (m.Call, m.Key, m.Type, m.Operation, m.Quorum, m.Timeout, m.BeginBy, m.Observed,
                (m.ReturnsState, m.Decides), (m.Id, m.TimeToLive)))),
        (2, Fields(
            Varint, Outcome, DotSet.Form, State, (call, outcome, clock, state) => new Relayed(call, outcome, clock, state), m => (m.Call, m.Outcome, m.Clock, m.State))),
        (3, Fields(Varint, Error, (call, error) => new RelayedRefusal(call, error), m => (m.Call, m.Error))),
        (4, Fields(Varint, Refusal, (call, reason) => new NotTaken(call, reason), m => (m.Call, m.Reason))),
        (5, Fields(Varint, Key.Form, Long, (call, key, ring) => new ReadState(call, key, ring), m => (m.Call, m.Key, m.RingVersion))),
        (6, Fields(Varint, Key.Form, Long, (call, key, ring) => new ReadDigest(call, key, ring), m => (m.Call, m.Key, m.RingVersion))),
        (7, StateAnswer),
        (8, Fields(
            Varint, Fixed128, Flag, Flag, DotSet.Form, Records,
            (call, digest, hasDatum, behind, clock, idCompactions) => new DigestRead(call, digest, hasDatum, behind, clock, idCompactions),
            m => (m.Call, m.Digest, m.HasDatum, m.Behind, m.Clock, m.IdCompactions))),
        (9, Fields(
            Varint, Text(Key.TypeBytesMax), Optional(Text(Key.BucketBytesMax)), (call, type, bucket) => new ListNames(call, type, bucket), m => (m.Call, m.Type, m.Bucket))),
        (10, Fields(Varint, ListOf(Text(Key.NameBytesMax)), Flag, (call, names, isLast) => new NamesListed(call, names, isLast), m => (m.Call, m.Names, m.IsLast))),
        (11, Fields(
            Varint, Key.Form, NodeName.Form, DotSet.Form, (call, key, lacking, known) => new RepairRequest(call, key, lacking, known), m => (m.Call, m.Key, m.Lacking, m.Known))),
        (12, Varint.As(call => new ClockRequest(call), m => m.Call)),
        (13, Fields(Varint, DotSet.Form, Records, (call, clock, idCompactions) => new ClockReply(call, clock, idCompactions), m => (m.Call, m.Clock, m.IdCompactions))),
        (14, Fields(
            Varint, Number(0, (int)FeedRequestKind.Names, "the kind of a feed request"), Scope, Clock, Clock, Interval,
            (call, kind, scope, known, seen, interval) => new FeedRequest(call, (FeedRequestKind)kind, scope, known, seen, interval),
            m => (m.Call, (int)m.Kind, m.Scope, m.Known, m.Seen, m.Interval))),
        (15, Fields(Varint, PartNumber, Interval, (call, number, interval) => new FeedAck(call, number, interval), m => (m.Call, m.Number, m.Interval))),
        (16, Varint.As(call => new FeedStop(call), m => m.Call)),
        (17, Fields(
            Varint, PartNumber, Flag, Flag, State, DotSet.Form, Flag,
            (call, number, isReset, isLast, states, clock, isComplete) => new FeedPart(call, number, isReset, isLast, states, clock, isComplete),
            m => (m.Call, m.Number, m.IsReset, m.IsLast, m.States, m.Clock, m.IsComplete))),
        (18, Fields(Varint, Key.Form, Flag, (call, key, recalls) => new RightsRequest(call, key, recalls), m => (m.Call, m.Key, m.Recalls))),
        (19, Fields(Varint, OptionalValue(Long), DotSet.Form, (call, ring, clock) => new RightsReply(call, ring, clock), m => (m.Call, m.Ring, m.Clock))),
        (21, Fields(Varint, Long, (call, ring) => new BarrierRequest(call, ring), m => (m.Call, m.RingVersion))),
        (22, Fields(
            Varint, Flag, DotSet.Form, (call, behind, clock) => new BarrierReply(call, behind, clock), m => (m.Call, m.Behind, m.Clock))),
        (23, VoteRequest.Form),
        (24, Vote.Form),
        (25, BallotsRequest.Form),
        (26, BallotsReply.Form),
        (27, Fields(
            Varint, Key.Form, Long, DotSet.Form,
            (call, key, ring, including) => new ReadValue(call, key, ring, including), m => (m.Call, m.Key, m.RingVersion, m.Including))),
        (28, StateAnswer.As(answer => new CondensedRead(answer), m => m.Answer)),
        (29, VotersRequest.Form),
        (30, VotersReply.Form),
        (31, InventoryRequest.Form),
        (32, InventoryReply.Form),
        (33, BarriersRequest.Form),
        (34, BarriersReply.Form),
        (35, MemoryIsFull.Form),
        (36, RemovedRequest.Form),
        (37, RemovedReply.Form),
        (38, Fields(Varint, Interval, (call, left) => new Extended(call, left), m => (m.Call, m.Left))),
        (39, Replies),
        (40, Fields(Varint, Long, (call, bytes) => new RoomRefusal(call, bytes), m => (m.Call, m.Bytes))),
        (50, HoldRequest.Form),
        (51, HoldReply.Form),
        (52, HoldEnd.Form),
    ];

    private static Form<CallMessage> Message => Catalog.MessageForm;

    /// <summary>Appends the binary form of a message.</summary>
    public static void Write(WireWriter writer, CallMessage message) => Message.Write(writer, message);

    /// <summary>The form for these messages.</summary>
    internal static Form<CallMessage> FormOf((byte Number, ICase<CallMessage> Form)[] messages) =>
        Versioned("a coordinator's message", 1, Union("a coordinator's message", messages));

    /// <summary>Takes the first bytes of a message. Returns its call if it is an answer with a value, and otherwise null.</summary>
    public static ulong? CallOfValueIn(ReadOnlySpan<byte> start)
    {
        // StateRead, CondensedRead and TypedReplies.
        if (start is not [1, 7 or 28 or 39, .. var fields]) return null;

        var reader = new WireReader(fields);
        var call = reader.ReadVarint();
        return reader.Failed ? null : call;
    }

    /// <summary>Reads exactly one message. The bytes need not be trusted: the method never throws.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out CallMessage? message, out WireError error) =>
        Message.TryRead(bytes, out message, out error);
}
