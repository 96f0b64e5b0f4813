using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Shards;

/// <summary>Selects the first entries of a range in an index.</summary>
/// <param name="Bucket">Any key of the bucket.</param>
/// <param name="Index">The name of the index.</param>
/// <param name="Range">The positions.</param>
/// <param name="Limit">The most entries.</param>
internal sealed record IndexSelection(Key Bucket, string Index, PositionRange Range, int Limit)
{
    public const int LimitMax = 1024;

    /// <summary>The index in the survey for a scan.</summary>
    public const string NoIndex = "";

    private const int Descending = 1;
    private const int ByMoment = 2;

    private static readonly Form<PositionRange> RangeForm = Fields(
        IndexPosition.Form, IndexPosition.Form, Number(0, Descending | ByMoment, "the flags of a range"),
        (low, high, flags) => new PositionRange(low, high, (flags & Descending) != 0)
        {
            Times = (flags & ByMoment) != 0 ? TimeOrder.ByMoment : TimeOrder.ByText,
        },
        range => (range.Low, range.High, (range.IsDescending ? Descending : 0) | (range.Times == TimeOrder.ByMoment ? ByMoment : 0)));

    public static readonly Form<IndexSelection> Form = Fields(
        Key.Form, Text(IndexList.NameBytesMax), RangeForm, Number(1, LimitMax, "a number of entries"),
        (bucket, index, range, limit) => new IndexSelection(bucket, index, range, limit), m => (m.Bucket, m.Index, m.Range, m.Limit));
}

/// <summary>A key that may match a query: its <see cref="IndexPosition"/> on some replica, and the size of its items there.</summary>
internal readonly record struct IndexEntry(byte[] Position, int Bytes);

/// <summary>A partition to search.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Known">If set, the replica also names the keys that have changes beyond this clock.</param>
/// <param name="Decided">If set, the replica is up to date exactly if it has all of this clock.</param>
internal readonly record struct AskedPartition(int Partition, DotSet? Known, DotSet? Decided = null);

/// <summary>Whether the answer of a replica counts for the quorum.</summary>
internal enum IndexState
{
    UpToDate,

    /// <summary>It is a fallback, has not synced yet, sees another ring, or lacks a decision.</summary>
    Behind,

    /// <summary>It has not built the index yet, and has sent no entries.</summary>
    Building,

    /// <summary>The same, and it has no memory to go on.</summary>
    NoMemory,
}

/// <summary>A partition that was searched.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="State">The state of the replica.</param>
/// <param name="Clock">Its clock, if the index has sums or the question had a clock.</param>
/// <param name="Named">The changes beyond <see cref="AskedPartition.Known"/> whose keys the reply names.</param>
internal readonly record struct SearchedPartition(int Partition, IndexState State, DotSet? Clock = null, DotSet? Named = null);

/// <summary>Asks a shard to search several partitions. It is addressed to the first, and answered by <see cref="IndexReply"/>.</summary>
internal sealed record IndexRequest(ulong Call, long RingVersion, IndexSelection Selection, IReadOnlyList<AskedPartition> Asked)
    : CoordinationMessage(Call)
{
    private static readonly Form<AskedPartition> Partition = Fields(
        Number(0, Partitions.CountMax - 1, "a partition"), Optional(DotSet.Form), Optional(DotSet.Form),
        (partition, known, decided) => new AskedPartition(partition, known, decided), m => (m.Partition, m.Known, m.Decided));

    public static readonly Form<IndexRequest> Form = Fields(
        Varint, Long, IndexSelection.Form, ListOf(Partition, Partitions.CountMax),
        (call, ring, selection, asked) => new IndexRequest(call, ring, selection, asked),
        m => (m.Call, m.RingVersion, m.Selection, m.Asked));
}

/// <summary>The entries of all asked partitions that a shard owns.</summary>
/// <param name="Call">From the request.</param>
/// <param name="ShardCount">How many shards the node has. The caller asks the others for the remaining partitions.</param>
/// <param name="Searched">The partitions.</param>
/// <param name="Entries">Their first entries, in order.</param>
/// <param name="Unplaced">Keys that can be at any position: those with long arrays, and those with named changes.</param>
internal sealed record IndexReply(
    ulong Call, int ShardCount, IReadOnlyList<SearchedPartition> Searched, IReadOnlyList<IndexEntry> Entries,
    IReadOnlyList<IndexEntry> Unplaced) : CoordinationMessage(Call)
{
    /// <summary>A reply with this many unplaced keys may lack others.</summary>
    public const int UnplacedMax = 4096;

    private static readonly Form<SearchedPartition> Partition = Fields(
        Number(0, Partitions.CountMax - 1, "a partition"), Number(0, (int)IndexState.NoMemory, "the state of an index"),
        Optional(DotSet.Form), Optional(DotSet.Form),
        (partition, state, clock, named) => new SearchedPartition(partition, (IndexState)state, clock, named),
        searched => (searched.Partition, (int)searched.State, searched.Clock, searched.Named));

    private static readonly Form<IndexEntry> Entry = Fields(
        IndexPosition.Form.Where(position => IndexPosition.NameOf(position).Length is > 0 and <= Key.NameBytesMax, "a key"),
        Number(0, int.MaxValue, "a size"), (position, bytes) => new IndexEntry(position, bytes), entry => (entry.Position, entry.Bytes));

    public static readonly Form<IndexReply> Form = Fields(
        Varint, Number(1, Partitions.CountMax, "a number of shards"), ListOf(Partition, Partitions.CountMax),
        ListOf(Entry, IndexSelection.LimitMax), ListOf(Entry, UnplacedMax),
        (call, shards, searched, entries, unplaced) => new IndexReply(call, shards, searched, entries, unplaced),
        m => (m.Call, m.ShardCount, m.Searched, m.Entries, m.Unplaced));
}
