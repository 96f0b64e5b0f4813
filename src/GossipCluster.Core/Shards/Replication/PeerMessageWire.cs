using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Shards.Replication.PeerMessage;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>The binary form of <see cref="PeerMessage"/>. The records inside are validated when they are staged, not here.</summary>
public static class PeerMessageWire
{
    private static readonly Form<IReadOnlyList<Record>> Records = ListOf(Record.Form);

    private static readonly Form<RequestNumber> Request = Fields(
        Fixed64, Long, (incarnation, number) => new RequestNumber(incarnation, number), request => (request.Incarnation, request.Number));

    // A node that has no ring yet has the version -1, which a varint cannot hold. Versions are hashes, so 0 is that of no ring either.
    private static readonly Form<long> RingVersion = Long.As(version => version, version => Math.Max(0, version));

    private static readonly Form<Stamp> Stamp = Fields(
        DotSet.Form, RingVersion, Flag, Flag, Flag, Flag,
        (clock, ring, isPrimary, hasSynced, isUpToDate, isRingConfirmed) => new Stamp(clock, ring, isPrimary, hasSynced, isUpToDate, isRingConfirmed),
        stamp => (stamp.Clock, stamp.RingVersion, stamp.IsPrimary, stamp.HasSynced, stamp.IsUpToDate, stamp.IsRingConfirmed));

    private static readonly Form<PeerMessage> Message = Versioned("a replica's message", 1, Union<PeerMessage>(
        "a replica's message",
        (1, Fields(Varint, Records, Flag, (op, records, isWhole) => new Replicate(op, records, isWhole), m => (m.Op, m.Records, m.IsWhole))),
        (2, Fields(Varint, Flag, Stamp, (op, counts, stamp) => new Replicated(op, counts, stamp), m => (m.Op, m.Counts, m.Stamp))),
        (3, Fields(Request, Stamp, (request, stamp) => new SyncRequest(request, stamp), m => (m.Request, m.Stamp))),
        (4, Fields(
            Request, Records, Flag, Stamp,
            (request, records, isComplete, stamp) => new SyncPart(request, records, isComplete, stamp), m => (m.Request, m.Records, m.IsComplete, m.Stamp))),
        (5, Stamp.As(stamp => new TransferNeeded(stamp), m => m.Stamp)),
        (6, Fields(
            Fixed64, Number(0, int.MaxValue, "the index of a key"), (transfer, from) => new TransferRequest(transfer, from), m => (m.Transfer, m.From))),
        (7, Fields(Record.Form, Stamp, (record, stamp) => new TransferPart(record, stamp), m => (m.Record, m.Stamp))),
        (8, Stamp.As(stamp => new Offer(stamp), m => m.Stamp)),
        (9, Records.As(records => new IdCompactions(records), m => m.Records)),
        (10, Fixed64.As(number => new StampRequest(number), m => m.Number)),
        (11, Fields(
            Fixed64, Stamp, Fixed128, Long, Appended(Milliseconds(0, int.MaxValue)),
            (number, stamp, items, refused, uptime) => new StampReply(number, stamp, items, refused) { Uptime = uptime },
            m => (m.Number, m.Stamp, m.Items, m.RefusedUpTo, m.Uptime))),
        (12, Stamp.As(stamp => new Know(stamp), m => m.Stamp)),
        (13, Record.Form.As(record => new Repair(record), m => m.KeyState)),
        (14, Fields(ListOf(Varint), Stamp, (ops, stamp) => new ReplicatedAll(ops, stamp), m => (m.Ops, m.Stamp))),
        (15, Fields(
            ListOf(Varint), Records, Flag,
            (ops, records, isWhole) => new ReplicateAll(ops, records, isWhole), m => (m.Ops, m.Records, m.IsWhole))),
        (16, Fields(Records, Flag, (records, toGateway) => new Relay(records, toGateway), m => (m.Records, m.ToGateway))),
        (17, Fields(Key.Form, DotSet.Form, (key, clock) => new RowRequest(key, clock), m => (m.Key, m.Clock))),
        (18, Stamp.As(stamp => new Hurry(stamp), m => m.Stamp))));

    /// <summary>Appends the binary form of a message.</summary>
    public static void Write(WireWriter writer, PeerMessage message) => Message.Write(writer, message);

    /// <summary>Reads exactly one message. The bytes need not be trusted: the method never throws.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out PeerMessage? message, out WireError error) => Message.TryRead(bytes, out message, out error);
}
