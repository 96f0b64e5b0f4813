using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Shards;

/// <summary>Answers an <see cref="IndexRequest"/> with one merged list for all its partitions, or with their clocks.</summary>
internal sealed class IndexAnswers(ShardContext shard, HostedReplicas replicas, IndexBuilder builder) : ShardPart
{
    // Limits the time for one request. Replicas that differ by more must sync first.
    private const int LogEntriesMax = 16_384;

    public override void AddRoutes(Routes routes)
    {
        routes.On<IndexRequest>((at, request) => shard.Send(at.From, at.Replica, ReplyTo(request, at.Replica.N, hashes: null)));
        routes.On<SurveyRequest>((at, survey) =>
            shard.Send(at.From, at.Replica, ReplyTo(survey.Request, at.Replica.N, survey.ClockHashes)));
    }

    private IndexReply ReplyTo(IndexRequest request, int n, IReadOnlyList<ulong>? hashes)
    {
        var selection = request.Selection;
        var definition = new IndexDefinition(selection.Bucket.Type, n, selection.Index);
        var needsNoIndex = hashes is not null && selection.Index is IndexSelection.NoIndex;
        List<SearchedPartition> searched = new(request.Asked.Count);
        List<Source> sources = new(request.Asked.Count);
        for (var place = 0; place < request.Asked.Count; place++)
        {
            var asked = request.Asked[place];
            var address = new ReplicaAddress(n, asked.Partition);
            if (!shard.Owns(address)) continue;

            if (replicas.Find(address) is not { IsVacant: false } hosted) searched.Add(Empty(asked, isSurvey: hashes is not null));
            else if (needsNoIndex) sources.Add(new(hosted, Index: null, asked, hashes![place]));
            else if (builder.Find(hosted, definition) is { IsBuilt: true } index) sources.Add(new(hosted, index, asked, hashes?[place]));
            else searched.Add(new(asked.Partition, builder.HasRoomFor(definition) ? IndexState.Building : IndexState.NoMemory));
        }

        var longArrays = selection with { Range = PositionRange.LongArrays, Limit = IndexReply.UnplacedMax };
        var unplaced = Merge(sources.FindAll(source => hashes is null && source.Index!.HasLongArrays), longArrays);
        var budget = LogEntriesMax;
        foreach (var (hosted, index, (_, known, decided), hash) in sources)
        {
            var isBehind = decided is null ? shard.IsBehind(hosted, request.RingVersion) : !hosted.HasAll(decided);
            var state = isBehind ? IndexState.Behind : IndexState.UpToDate;
            var needsClock = hash is null ? known is not null || (index!.HasSums && decided is null) : hash != hosted.ClockHash;
            var named = known is null ? null : NameChanges(hosted.Replica, known, selection.Bucket, unplaced, ref budget);
            searched.Add(new SearchedPartition(hosted.Address.Partition, state, needsClock ? hosted.Replica.Clock : null, named));
        }

        return new IndexReply(request.Call, shard.Count, searched, hashes is null ? Merge(sources, selection) : [], unplaced);
    }

    private static SearchedPartition Empty(AskedPartition asked, bool isSurvey) =>
        new(asked.Partition, IndexState.Behind, asked.Known is null && !isSurvey ? null : DotSet.Empty);

    /// <summary>Takes one lookup for each source, and one for each entry of the result.</summary>
    private static List<IndexEntry> Merge(List<Source> sources, IndexSelection selection)
    {
        var heads = new PriorityQueue<Source, byte[]>(selection.Range.Order);
        foreach (var source in sources) AddHead(source, selection.Range);

        List<IndexEntry> entries = [];
        while (entries.Count < selection.Limit && heads.TryDequeue(out var source, out var position))
        {
            entries.Add(new IndexEntry(position, BytesOf(source.Hosted.Replica, IndexPosition.KeyOf(position, selection.Bucket))));
            AddHead(source, selection.Range.After(position));
        }

        return entries;

        void AddHead(Source source, PositionRange range)
        {
            if (source.Index!.FirstIn(range, selection.Bucket) is { } first) heads.Enqueue(source, first);
        }
    }

    /// <summary>Adds the keys of the bucket that have logged changes beyond a clock. Returns these changes; null if too many.</summary>
    private static DotSet? NameChanges(Replica replica, DotSet known, Key bucket, List<IndexEntry> unplaced, ref int budget)
    {
        var changes = replica.Clock.Except(replica.Resolve(known)).Except(replica.Log.Unlogged.ToSet());
        HashSet<Key> keys = [];
        foreach (var entry in replica.Log.EntriesOf(changes))
        {
            if (entry is null || budget == 0) return null;

            budget--;
            if (entry.IdCompaction is null && entry.Key.Flat.StartsWith(bucket.BucketPrefix) && !entry.Key.IsHidden) keys.Add(entry.Key);
        }

        if (unplaced.Count + keys.Count >= IndexReply.UnplacedMax) return null;
        unplaced.AddRange(keys.Select(key => new IndexEntry(IndexPosition.Of([], key.NameBytes), BytesOf(replica, key))));
        return changes;
    }

    /// <summary>A packed key is small, and not worth unpacking for its exact size.</summary>
    private static int BytesOf(Replica replica, Key name)
    {
        var key = replica.Durable.HomeOf(name);
        var keys = replica.Durable.Keys;
        return (keys.ColdCount == 0 ? keys.PackedBytesOf(key) : null) ?? keys.EntryOf(key).ByteCount;
    }

    private readonly record struct Source(HostedReplica Hosted, ReplicaIndex? Index, AskedPartition Asked, ulong? ClockHash);
}
