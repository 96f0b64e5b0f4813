using System.Diagnostics;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Node.Redis;

/// <summary>The calls of one key in a batch. They go to the store as one operation, which keeps their order.</summary>
/// <remarks>
/// If one of the calls must decide, the others become part of that decision. If the decision is refused, those that need no majority run
/// again as plain commands.
/// </remarks>
internal struct KeyGroup(KeyCall first)
{
    private KeyCall? _last;
    private int _count;
    private long _room;

    public readonly KeyCall First => first;

    public readonly string Key => first.Key;

    public readonly bool IsAtomic => first.IsAtomic;

    public bool OnlyReads { get; private set; } = true;

    public bool Grows { get; private set; }

    /// <summary>The most that any call asks for. Plain calls are part of the decision, which keeps the order with any quorum.</summary>
    public Deciding Deciding { get; private set; }

    public readonly bool HasFailed => first is { IsDone: true, HasRun: false };

    /// <summary>One group for each key of the calls.</summary>
    public static KeyGroup[] ByKey(List<KeyCall> calls)
    {
        var (groups, count) = (new KeyGroup[calls.Count], 0);
        var places = calls.Count > 1 ? new Dictionary<string, int>(calls.Count, StringComparer.Ordinal) : null;
        foreach (var call in calls)
        {
            var place = places is null || places.TryAdd(call.Key, count) ? count : places[call.Key];
            if (place == count) groups[count++] = new KeyGroup(call);
            groups[place].Add(call);
        }

        Array.Resize(ref groups, count);
        return groups;
    }

    /// <param name="r">How many replicas the coordinator catches up with.</param>
    public readonly Operation ToOperation(int r)
    {
        var commands = new IReadOnlyList<ReadOnlyMemory<byte>>[_count];
        for (var (call, i) = (first, 0); call is not null; call = call.Next) commands[i++] = call.Words;
        var seed = (ulong)Random.Shared.NextInt64();
        var isTracked = first.Tracking is { Request: not null };
        if (!IsAtomic)
            return new RunCommands(commands, OnlyReads, r, seed, first.IsInTransaction) { Room = _room, WantsFootprint = isTracked };

        return new RunInBucket(commands, seed, first.IsInTransaction)
        {
            OnlyReads = OnlyReads,
            Grows = Grows,
            Room = _room,
            WaitTime = first.Patience,
            WantsFootprint = isTracked,
        };
    }

    /// <summary>Gives the calls their replies. If they were much work or need more room, the last ones stay undone.</summary>
    public readonly void Complete(WriteReply reply)
    {
        switch (reply)
        {
            case WriteReply.Written { Result: RedisReplies replies } written:
                if (replies.Footprint is { } footprint) first.Tracking!.Request!.Footprint = footprint;
                Distribute(replies.Items, written.Copies);
                break;

            // A transaction reports only its first command that did not fit, so its room doubles.
            case WriteReply.Refused { Error.RoomNeeded: { } needed }:
                first.Room += _room + needed;
                first.Needed = Math.Max(_room, needed);
                break;
            case WriteReply.Refused refused: Fail($"ERR {refused.Error.Sentence}"); break;
            case WriteReply.Unavailable { IsMemoryFull: true } full: Decline(full.Sentence, "OOM"); break;
            case WriteReply.Unavailable unavailable: Decline(unavailable.Sentence); break;
            case WriteReply.Unsatisfied unmet when OnlyReads || unmet.IsUnapplied: Decline(unmet.Sentence); break;
            case WriteReply.Unsatisfied unmet: Fail($"UNCERTAIN The command may have taken effect: {unmet.Sentence}"); break;
            default: throw new UnreachableException(reply.GetType().Name);
        }
    }

    public readonly void Fail(string error)
    {
        for (var call = first; call is not null; call = call.Next) call.Fail(error);
    }

    /// <summary>Nothing was applied. Calls that were only sent along with a decision stay undone, and so run again without it.</summary>
    private readonly void Decline(string reason, string code = "TRYAGAIN")
    {
        var failsAll = Deciding != Deciding.Always || first.IsInTransaction;
        for (var call = first; call is not null; call = call.Next)
        {
            if (failsAll || call.Deciding == Deciding.Always) call.Fail($"{code} {reason}");
        }
    }

    private void Add(KeyCall call)
    {
        _last?.Next = call;
        (_last, call.Next) = (call, null);
        _count++;
        _room += call.Room;
        OnlyReads &= call.Use == KeyUse.Read;
        Grows |= call.Grows;
        Deciding = (Deciding)Math.Max((byte)Deciding, (byte)call.Deciding);
    }

    private readonly void Distribute(IReadOnlyList<RedisReply> replies, int copies)
    {
        var firstReply = _room > 0 && !IsAtomic ? 1 : 0;
        for (var (call, i) = (first, firstReply); call is not null && i < replies.Count; call = call.Next, i++)
        {
            if (replies[i] is RedisReply.RoomNeeded needed) Enlarge(call, needed.Bytes);
            else call.Complete(replies[i], copies);
        }
    }

    /// <summary>The key may grow until the next try, and its later calls are probably as large.</summary>
    private static void Enlarge(KeyCall large, long needed)
    {
        large.Needed = needed;
        for (var call = large; call is not null; call = call.Next)
        {
            if (call.NeedsRoom) call.Room = Math.Max(call.Room, needed + (needed / 8));
        }
    }
}
