using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage;

/// <summary>A replica's batch on its way to the disk.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Batch">Sealed and not empty. The storage reads its records until it has answered.</param>
public readonly record struct StagedBatch(ReplicaAddress Replica, Batch Batch);

/// <summary>The messages between a node and its storage, which is the only part that writes to disk. All of them are local.</summary>
/// <remarks>
/// <code>
///   shard ----Append(batches)----> storage   group commit: one event of the log holds what all shards sent while the event before was written
///         &lt;---Durable(batches)----            in the order in which they were sent
///         &lt;---SnapshotWanted------            when the next start would have to read too much of the log
///         ----SnapshotChunk------>
///         &lt;---SnapshotChunkSaved--            requests the next chunk, until the last one is saved
/// </code>
/// </remarks>
public static class StorageProtocol
{
    /// <summary>The longest name of a fact, in characters.</summary>
    public const int FactNameLengthMax = 256;

    /// <summary>The largest fact, in bytes.</summary>
    public const int FactBytesMax = 1 << 20;

    /// <summary>From the node at its start: read everything back. Answered by <see cref="Progress"/>, repeatedly, and <see cref="Recovered"/>.</summary>
    public sealed record Recover : INoSerializationVerificationNeeded
    {
        /// <summary>The one instance.</summary>
        public static readonly Recover Instance = new();
    }

    /// <summary>
    /// The data on disk is damaged, and the node cannot start with it. Sent instead of <see cref="Recovered"/>. If the database only fails to answer, the storage tries
    /// again and sends <see cref="Progress"/>.
    /// </summary>
    /// <param name="Sentence">Which data is damaged, and what to do.</param>
    public sealed record Damaged(string Sentence) : INoSerializationVerificationNeeded;

    /// <summary>The progress of a recovery.</summary>
    /// <param name="Done">From 0 to 1.</param>
    /// <param name="Sentence">The same for people.</param>
    public sealed record Progress(double Done, string Sentence) : INoSerializationVerificationNeeded;

    /// <summary>The data from disk. The receiver owns the replicas. They have nothing pending.</summary>
    /// <param name="Replicas">All replicas that ever had data.</param>
    /// <param name="Facts">The node's facts, see <see cref="PutFact"/>.</param>
    /// <param name="Position">The position of the last event of the log.</param>
    public sealed record Recovered(
        IReadOnlyDictionary<ReplicaAddress, Replica> Replicas, ImmutableDictionary<string, ReadOnlyMemory<byte>> Facts, long Position)
        : INoSerializationVerificationNeeded;

    /// <summary>From a shard that restarts: read its replicas, after everything that it sent before is durable or refused. Answered by <see cref="Recovered"/>.</summary>
    /// <param name="Shard">Selects the replicas whose partition modulo <paramref name="ShardCount"/> is this number.</param>
    /// <param name="ShardCount">The number of shards.</param>
    public sealed record RecoverShard(int Shard, int ShardCount) : INoSerializationVerificationNeeded;

    /// <summary>From a shard that has received its replicas: it provides their snapshots from now on. No answer.</summary>
    /// <param name="Shard">Its replicas are those whose partition modulo <paramref name="ShardCount"/> is this number.</param>
    /// <param name="ShardCount">The number of shards.</param>
    public sealed record ShardStarted(int Shard, int ShardCount) : INoSerializationVerificationNeeded;

    /// <summary>From each shard, about every second: the size of its data. It shows when snapshots are outdated. No answer.</summary>
    /// <param name="Shard">The number of the shard.</param>
    /// <param name="ShardCount">The number of shards.</param>
    /// <param name="HeldBytes">The sum of <see cref="Replica.UnpackedBytes"/> over its replicas.</param>
    public sealed record ShardMeasured(int Shard, int ShardCount, long HeldBytes) : INoSerializationVerificationNeeded;

    /// <summary>
    /// From a shard: make these batches durable, in this order, all or none. Answered by <see cref="Durable"/>, or by <see cref="NotDurable"/> if they are certainly not
    /// on disk and never will be. While the disk hangs there is no answer.
    /// </summary>
    /// <param name="Batches">Batches of any replicas of the shard. Those of one replica are in the order of their numbers.</param>
    /// <param name="NotDurableSeen">
    /// How many <see cref="NotDurable"/> messages the shard has received since it started. Batches that it sent before it received the last one are refused with it, and
    /// dropped without another answer.
    /// </param>
    public sealed record Append(ImmutableArray<StagedBatch> Batches, int NotDurableSeen = 0) : INoSerializationVerificationNeeded;

    /// <summary>The batches of one <see cref="Append"/> are on disk.</summary>
    /// <param name="Batches">The batches, as they were sent.</param>
    /// <param name="Position">The position of their event in the log. It grows from event to event.</param>
    public sealed record Durable(ImmutableArray<StagedBatch> Batches, long Position) : INoSerializationVerificationNeeded
    {
        /// <summary>How long the disk took to write the event, for traces.</summary>
        public TimeSpan WriteTime { get; init; }
    }

    /// <summary>
    /// The batches of one <see cref="Append"/> are not on disk and never will be, and neither are those that the same shard sent after it. The shard receives this once for all
    /// of them, and then adds one to <see cref="Append.NotDurableSeen"/>.
    /// </summary>
    public sealed record NotDurable(ImmutableArray<StagedBatch> Batches, string Reason) : INoSerializationVerificationNeeded;

    /// <summary>
    /// From any part of the node: store a small value under a name, in place of the one before. Answered by <see cref="FactPut"/> once it is durable, or by
    /// <see cref="FactNotPut"/>. For data that seldom changes, such as the ring and the bucket types.
    /// </summary>
    /// <param name="Name">1 to 256 characters.</param>
    /// <param name="Value">At most 1 MiB. An empty value deletes the fact.</param>
    public sealed record PutFact(string Name, ReadOnlyMemory<byte> Value) : INoSerializationVerificationNeeded;

    /// <summary>The fact is durable.</summary>
    public sealed record FactPut(string Name) : INoSerializationVerificationNeeded;

    /// <summary>The fact is not stored and will not be, for example because it is too large.</summary>
    public sealed record FactNotPut(string Name, string Reason) : INoSerializationVerificationNeeded;

    /// <summary>To a shard: make a snapshot of this replica when there is time. Answered by the first <see cref="SnapshotChunk"/>.</summary>
    /// <param name="Replica">The replica.</param>
    /// <param name="Set">The number of the snapshot.</param>
    /// <param name="ChunkBytesMax">The size of a chunk. A single record may exceed it.</param>
    public sealed record SnapshotWanted(ReplicaAddress Replica, long Set, int ChunkBytesMax) : INoSerializationVerificationNeeded;

    /// <summary>From a shard: a part of a snapshot. Answered by <see cref="SnapshotChunkSaved"/>, which requests the next one, or by <see cref="SnapshotDropped"/>.</summary>
    /// <param name="Replica">The replica.</param>
    /// <param name="Set">The number from <see cref="SnapshotWanted"/>.</param>
    /// <param name="Index">Counts the chunks from 0.</param>
    /// <param name="Records">
    /// Rebuild the replica if they are staged in order, one for each batch, into an empty one. Rows go into their own file instead.
    /// </param>
    /// <param name="Position">The snapshot holds everything up to here: the position of the last <see cref="Durable"/>, or of <see cref="Recovered"/>, that the shard had applied when it began.</param>
    /// <param name="IsLast">The snapshot is complete.</param>
    public sealed record SnapshotChunk(
        ReplicaAddress Replica, long Set, int Index, ImmutableArray<Record> Records, long Position, bool IsLast) : INoSerializationVerificationNeeded;

    /// <summary>The chunk is saved. The shard sends the next one.</summary>
    public sealed record SnapshotChunkSaved(ReplicaAddress Replica, long Set, int Index) : INoSerializationVerificationNeeded;

    /// <summary>The snapshot was given up. The storage requests another one later.</summary>
    public sealed record SnapshotDropped(ReplicaAddress Replica, long Set) : INoSerializationVerificationNeeded;

    /// <summary>From a shard: a snapshot of this replica would free memory or rows. No answer.</summary>
    public sealed record AskForSnapshot(ReplicaAddress Replica) : INoSerializationVerificationNeeded;

    /// <summary>From a shard, after a complete snapshot: delete the replica's rows up to that one, except these. No answer.</summary>
    public sealed record SweepRows(ReplicaAddress Replica, long Set, IReadOnlyList<long> Needed) : INoSerializationVerificationNeeded;

    /// <summary>From a purge: leave no trace of earlier snapshots and events. Answered by <see cref="FilesRewritten"/>.</summary>
    public sealed record RewriteFiles : INoSerializationVerificationNeeded
    {
        /// <summary>The one instance.</summary>
        public static readonly RewriteFiles Instance = new();
    }

    /// <summary>The rewrite has ended.</summary>
    /// <param name="Problem">Why it has failed; null if it has succeeded.</param>
    public sealed record FilesRewritten(string? Problem) : INoSerializationVerificationNeeded;

    /// <summary>On the event stream: whether the disk takes writes. While it does not, shards refuse writes and still serve reads.</summary>
    /// <param name="TakesWrites">False while the database fails, a write is overdue, or too many bytes wait.</param>
    /// <param name="Sentence">The reason, for people.</param>
    public sealed record DiskState(bool TakesWrites, string Sentence) : INoSerializationVerificationNeeded
    {
        /// <summary>How much room is left for values on disk.</summary>
        public DiskRoom Room { get; init; }
    }

    /// <summary>From the node when it stops: write what is pending, then close. Answered by <see cref="Closed"/>.</summary>
    public sealed record Close : INoSerializationVerificationNeeded
    {
        /// <summary>The one instance.</summary>
        public static readonly Close Instance = new();
    }

    /// <summary>Everything that was sent before is durable or was refused, and the storage is closed.</summary>
    public sealed record Closed : INoSerializationVerificationNeeded
    {
        /// <summary>The one instance.</summary>
        public static readonly Closed Instance = new();
    }
}
