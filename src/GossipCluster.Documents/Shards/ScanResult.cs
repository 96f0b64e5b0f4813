using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Shards;

/// <summary>The candidates that the replicas of some partitions have for a selection.</summary>
internal sealed class ScanResult(IndexSelection selection, IndexRules rules)
{
    /// <summary>The first entries of all replicas together, in order. If there are fewer than the limit, no replica has more.</summary>
    public List<IndexEntry> Entries { get; private set; } = [];

    /// <summary>Keys that can be at any position, each with its size.</summary>
    public SortedDictionary<byte[], int> Unplaced { get; } = new(IndexPosition.Ascending);

    /// <summary>After a survey, the replica with the greatest clock of each partition that has data, by node and shard.</summary>
    public Dictionary<(NodeName Node, int Shard), List<SurveyedPartition>> Greatest { get; } = [];

    /// <summary>The ring of the scan; null if it has not begun.</summary>
    public Ring? Ring { get; set; }

    /// <inheritdoc cref="QueryReply.Page.IsPartial"/>
    public bool IsPartial { get; set; }

    /// <summary>Why candidates may be missing; null if none is.</summary>
    public QueryReply? Failure { get; set; }

    public void Add(IndexReply reply)
    {
        Merge(reply.Entries);
        foreach (var (position, bytes) in reply.Unplaced) AddUnplaced(position, bytes);
    }

    public void Add(ScanResult other)
    {
        Merge(other.Entries);
        foreach (var (position, bytes) in other.Unplaced) AddUnplaced(position, bytes);
        IsPartial |= other.IsPartial;
        Failure ??= other.Failure;
    }

    private void AddUnplaced(byte[] position, int bytes) => Unplaced[position] = Math.Max(bytes, Unplaced.GetValueOrDefault(position));

    private void Merge(IReadOnlyList<IndexEntry> more)
    {
        if (more.Count == 0) return;

        List<IndexEntry> merged = [];
        foreach (var entry in Entries.Concat(more).OrderBy(entry => entry.Position, selection.Range.Order))
        {
            var isRepeated = merged is [.., var last] && last.Position.AsSpan().SequenceEqual(entry.Position);
            if (isRepeated) merged[^1] = entry with { Bytes = Math.Max(entry.Bytes, merged[^1].Bytes) };
            else if (merged.Count < rules.CompleteCount(selection.Limit)) merged.Add(entry);
        }

        Entries = merged;
    }
}
