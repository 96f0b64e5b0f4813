using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Turns the outcome of a write into the reply for its client.</summary>
internal static class WriteReplies
{
    public const string NoMemoryForValue =
        "This node does not have enough free memory to return so large a value. Try again, or give the node more memory.";

    /// <summary>When a client may try again.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    public static readonly WriteReply.Unavailable MemoryFull =
        new("The nodes that hold this key do not have enough memory for the write. Delete keys, or add memory or nodes.", RetryAfter)
        {
            IsMemoryFull = true,
        };

    /// <summary>The reply, without the value of the key.</summary>
    public static WriteReply For(KeyRequest write, WriteOutcome outcome, ShardContext shard) => outcome switch
    {
        WriteOutcome.Written written => new WriteReply.Written(written.Copies, SeenBy(write), null)
        {
            IsShort = written.Short,
            IsIdDropped = written.IsIdDropped,
            Result = write.Result,
        },
        _ when write.Explain(outcome) is { } explained => explained,
        WriteOutcome.Unsatisfied { IsUnapplied: true } unmet =>
            new WriteReply.Unsatisfied(RefusalSentences.Of(unmet, write, shard)) { IsUnapplied = true },
        WriteOutcome.TimedOut { IsUnapplied: true } => new WriteReply.Unsatisfied(RefusalSentences.NotBegun) { IsUnapplied = true },
        WriteOutcome.Unsatisfied or WriteOutcome.TimedOut when MustDeliver(write) =>
            new WriteReply.Written(Copies: 1, SeenBy(write), null) { IsShort = true, Result = write.Result },
        WriteOutcome.Unsatisfied { Kind: UnmetQuorum.Disk } unmet => new WriteReply.Unsatisfied(
            $"{RefusalSentences.Of(unmet, write, shard)}. "
                + (shard.DiskTakesWrites ? "Run gossip doctor to see which one." : shard.DiskTrouble)),
        WriteOutcome.Unsatisfied unmet => new WriteReply.Unsatisfied(RefusalSentences.Of(unmet, write, shard)),
        WriteOutcome.TimedOut late =>
            new WriteReply.Unsatisfied(WriteOutcome.TimedOut.Sentence) { IsCoordinatorLost = late.IsCoordinatorLost },
        WriteOutcome.NoCoordinator { LastRefusal: RefusalReason.StorageUnavailable } => new WriteReply.Unavailable($"No disk accepts the write. {shard.DiskTrouble}".TrimEnd(), RetryAfter),
        WriteOutcome.NoCoordinator { LastRefusal: RefusalReason.NotSynced } when write is CommandRead && shard.IsFull =>
            new WriteReply.Unavailable("The copies of this key differ, and memory or disks are full. Run gossip doctor.", RetryAfter),
        WriteOutcome.NoCoordinator { LastRefusal: RefusalReason.NotSynced } => new WriteReply.Unavailable(
            "No reachable primary has the whole key yet. "
                + $"{(MayUseContext(write) ? "Send the remove with a context, or try" : "Try")} again later.", RetryAfter),
        WriteOutcome.NoCoordinator { LastRefusal: RefusalReason.MemoryFull } => MemoryFull,
        WriteOutcome.NoCoordinator none => new WriteReply.Unavailable(none.Sentence, RetryAfter),
        _ => throw new UnreachableException(outcome.GetType().Name),
    };

    /// <summary>The value of the key now, for a client that asked for it.</summary>
    public static async Sliced<DataValue?> ValueAfter(RunningWrite write, Slicer slicer)
    {
        var replica = write.Hosted.Replica;
        if (write.Relayed is null) return replica.IsLarge(write.Key) ? (await replica.SnapshotOf(write.Key).PrepareScan(withValue: true)(slicer)).Value : replica.Read(write.Key);
        return write.Relayed.State is { } state ? (await Read(state, slicer)).Value : null;
    }

    public static async Sliced<KeyReader> Read(Record state, Slicer slicer)
    {
        var reader = new KeyReader();
        await reader.Join(state, DotSet.Empty, slicer);
        if (state.Bytes.Length > slicer.SliceBytes) await reader.Scan(slicer);
        return reader;
    }

    /// <summary>
    /// True if an operation has taken effect, its result may be the only copy of what it removed, and only W or DW is unmet. These
    /// are sloppy, so the write counts as short.
    /// </summary>
    private static bool MustDeliver(KeyRequest write) => write.Result is { HasData: true } && (write.Decides
        ? !write.NeedsMoreThanMajority
        : !write.NeedsOtherCopies && write.Operation is Procedure { ReturnsWhatItRemoves: true });

    private static bool MayUseContext(KeyRequest write) =>
        write.Operation.Removes && TypeDefinition.Of(write.Command.Type).Policy.RemovesByContext
        && write.Command is { Observed: null, Operation: not Operation.Replace };

    /// <summary>
    /// The clock for the client's next token: the coordinator's, and the client's own. The coordinator need not have seen what the client has, but the client's next read must
    /// find what it read and wrote before.
    /// </summary>
    private static DotSet SeenBy(KeyRequest write)
    {
        var clock = write.ClockAfter;
        return write.Prerequisite.Clock is { } before ? clock.Union(write.Hosted.Replica.Resolve(before)) : clock;
    }
}
