using System.Buffers;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Json.Devices.Requests;

namespace GossipCluster.Extensions.Devices;

/// <summary>The outcomes in the reply of a node. A device of version 1 reports no failures, so the endpoint finds them here.</summary>
internal sealed class ReplyOutcomes(Outcomes outcomes)
{
    // The outcomes come before the documents. They have at most 64 messages of 256 bytes, each of which may be escaped.
    private const int HeadBytes = 160 << 10;

    private static readonly SyncError Uncertain = new(OfflineFailure.Uncertain, "The cluster no longer knows whether it was applied.");

    /// <summary>Null if the reply has none.</summary>
    public static ReplyOutcomes? In(List<byte[]> reply)
    {
        var head = new ArrayBufferWriter<byte>();
        foreach (var part in reply.TakeWhile(_ => head.WrittenCount < HeadBytes)) head.Write(part);

        return ReplyJson.FindOutcomes(head.WrittenSpan) is { } found ? new ReplyOutcomes(found) : null;
    }

    /// <summary>Null if the change is applied, or has no outcome yet.</summary>
    public SyncError? FailureOf(SentChange change)
    {
        if (outcomes.MayHaveDropped(change.Run.Value, change.Start)) return Uncertain;
        if (outcomes.Runs.FirstOrDefault(listed => listed.Run == change.Run.Value) is not { } run) return null;
        return run.RefusalOf(change.Number) ?? (change.Number <= run.Uncertain ? Uncertain : null);
    }
}
