using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Tests.Queries;

/// <summary>A replica with documents and built indexes.</summary>
internal sealed class SearchedReplica
{
    private readonly Replica _replica = new(TestReplicas.Id(1));
    private readonly IndexList _indexes;

    public SearchedReplica(params string[] indexes)
        : this(IndexRules.Default, indexes)
    {
    }

    public SearchedReplica(IndexRules rules, string[] indexes)
    {
        _indexes = new IndexList([.. indexes]);
        var all = Array.ConvertAll(indexes, name => new ReplicaIndex(new("t", 3, name), _replica.Table, rules));
        ReplicaIndexes.Declare(_replica.Durable, all);
        foreach (var index in all) index.BuildStep(_replica.Durable.Keys);
    }

    public DurableState Durable => _replica.Durable;

    public void Put(string name, string json)
    {
        var context = new WriteContext(DateTimeOffset.UnixEpoch);
        Assert.Null(_replica.Stage(DataType.Document, Key.Of("t", "b", name), DocumentSteps.Put(json), context).Error);
        _replica.Commit(_replica.Seal());
    }

    public void Delete(string name)
    {
        _replica.Stage(DataType.Document, Key.Of("t", "b", name), Operation.Delete.Instance, new WriteContext(DateTimeOffset.UnixEpoch));
        _replica.Commit(_replica.Seal());
    }

    public IReadOnlyList<QueryPlan> PlansFor(Search search) => new QueryPlanner(search).PlansFor(_indexes);

    public Findings Find(Search search) => Start(PlansFor(search)[0], after: null, SearchTask.LimitMax, Slicer.Unlimited).GetResult();

    public Sliced<Findings> Start(QueryPlan plan, byte[]? after, int limit, Slicer slicer)
    {
        var index = ReplicaIndexes.Of(Durable).Single(one => one.Shape.Name == plan.Search.Index);
        var task = new SearchTask(Key.Of("t", "b", "-"), plan, after, limit, 1 << 20, ReturnsValues: false);
        return new LocalSearch(task, [new SearchedIndex(Durable, index)], now: 1, slicer).Run();
    }

    /// <summary>The keys of all pages.</summary>
    public List<string> KeysOf(QueryPlan plan, int limit)
    {
        List<string> keys = [];
        byte[]? after = null;
        do
        {
            var page = Start(plan, after, limit, Slicer.Unlimited).GetResult();
            keys.AddRange(page.Rows.Select(row => row.Key.Name));
            after = page.Reached;
        }
        while (after is not null);
        return keys;
    }
}
