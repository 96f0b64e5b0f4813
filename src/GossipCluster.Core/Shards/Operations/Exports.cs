using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Rounds;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>A part of an exported replica.</summary>
/// <param name="Export">The number of the export, to ask for the next part.</param>
/// <param name="Leaves">A hash for each of the replica's ranges of keys. Equal hashes mean equal keys and values.</param>
/// <param name="Changed">The leaves whose keys the export contains.</param>
/// <param name="KeyCount">How many keys the export contains.</param>
/// <param name="Chunk">Some keys; null if the part has none, or one large key.</param>
/// <param name="Next">Where the next part starts; null in the last part.</param>
public sealed record ExportPart(
    ulong Export, ImmutableArray<UInt128> Leaves, ImmutableArray<int> Changed, int KeyCount, Record? Chunk, int? Next)
{
    /// <summary>How many records about devices follow the keys.</summary>
    public int RecordCount { get; init; }

    /// <summary>True if the chunk has only a piece of one key. The pieces of a key follow each other.</summary>
    public bool HasPiece { get; init; }

    /// <summary>True if no majority has confirmed that the atomic buckets of the export have only whole transactions.</summary>
    public bool MayBeTorn { get; init; }

    /// <summary>The size of its one large key, or 0. <see cref="ReadValues"/> can take as much memory.</summary>
    public int LargeKeyBytes => LargeKey?.Tree.ByteCount ?? 0;

    internal (Key Key, ItemTree Tree, ReplicaTable Table)? LargeKey { get; init; }

    /// <summary>Computes the values of its keys. Any thread may do that.</summary>
    public IEnumerable<ExportedValue> ReadValues()
    {
        if (LargeKey is var (key, tree, table)) return ExportedValue.Of(key, tree, table) is { } value ? [value] : [];
        return Chunk is { } chunk ? ExportedValue.AllIn(chunk) : [];
    }
}

/// <summary>Copies replicas for backups: as they are at one moment, with everything that was acknowledged before the export began and that a reachable node has.</summary>
/// <remarks>
/// An export first asks every reachable member what it has of the partition, and begins when this replica has all of it. The state is frozen then, and
/// sent in parts while the replica continues to change.
/// </remarks>
internal sealed class Exports(ShardContext shard, HostedReplicas replicas, SlicedWork work, Syncs syncs, KeyRequests requests) : ShardPart
{
    /// <summary>How many exports a shard runs at once, at most. Each keeps old items in memory.</summary>
    public const int CountMax = 4;

    private const int PartBytesMax = 16 << 10;
    private static readonly RoundTerms ClockTerms = new() { ResendAfter = TimeSpan.FromMilliseconds(500) };
    private static readonly TimeSpan CatchUpPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ReaderPatience = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ulong, Export> _exports = [];

    public override bool IsBusy => _exports.Count > 0;

    /// <summary>Starts an export. Replies with its first part; null if this node is not an up-to-date primary, cannot catch up in time, or runs too many exports.</summary>
    /// <param name="request">Gets the reply.</param>
    /// <param name="address">The replica.</param>
    /// <param name="known">The leaves of an earlier export, which are left out if they have not changed. Empty for everything.</param>
    /// <param name="isRecord">Chooses hidden keys to add, from the same moment; null for none.</param>
    public void Begin(IReply<ExportPart?> request, ReplicaAddress address, ImmutableArray<UInt128> known, Func<Key, bool>? isRecord = null)
    {
        if (replicas.Find(address) is not { Protocol.Role: { IsPrimary: true, IsUpToDate: true } } hosted || _exports.Count >= CountMax)
        {
            request.Send(null);
            return;
        }

        var question = new CoordinationMessage.ClockRequest(shard.NextNumber());
        var clocks = new Round(shard, hosted.Protocol.Role.OtherMembers, ClockTerms, node => shard.Effects.Send(node, address, question));
        var cut = new BucketCut(shard, hosted, requests);
        var export = new Export(question.Call, request, hosted, known, clocks, cut)
        {
            EndsAt = shard.Now + CatchUpPatience,
            IsRecord = isRecord,
        };
        foreach (var compaction in hosted.Replica.Compactions.All()) export.Names.TryLearn(compaction, out _);
        _exports.Add(export.Number, export);
        FreezeIfComplete(export);
    }

    /// <summary>Replies with the next part of an export; null if it has ended.</summary>
    public void Continue(IReply<ExportPart?> request, ulong number, int from)
    {
        if (_exports.GetValueOrDefault(number) is { Frozen: not null } export && from < export.Frozen.PlaceCount)
            work.StartWalk(slicer => Reply(export, request, from, slicer), TimeSpan.MaxValue);
        else request.Send(null);
    }

    /// <summary>The reader of an export has left, so another export can take its place.</summary>
    public void End(ulong number) => _exports.Remove(number);

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.ClockReply>(Received);
        routes.On<VoteRequest>((at, request) =>
        {
            foreach (var export in _exports.Values)
            {
                if (!export.IsFreezing && export.Hosted.Address == at.Replica) export.Cut.Note(request);
            }
        });
    }

    public override void Durable(HostedReplica hosted, Batch batch)
    {
        foreach (var export in _exports.Values)
        {
            if (!export.IsFreezing && export.Hosted == hosted) export.Cut.Note(batch);
        }
    }

    internal override bool HoldsRows(HostedReplica hosted) => _exports.Values.Any(export => export.Hosted == hosted && export.IsFreezing);

    public override void Tick()
    {
        foreach (var export in _exports.Values.ToArray())
        {
            FreezeIfComplete(export);
            if (shard.Now < export.EndsAt) continue;
            _exports.Remove(export.Number);
            if (!export.HasReplied) export.Request.Send(null);
        }
    }

    private void Received(Arrival at, CoordinationMessage.ClockReply answer)
    {
        if (_exports.GetValueOrDefault(answer.Call) is not { IsFreezing: false } export) return;
        foreach (var compaction in answer.IdCompactions) export.Names.TryLearn(compaction, out _);
        export.Clocks.Receive(at.From, answer.Clock);

        // The next period of the schedule fetches what that node has more.
        if (!export.IsCovered) syncs.Of(export.Hosted, at.From).IsRequested = true;
        FreezeIfComplete(export);
    }

    private void FreezeIfComplete(Export export)
    {
        if (export.IsFreezing) return;
        export.Clocks.Continue();
        export.Cut.Continue();
        if (!export.Clocks.IsWon || !export.IsCovered || !export.Cut.IsReached) return;

        export.EndsAt = shard.Now + ReaderPatience;
        work.StartWalk(
            async slicer =>
            {
                // No client waits for this, so its first slice is no longer than the others.
                await export.Freeze(slicer.Reset());
                await Reply(export, export.Request, from: 0, slicer);
            },
            export.EndsAt);
    }

    private async Sliced Reply(Export export, IReply<ExportPart?> request, int from, Slicer slicer)
    {
        var (frozen, chunk, next) = (export.Frozen!, default(Record?), from);
        var large = frozen.LargeKeyAt(from);
        if (large is not null)
        {
            next++;
        }
        else if (from < frozen.PlaceCount)
        {
            if (await frozen.TryChunk(from, PartBytesMax, slicer) is not { } built)
            {
                // The reader asks another node.
                _exports.Remove(export.Number);
                request.Send(null);
                return;
            }

            (chunk, next) = built;
        }

        (export.EndsAt, export.HasReplied) = (shard.Now + ReaderPatience, true);
        var isLast = next == frozen.PlaceCount;
        if (isLast) _exports.Remove(export.Number);
        var keyCount = frozen.KeyCount - frozen.RecordCount;
        var part = new ExportPart(export.Number, export.Leaves, export.Changed, keyCount, chunk, isLast ? null : next) { LargeKey = large };
        request.Send(part with { MayBeTorn = export.MayBeTorn, HasPiece = frozen.IsPieceAt(from), RecordCount = frozen.RecordCount });
    }

    private sealed class Export(
        ulong number, IReply<ExportPart?> request, HostedReplica hosted, ImmutableArray<UInt128> known, Round clocks, BucketCut cut)
    {
        public ulong Number { get; } = number;

        /// <summary>The request for the first part.</summary>
        public IReply<ExportPart?> Request { get; } = request;

        public HostedReplica Hosted { get; } = hosted;

        /// <summary>Asks the other members what they have.</summary>
        public Round Clocks { get; } = clocks;

        public BucketCut Cut { get; } = cut;

        /// <summary>Chooses the hidden keys to export; null for none.</summary>
        public Func<Key, bool>? IsRecord { get; init; }

        public bool MayBeTorn { get; private set; }

        /// <summary>Translates retired replica ids, with the compactions that this node and the nodes that answered know.</summary>
        public KeyReader Names { get; } = new();

        /// <summary>The replica can learn of a compaction after the export has begun. Then only it can translate the clocks.</summary>
        public bool IsCovered => Names.Covers(Hosted.Replica.Clock, Clocks.Clock) || Hosted.Replica.HasAll(Clocks.Clock);

        public TimeSpan EndsAt { get; set; }

        /// <summary>True once the first part was sent.</summary>
        public bool HasReplied { get; set; }

        /// <summary>True once the state has been captured.</summary>
        public bool IsFreezing { get; private set; }

        /// <summary>The state; null until its keys are selected.</summary>
        public FrozenReplica? Frozen { get; private set; }

        public ImmutableArray<UInt128> Leaves { get; private set; }

        public ImmutableArray<int> Changed { get; private set; }

        /// <summary>Captures the state now, and selects its keys in slices.</summary>
        public async Sliced Freeze(Slicer slicer)
        {
            MayBeTorn = Cut.IsUnconfirmed;
            IsFreezing = true;
            var view = Hosted.Replica.Snapshots.ForBackup();
            Leaves = await view.HashLeaves(slicer);
            Changed = [.. Enumerable.Range(0, Leaves.Length).Where(leaf => known.IsEmpty ? Leaves[leaf] != 0 : Leaves[leaf] != known[leaf])];
            Frozen = await view.Select(Number, Changed.ToHashSet(), slicer, IsRecord);
        }
    }
}
