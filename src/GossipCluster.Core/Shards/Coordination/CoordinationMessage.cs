using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>
/// The messages between a coordinator and the nodes that it calls, except those between replicas. Any message may be lost, duplicated or
/// delayed.
/// </summary>
/// <param name="Call">The caller's number for the call. The answer has the same number.</param>
public abstract record CoordinationMessage(ulong Call) : CallMessage(Call)
{
    /// <summary>
    /// Coordinate this write in place of the sender. Answered by <see cref="Relayed"/>, <see cref="RelayedRefusal"/> or <see
    /// cref="NotTaken"/>.
    /// </summary>
    /// <param name="Call">The caller's number.</param>
    /// <param name="Key">The key.</param>
    /// <param name="Type">The bucket type's data type.</param>
    /// <param name="Operation">The operation.</param>
    /// <param name="Quorum">The required copies.</param>
    /// <param name="Timeout">The rest of the client's timeout, in whole milliseconds on the wire.</param>
    /// <param name="BeginBy">
    /// The latest time to start, on the caller's clock and in whole microseconds on the wire. After it, the write is refused as <see
    /// cref="RefusalReason.Late"/>, because the caller may have asked another node.
    /// </param>
    /// <param name="Observed">The clock of the client's context token; null if there is none.</param>
    /// <param name="ReturnsState">Whether the answer includes the key's state after the write.</param>
    /// <param name="Id">The id with which the write may be repeated; null if it has none.</param>
    /// <param name="TimeToLive">How long the key exists; null if neither the write nor its bucket type says.</param>
    public sealed record Forward(
        ulong Call, Key Key, DataType Type, Operation Operation, WriteQuorum Quorum, TimeSpan Timeout, TimeSpan BeginBy, DotSet? Observed, bool ReturnsState, WriteId? Id, TimeToLive? TimeToLive)
        : CoordinationMessage(Call)
    {
        /// <summary>True if a majority must agree.</summary>
        public bool Decides { get; init; }
    }

    /// <summary>The result of a forwarded write.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Outcome">The outcome.</param>
    /// <param name="Clock">The coordinator's durable clock after the write, for the context token.</param>
    /// <param name="State">The key's state, if it was requested.</param>
    public sealed record Relayed(ulong Call, WriteOutcome Outcome, DotSet Clock, Record? State) : CoordinationMessage(Call)
    {
        /// <summary>An unmet strict quorum with an empty clock means that nothing was applied.</summary>
        internal WriteOutcome ReportedOutcome =>
            Outcome is WriteOutcome.Unsatisfied { Kind: UnmetQuorum.Pw or UnmetQuorum.NodeConfirms or UnmetQuorum.Region } unmet
                ? unmet with { IsUnapplied = Clock.IsEmpty }
                : Outcome;

        /// <summary>A report without a state. See <see cref="ReportedOutcome"/>.</summary>
        internal static Relayed Of(ulong call, WriteOutcome outcome, DotSet clock) => outcome switch
        {
            WriteOutcome.Unsatisfied { IsUnapplied: true } unmet => new(call, unmet with { IsUnapplied = false }, DotSet.Empty, null),

            // The replica has handed off the write in the meantime.
            WriteOutcome.Unsatisfied { Kind: not UnmetQuorum.Disk } when clock.IsEmpty =>
                new(call, new WriteOutcome.TimedOut(0), clock, null),
            _ => new(call, outcome, clock, null),
        };
    }

    /// <summary>The result of a forwarded operation that has run.</summary>
    public sealed record TypedReplies(ulong Call, WriteOutcome Outcome, DotSet Clock, OperationResult Result) : CoordinationMessage(Call);

    /// <summary>A forwarded transaction has changed nothing, because one of its replies needs so many bytes.</summary>
    public sealed record RoomRefusal(ulong Call, long Bytes) : CoordinationMessage(Call);

    /// <summary>Requests a primary's clock before commands run. Answered by <see cref="BarrierReply"/>.</summary>
    public sealed record BarrierRequest(ulong Call, long RingVersion) : CoordinationMessage(Call);

    /// <summary>A replica's durable clock. For the parameters see <see cref="StateRead"/>.</summary>
    public sealed record BarrierReply(ulong Call, bool Behind, DotSet Clock) : CoordinationMessage(Call);

    /// <summary>The operation was refused and changed nothing.</summary>
    public sealed record RelayedRefusal(ulong Call, OperationError Error) : CoordinationMessage(Call);

    /// <summary>
    /// To a coordinator: the request was refused and will not be carried out. Also answers a replica's message that was not accepted.
    /// </summary>
    public sealed record NotTaken(ulong Call, RefusalReason Reason) : CoordinationMessage(Call);

    /// <summary>To the node that forwarded a request: its replica is busy with long work, so wait longer. No answer.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Left">The time that the request now has left.</param>
    public sealed record Extended(ulong Call, TimeSpan Left) : CoordinationMessage(Call);

    /// <summary>From a primary that wants rights to a limit, after it has sent its account. Answered by <see cref="RightsReply"/>.</summary>
    /// <param name="Call">The caller's number.</param>
    /// <param name="Key">The limit.</param>
    /// <param name="Recalls">True if the receiver shall give up its own rights.</param>
    public sealed record RightsRequest(ulong Call, Key Key, bool Recalls) : CoordinationMessage(Call);

    /// <summary>Everything that had reached the primary before the request is durable.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Ring">The version of the ring in which it confirms rights, mixed with the id of its voters; null if it may not.</param>
    /// <param name="Clock">Its durable clock.</param>
    public sealed record RightsReply(ulong Call, long? Ring, DotSet Clock) : CoordinationMessage(Call);

    /// <summary>Requests a replica's state of a key. Answered by <see cref="StateRead"/> or <see cref="NotTaken"/>.</summary>
    /// <param name="Call">The caller's number.</param>
    /// <param name="Key">The key.</param>
    /// <param name="RingVersion">The reader's ring. A replica that sees another ring does not count towards the quorum and answers that it
    /// is behind.</param>
    public sealed record ReadState(ulong Call, Key Key, long RingVersion) : CoordinationMessage(Call);

    /// <summary>
    /// Requests only the digest. Answered by <see cref="DigestRead"/> or <see cref="NotTaken"/>. For the parameters see <see
    /// cref="ReadState"/>.
    /// </summary>
    public sealed record ReadDigest(ulong Call, Key Key, long RingVersion) : CoordinationMessage(Call);

    /// <summary>A replica's state of a key.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Digest">See <see cref="KeySnapshot.Digest"/>.</param>
    /// <param name="HasDatum">Whether the key exists there.</param>
    /// <param name="Behind">The replica may lack something, or it sees another ring than the reader.</param>
    /// <param name="State">From <see cref="Replica.StateOf"/>, with the replica's clock.</param>
    /// <param name="Clock">The replica's clock, for read repair.</param>
    /// <param name="IdCompactions">From <see cref="Compactions.All"/>.</param>
    public sealed record StateRead(
        ulong Call, UInt128 Digest, bool HasDatum, bool Behind, Record State, DotSet Clock, IReadOnlyList<Record> IdCompactions) : CoordinationMessage(Call);

    /// <summary>Like <see cref="ReadState"/>, but a counter with very many ids is answered by <see cref="CondensedRead"/>.</summary>
    /// <param name="Call">The number of the read.</param>
    /// <param name="Key">The key.</param>
    /// <param name="RingVersion">See <see cref="ReadState"/>.</param>
    /// <param name="Including">Before it sends a condensed state, the replica waits a moment for these dots.</param>
    public sealed record ReadValue(ulong Call, Key Key, long RingVersion, DotSet Including) : CoordinationMessage(Call);

    /// <summary>A state with the sum of a counter's increments in place of their items. It has the value, but cannot be joined.</summary>
    public sealed record CondensedRead(StateRead Answer) : CoordinationMessage(Answer.Call);

    /// <summary>A replica's digest of a key. For the parameters see <see cref="StateRead"/>.</summary>
    public sealed record DigestRead(ulong Call, UInt128 Digest, bool HasDatum, bool Behind, DotSet Clock, IReadOnlyList<Record> IdCompactions) : CoordinationMessage(Call);

    /// <summary>
    /// Read repair: a read found that another node lacks part of a key that the receiver has. The receiver sends it. No answer.
    /// </summary>
    /// <param name="Call">The number of the read.</param>
    /// <param name="Key">The key.</param>
    /// <param name="Lacking">The node that lacks part of the key.</param>
    /// <param name="Known">The clock of that node.</param>
    public sealed record RepairRequest(ulong Call, Key Key, NodeName Lacking, DotSet Known) : CoordinationMessage(Call);

    /// <summary>Requests the durable clock of the replica with this address. Answered by <see cref="ClockReply"/>.</summary>
    public sealed record ClockRequest(ulong Call) : CoordinationMessage(Call);

    /// <summary>A replica's durable clock.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Clock">The clock.</param>
    /// <param name="IdCompactions">From <see cref="Compactions.All"/>: explains the names that the clock uses.</param>
    public sealed record ClockReply(ulong Call, DotSet Clock, IReadOnlyList<Record> IdCompactions) : CoordinationMessage(Call);

    /// <summary>
    /// Requests the names of the keys or buckets in the replica with this address. Answered by one or more <see cref="NamesListed"/>.
    /// </summary>
    /// <param name="Call">The caller's number.</param>
    /// <param name="Type">The bucket type.</param>
    /// <param name="Bucket">The bucket whose keys are listed; null for the buckets of the type.</param>
    public sealed record ListNames(ulong Call, string Type, string? Bucket) : CoordinationMessage(Call);

    /// <summary>Some of the names, in any order.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Names">Keys or buckets.</param>
    /// <param name="IsLast">True if no more names follow.</param>
    public sealed record NamesListed(ulong Call, IReadOnlyList<string> Names, bool IsLast) : CoordinationMessage(Call);

    /// <summary>
    /// Requests changes, or asks the node to record them for later readers. Answered by <see cref="FeedPart"/>s or <see cref="NotTaken"/>.
    /// </summary>
    /// <param name="Call">The number of the stream. A stream that starts again gets a new number.</param>
    /// <param name="Kind">What is requested.</param>
    /// <param name="Scope">The keys.</param>
    /// <param name="Known">What the reader already has; null for nothing.</param>
    /// <param name="Seen">What the reader has received beyond that, possibly incomplete. The source waits for a while until it has all of
    /// it before it sends anything. Null for nothing.</param>
    /// <param name="Interval">The shortest time between two rounds of changes, in whole milliseconds on the wire.</param>
    public sealed record FeedRequest(ulong Call, FeedRequestKind Kind, FeedScope Scope, DotSet? Known, DotSet? Seen, TimeSpan Interval) : CoordinationMessage(Call);

    /// <summary>
    /// Parts up to this one were processed, and more can be sent. Answered by <see cref="NotTaken"/> if there is no such stream.
    /// </summary>
    public sealed record FeedAck(ulong Call, int Number, TimeSpan Interval) : CoordinationMessage(Call);

    /// <summary>Ends the stream. No answer.</summary>
    public sealed record FeedStop(ulong Call) : CoordinationMessage(Call);

    /// <summary>The current states of some keys.</summary>
    /// <param name="Call">From the request.</param>
    /// <param name="Number">The number of the part in the stream, from 1. A gap means that a part was lost.</param>
    /// <param name="IsReset">The source cannot tell what has changed, so all keys follow.</param>
    /// <param name="IsLast">True for the last part of a catch-up.</param>
    /// <param name="States">Key states for readers; null if there are none.</param>
    /// <param name="Clock">What the states have seen. If the part is complete: everything that the reader now has.</param>
    /// <param name="IsComplete">True if this part ends a round, so that every change in the clock has been sent.</param>
    public sealed record FeedPart(ulong Call, int Number, bool IsReset, bool IsLast, Record? States, DotSet Clock, bool IsComplete) : CoordinationMessage(Call);
}

/// <summary>What a reader requests from the source of a feed.</summary>
public enum FeedRequestKind
{
    /// <summary>Record which keys change, for a reader that may come later.</summary>
    Keep = 0,

    /// <summary>Send future changes, and those since what the reader knows.</summary>
    Live = 1,

    /// <summary>Send what has changed since what the reader knows, or everything, and then end.</summary>
    CatchUp = 2,

    /// <summary>Send the names and dots of future changes, without values. Such a stream cannot be resumed.</summary>
    Names = 3,
}
