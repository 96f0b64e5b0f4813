using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;
using GossipCluster.Simulation.Tests.Queries;

namespace GossipCluster.Documents.Tests.Queries.Scans;

/// <summary>With any indexes, and whatever is written meanwhile, a scan equals a test of each document at its start.</summary>
public sealed class LocalScanTests
{
    private static readonly Key Bucket = Key.Of("t", "b", "-");

    private static readonly string[] Indexes =
        ["/a", "/b", "(/a,/b)", "(/b,desc(/a))", "/l", "$key", "words(/t)", "(/a) where {\"/b\":1}"];

    private static readonly string?[] Orders = [null, "/a", "desc(/b)", "/a,/b", "desc(/b),/a", "/l", "desc($key)", "length(/t),/a"];

    private static readonly string[] Conditions =
    [
        "{}", "{'/a':1}", "{'/b':1}", "{'/a':{'from':1},'/b':{'in':[0,2]}}", "{'or':[{'/a':0},{'/l':2}]}", "{'/l':{'above':0}}",
        "{'/a':{'above':{'member':'/b'}}}", "{'words(/t)':{'search':'te'}}", "{'$key':{'in':['k1','k2','k30']}}", "{'not':{'/a':1}}",
        "{'/t':{'contains':'ea'},'/b':{'missing':true}}", "{'$key':{'prefix':'k1'},'or':[{'/b':0},{'/a':{'missing':true}}]}",
    ];

    [Fact]
    public void Pages_and_totals_show_the_moment_at_which_they_began() =>
        Assert.DoesNotContain(Enumerable.Range(0, 300), seed => !IsRight(seed, QueryMutant.None));

    [Theory]
    [InlineData(QueryMutant.ForgetMoments)]
    [InlineData(QueryMutant.EndInsideTies)]
    public void A_scan_that_reads_present_values_or_ends_too_early_is_detected(QueryMutant mutant) =>
        Assert.Contains(Enumerable.Range(0, 300), seed => !IsRight(seed, mutant));

    [Theory]
    [InlineData("{'/a':{'above':{'member':'/b'}}}", null, false)]
    [InlineData("{'/a':7,'/b':{'to':{'member':'/a'}}}", "/b", true)]
    [InlineData("{'or':[{'/a':7},{'/a':8,'/b':0}]}", "/b", true)]
    [InlineData("{'/b':{'to':{'member':'/a'}}}", "desc(/a)", true)]
    public void An_index_that_narrows_or_orders_keeps_a_scan_within_its_budget(string where, string? order, bool fits)
    {
        var replica = new SearchedReplica("/a");
        for (var number = 0; number < 200; number++) replica.Put($"k{number}", $"{{'a':{number},'b':0}}");
        var plan = new QueryPlanner(new() { Where = where.Replace('\'', '"'), Order = order }).Scan();

        using var moment = new Moment(replica.Durable, Bucket, IndexRules.Default);
        var found = Start(plan, after: null, limit: 5, moment, Slicer.Unlimited, budget: 20).GetResult();

        Assert.Equal(fits ? SearchOutcome.Found : SearchOutcome.OverBudget, found.Outcome);
        Assert.InRange(found.Cost.Reads, 1, 21);
    }

    private static bool IsRight(int seed, QueryMutant mutant)
    {
        var random = new Random(seed);
        var replica = new SearchedReplica(new SimIndexRules(mutant), [.. Indexes.Where(_ => random.Next(3) == 0)]);
        var documents = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i < 60; i++) Write();

        var plan = new QueryPlanner(new()
        {
            Where = Pick(Conditions).Replace('\'', '"'),
            Order = Pick(Orders),
            Defaults = Pick<string?>(null, """{"/b":1}"""),
            Counts = random.Next(4) == 0,
        }).Scan();
        byte[]? after = null;
        do
        {
            var expected = MatchesAfter(after, plan, documents);
            var limit = Pick(1, 3, 100);
            var slicer = new Slicer(1);
            using var moment = new Moment(replica.Durable, Bucket, new SimIndexRules(mutant));
            var running = Start(plan, after, limit, moment, slicer, budget: long.MaxValue);
            while (slicer.RunSlice())
            {
                if (random.Next(8) == 0) Write();
            }

            var found = running.GetResult();
            if (plan.IsTotal) return found.Total.Count == expected.Count;
            if (!found.Rows.Select(row => row.Key.Name).SequenceEqual(expected.Take(limit), StringComparer.Ordinal)) return false;
            if (expected.Count > limit ? found.Reached is null : found.Reached is not null) return false;
            after = found.Reached;
        }
        while (after is not null && random.Next(5) > 0);

        return true;

        T Pick<T>(params T[] values) => values[random.Next(values.Length)];

        void Write()
        {
            var key = $"k{random.Next(40)}";
            string[] members =
            [
                $"'a':{random.Next(3)}", $"'b':{random.Next(3)}", $"'l':[{random.Next(3)},{random.Next(3)}]",
                $"'t':'{Pick("tea", "Tea pot", "rice", string.Empty)}'",
            ];
            documents[key] = $"{{{string.Join(',', members.Where(_ => random.Next(5) > 0))}}}";
            if (random.Next(6) == 0) documents.Remove(key);

            replica.Delete(key);
            if (documents.TryGetValue(key, out var json)) replica.Put(key, json);
        }
    }

    private static List<string> MatchesAfter(byte[]? after, QueryPlan plan, Dictionary<string, string> documents) =>
    [
        .. documents
            .Select(one => (one.Key, Position: plan.PositionOf(BytesOf(one.Key), BytesOf(one.Value))))
            .Where(one => one.Position is not null && (after is null || plan.Path.Order.Compare(one.Position, after) > 0))
            .OrderBy(one => one.Position!, plan.Path.Order)
            .Select(one => one.Key),
    ];

    private static byte[] BytesOf(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"'));

    private static Sliced<Findings> Start(QueryPlan plan, byte[]? after, int limit, Moment moment, Slicer slicer, long budget)
    {
        var task = new SearchTask(Bucket, plan, after, limit, 1 << 20, ReturnsValues: false);
        return new LocalScan(task, [moment], now: 1, slicer) { Budget = budget }.Run();
    }
}
