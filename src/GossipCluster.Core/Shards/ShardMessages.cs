using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using static GossipCluster.Core.Shards.Coordination.CoordinationMessage;

namespace GossipCluster.Core.Shards;

/// <summary>Passes each message of a node to the parts that it concerns. A part ignores answers to calls that are not its own.</summary>
internal sealed class ShardMessages(ShardContext shard, ShardParts parts)
{
    /// <summary>Messages that could not be read or were meant for another shard, since the start.</summary>
    public long Malformed { get; set; }

    /// <summary>Handles a message of the same replica on another node.</summary>
    public void Receive(NodeName from, ReplicaAddress replica, PeerMessage message, int bytes)
    {
        if (!Accepts(replica)) return;
        if (message is PeerMessage.Copies copies && ReasonToRefuseCopy(replica, bytes) is { } reason)
        {
            foreach (var op in copies.Ops) shard.Effects.Send(from, replica, new NotTaken(op, reason));
            return;
        }

        var hosted = parts.Replicas[replica];
        if (message is PeerMessage.SyncRequest or PeerMessage.TransferRequest or PeerMessage.Know) parts.Handoff.NoteAnswer(hosted);
        if (message is PeerMessage.StampReply report)
        {
            parts.Invariants.Received(hosted, from, report);
            parts.Census.Received(hosted, from, report);
            parts.Voters.Continue(hosted);
        }

        parts.Pacing.Received(hosted, from, message, bytes);
        hosted.Protocol.Receive(from, message);
    }

    /// <summary>Handles a message of the auditor of the same replica on another node.</summary>
    public void Receive(NodeName from, ReplicaAddress replica, AuditProtocol.Message message, int bytes)
    {
        if (Accepts(replica)) parts.Audits.Received(from, replica, message, bytes);
    }

    /// <summary>Handles a message of a coordinator, or an answer to one of this node.</summary>
    /// <param name="from">The node.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="message">The message.</param>
    /// <param name="clockAhead">The most that the other node's monotonic clock can be ahead of this node's. May be negative.</param>
    /// <param name="trace">Traces a forwarded write; null if it is not traced.</param>
    public void Receive(NodeName from, ReplicaAddress replica, CoordinationMessage message, TimeSpan clockAhead, IWriteTrace? trace)
    {
        if (!Accepts(replica)) return;
        switch (message)
        {
            case BarrierRequest question: parts.Barriers.Answer(from, parts.Replicas[replica], question); break;
            case BarrierReply answer when parts.Running[answer.Call] is RunningDecision decision: decision.Received(from, answer); break;
            case BarrierReply answer: parts.Barriers.Received(from, answer); break;
            case ReadDigest m: parts.ReadAnswers.Answer(from, replica, m); break;
            case ReadState m: parts.ReadAnswers.Answer(from, replica, m); break;
            case ReadValue m: parts.ReadAnswers.Answer(from, replica, m); break;
            case CondensedRead answer: parts.Reads.Received(from, answer); break;
            case DigestRead answer: parts.Reads.Received(from, answer); break;
            case StateRead answer: parts.Reads.Received(from, answer); break;
            case Forward forward: parts.Requests.Begin(from, replica, forward, clockAhead, trace); break;
            case Relayed answer: parts.Running[answer.Call]?.Relay(from, answer, replies: null); break;
            case RelayedReplies answer:
                parts.Running[answer.Call]?.Relay(from, new Relayed(answer.Call, answer.Outcome, answer.Clock, null), answer.Replies);
                break;
            case RelayedRefusal answer: parts.Running[answer.Call]?.Refuse(answer.Error); break;
            case NotTaken refusal:
                parts.Running[refusal.Call]?.RefusedBy(from, refusal.Reason);
                parts.Reads.NotTaken(from, refusal);
                parts.Listing.NotTaken(from, refusal.Call);
                parts.Decisions.Refused(from, refusal);
                parts.Subscriptions.Refused(from, refusal.Call);
                break;
            case VoteRequest question: parts.Decisions.Answer(from, parts.Replicas[replica], question); break;
            case Vote answer: parts.Decisions.Received(from, parts.Replicas[replica], answer); break;
            case BallotsRequest question: parts.Voters.Answer(from, parts.Replicas[replica], question); break;
            case BallotsReply answer: parts.Voters.Received(from, parts.Replicas[replica], answer); break;
            case RightsRequest question: parts.Escrow.Answer(from, parts.Replicas[replica], question); break;
            case RightsReply answer: parts.Escrow.Received(from, answer); break;
            case RepairRequest request when request.Lacking != shard.Self:
                parts.Replicas[replica].Protocol.RepairPeer(request.Lacking, request.Key, request.Known);
                break;
            case ClockRequest question: parts.Waits.Answer(from, parts.Replicas[replica], question); break;
            case ClockReply answer:
                parts.Waits.Received(from, answer);
                parts.Exports.Received(from, answer);
                break;
            case ListNames question: parts.Listing.Answer(from, replica, question); break;
            case NamesListed answer: parts.Listing.Received(from, answer); break;
            case FeedPart part: parts.Subscriptions.Received(from, part); break;
            case FeedRequest request: parts.FeedSources.Request(from, replica, request); break;
            case FeedAck ack: parts.FeedSources.Acknowledged(from, replica, ack); break;
            case FeedStop stop: parts.FeedSources.Stop(from, replica, stop.Call); break;
        }
    }

    /// <summary>A node that left the ring accepts no copies, because it may stop as soon as it has handed off its own data.</summary>
    private RefusalReason? ReasonToRefuseCopy(ReplicaAddress replica, int bytes) =>
        shard.View.HasLeft ? RefusalReason.NotAPrimary
        : !shard.DiskTakesWrites ? RefusalReason.StorageUnavailable
        : parts.HintRoom.Refuses(parts.Replicas[replica], bytes) ? RefusalReason.HintsFull
        : null;

    private bool Accepts(ReplicaAddress replica)
    {
        var isRight = replica.Partition < Math.Max(1, shard.View.Ring.PartitionCount) && shard.Owns(replica);
        if (!isRight) Malformed++;
        return isRight;
    }
}
