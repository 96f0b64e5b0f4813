using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Adds up one partition after another. Its cursor is a partition in two bytes, and a position in it or nothing.</summary>
/// <remarks>Sources stop at different positions, and a total cannot be cut back to the least of them as a page can.</remarks>
internal sealed class TotalResults : SearchResults
{
    private const int ParallelSearchesMax = 16;

    private readonly Query _query;
    private readonly Ring _ring;
    private readonly List<SearchSource> _sources;
    private readonly List<(Place Place, Total Total)> _read = [];
    private readonly Place _start;

    public TotalResults(Query query, List<SearchSource> sources, Ring ring)
    {
        _query = query;
        _ring = ring;
        _start = Place.Of(query.After);
        _sources =
        [
            .. from source in sources
               from one in source.Partitions
               where one.Partition >= _start.Partition
               orderby one.Partition
               let skipped = source.Skipped.FindAll(key => PartitionOf(key) == one.Partition)
               let start = one.Partition == _start.Partition ? _start.Position : null
               select new SearchSource(source.Node, [one], skipped) { Reached = start },
        ];
    }

    /// <summary>A partition that needs several searches runs alone. Work beyond it would be lost when the time ends.</summary>
    public override List<SearchSource> NextSources()
    {
        var open = _sources.FindAll(source => !source.HasEnded);
        return open[..Math.Min(open.Count, open[0].HasBegun ? 1 : ParallelSearchesMax)];
    }

    public override void AddRead(FoundRow row, ReadOnlyMemory<byte> json, Total total) =>
        _read.Add((new Place(PartitionOf(row.Key), row.Position), total));

    public override QueryReply.Page? TryFinish(bool isLate)
    {
        if (_sources.Find(source => !source.HasEnded) is not { } open) return new QueryReply.Page([], null) { Total = UpTo(Place.End) };
        if (!isLate || !_sources[0].HasBegun) return null;

        var end = new Place(open.Partitions[0].Partition, open.Reached);
        return new QueryReply.Page([], QueryCursor.Of(_query, end.ToBytes())) { Total = UpTo(end) };
    }

    private Total UpTo(Place end)
    {
        var searched = _sources.Where(source => source.Partitions[0].Partition <= end.Partition).Select(source => source.Total);
        var read = _read.Where(one => Follows(one.Place, _start) && !Follows(one.Place, end)).Select(one => one.Total);
        return searched.Concat(read).Aggregate(default(Total), (sum, part) => sum.Plus(part));
    }

    private bool Follows(Place key, Place cursor) => key.Partition == cursor.Partition
        ? cursor.Position is null || _query.Plan!.Path.Order.Compare(key.Position!, cursor.Position) > 0
        : key.Partition > cursor.Partition;

    private int PartitionOf(Key key) => _ring.PartitionOf(key.PlacementHash);

    private readonly record struct Place(int Partition, byte[]? Position)
    {
        public static Place End => new(int.MaxValue, null);

        public static Place Of(byte[]? cursor) =>
            cursor is [var high, var low, .. var position] ? new((high << 8) | low, position.Length > 0 ? position : null) : default;

        public byte[] ToBytes() => [(byte)(Partition >> 8), (byte)Partition, .. Position ?? []];
    }
}
