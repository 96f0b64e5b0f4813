using System.Diagnostics;
using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Devices;

/// <summary>Whether the voters have memory for a new mark, and whether the proposer has memory for a new index.</summary>
internal readonly record struct DeviceRoom(bool ForMark, bool ForIndex);

/// <summary>Runs an <see cref="Operation.OnDevices"/> on the draft of its bucket.</summary>
internal static class DeviceRunner
{
    public static async Sliced<StageResult> Run(BucketDraft bucket, Operation.OnDevices operation, DeviceRoom room)
    {
        var start = bucket.Drafts.Savepoint;
        var roster = new DeviceRoster(bucket);
        var reply = operation switch
        {
            Operation.SyncDevice sync => await Sync(bucket, roster, sync, room),
            Operation.ListDevices list => DeviceReplies.Write(DeviceReplies.PageForm, await roster.List(list.Previous, list.Count)),
            Operation.ForgetDevice forget => RedisReply.Of(await roster.Forget(forget.Device)),
            Operation.NoteRestore => RedisReply.Of(await roster.NoteRestore()),
            _ => throw new UnreachableException(operation.GetType().Name),
        };
        if (roster.Error is null) return bucket.ResultSince(start, [reply], error: null);

        // No change may stay without its mark.
        await bucket.RollBack(start);
        bucket.Awaited = null;
        return bucket.ResultSince(start, replies: null, roster.Error);
    }

    private static async Sliced<RedisReply> Sync(BucketDraft bucket, DeviceRoster roster, Operation.SyncDevice request, DeviceRoom room)
    {
        var reply = await new DeviceSync(bucket, roster, request).Run(room);
        bucket.LacksMemory = reply.Status == DeviceStatus.NoMemory;
        return DeviceReplies.Write(DeviceReplies.SyncForm, reply);
    }
}
