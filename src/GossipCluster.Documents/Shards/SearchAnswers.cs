using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Runs the <see cref="SearchRequest"/>s of all nodes on the replicas of this shard, in slices.</summary>
internal sealed class SearchAnswers(ShardContext shard, HostedReplicas replicas, IndexBuilder builder, SlicedWork work) : ShardPart
{
    // A caller repeats its request while it waits.
    private readonly HashSet<(NodeName From, ulong Call)> _running = [];

    public override void AddRoutes(Routes routes) => routes.On<SearchRequest>(Begin);

    private void Begin(Arrival at, SearchRequest request)
    {
        if (_running.Add((at.From, request.Call))) work.StartWalk(slicer => Answer(at, request, slicer), TimeSpan.MaxValue);
    }

    private async Sliced Answer(Arrival at, SearchRequest request, Slicer slicer)
    {
        var findings = Findings.NotReady;
        if (shard.RequestCount <= shard.Options.RequestsMax && SourcesOf(request, at.Replica.N) is { } sources)
        {
            var now = shard.WallClock.ToUnixTimeMilliseconds();
            var endsAt = shard.Now + request.Time;
            var search = new LocalSearch(request.Task, sources, now, slicer)
            {
                Skipped = [.. request.Skipped],
                IsLate = () => shard.Now >= endsAt,
            };
            findings = await search.Run();
        }

        _running.Remove((at.From, request.Call));
        shard.Send(at.From, at.Replica, new SearchReply(request.Call, findings));
    }

    /// <summary>Null if a replica is no longer as the survey has found it.</summary>
    private List<SearchedIndex>? SourcesOf(SearchRequest request, int n)
    {
        var definition = new IndexDefinition(request.Task.Bucket.Type, n, request.Task.Plan.Path.Shape.Name);
        List<SearchedIndex> sources = new(request.Searched.Count);
        foreach (var surveyed in request.Searched)
        {
            if (surveyed.FindIn(shard, replicas, n) is not { } hosted) return null;
            if (builder.Find(hosted, definition) is not { IsBuilt: true } index) return null;
            sources.Add(new SearchedIndex(hosted.Replica.Durable, index));
        }

        return sources;
    }
}
