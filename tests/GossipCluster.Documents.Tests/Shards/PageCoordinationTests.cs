using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Tests.Shards;

public sealed class PageCoordinationTests
{
    private static readonly Query Two =
        new(Key.Of("orders", "b", "-"), QueryFilter.OfRange("/v", null, null)!, new ReadQuorum(3, 2, 0)) { Limit = 2 };

    private readonly PageCoordination _page = new(Two, IndexRules.Default);

    [Fact]
    public void A_document_that_changes_before_its_read_appears_at_its_new_value()
    {
        Scan(Entry(1, "a"), Entry(2, "b"));

        _page.Read([Found(3), Found(2)]);

        var page = Assert.IsType<QueryReply.Page>(Answer(TimeSpan.Zero));
        Assert.Equal(["b", "a"], page.Matches.Select(match => match.Key.Name));
        Assert.Null(page.Next);
    }

    [Fact]
    public void After_half_of_the_time_a_page_ends_at_the_last_candidate_that_was_read()
    {
        Scan(Entry(1, "a"), Entry(2, "b"), Entry(3, "c"));

        _page.Read([Found(9), new ReadReply.NotFound(DotSet.Empty)]);

        var page = Assert.IsType<QueryReply.Page>(Answer(Two.Timeout / 2));
        Assert.Empty(page.Matches);
        Assert.Equal(Entry(2, "b").Position, QueryCursor.Resume(Two, page.Next!)!.After);
    }

    [Fact]
    public void An_atomic_bucket_is_decided_again_if_no_replica_reaches_the_clock()
    {
        var page = new PageCoordination(Two with { Bucket = Two.Bucket.ToAtomic() }, IndexRules.Default);
        Assert.IsType<QueryStep.Read>(page.Next(TimeSpan.Zero));
        page.Read([new ReadReply.NotFound(DotSet.Empty)]);
        var scan = Assert.IsType<QueryStep.Scan>(page.Next(TimeSpan.Zero));

        page.Scanned([new ScanResult(scan.Selection, IndexRules.Default) { Failure = QueryFailures.TimedOut }]);

        Assert.NotNull(scan.Decided);
        Assert.IsType<QueryStep.Read>(page.Next(scan.Timeout));
    }

    [Fact]
    public void Large_values_are_not_read_together() =>
        Assert.Single(Scan(Entry(1, "a") with { Bytes = Two.BytesMax }, Entry(2, "b")).Commands);

    [Fact]
    public void A_read_that_fails_is_not_taken_for_a_missing_key()
    {
        var failed = new ReadReply.Unsatisfied("timeout");
        Scan(Entry(1, "a"), Entry(2, "b"));

        _page.Read([failed, Found(2)]);

        Assert.Equal(new QueryReply.ReadFailed(failed), Answer(TimeSpan.Zero));
    }

    [Fact]
    public void A_query_that_has_no_time_for_its_long_arrays_names_one()
    {
        var result = new ScanResult(Assert.IsType<QueryStep.Scan>(_page.Next(TimeSpan.Zero)).Selection, IndexRules.Default);
        result.Unplaced.Add(IndexPosition.Of(IndexValue.LongArray, "a"u8), 10);
        _page.Scanned([result]);

        Assert.Equal(QueryFailures.SlowLongArrays("a"), Answer(Two.Timeout));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 9)]
    public void A_cursor_before_the_range_does_not_widen_it(bool isDescending, byte cursor)
    {
        var range = new PositionRange([4], [5], isDescending);

        Assert.Equal(range, range.After([cursor]));
    }

    private static IndexEntry Entry(int value, string name) =>
        new(IndexPosition.Of(IndexValue.OfNumber(Encoding.UTF8.GetBytes($"{value}")), Encoding.UTF8.GetBytes(name)), Bytes: 10);

    private static ReadReply Found(int value) =>
        new ReadReply.Found(new DocumentValue(Encoding.UTF8.GetBytes($$"""{"v":{{value}}}""")), DotSet.Empty);

    private QueryStep.Read Scan(params IndexEntry[] entries)
    {
        var result = new ScanResult(Assert.IsType<QueryStep.Scan>(_page.Next(TimeSpan.Zero)).Selection, IndexRules.Default);
        result.Add(new IndexReply(Call: 1, ShardCount: 1, [], entries, []));
        _page.Scanned([result]);
        return Assert.IsType<QueryStep.Read>(_page.Next(TimeSpan.Zero));
    }

    private QueryReply Answer(TimeSpan elapsed) => Assert.IsType<QueryStep.Answer>(_page.Next(elapsed)).Reply;
}
