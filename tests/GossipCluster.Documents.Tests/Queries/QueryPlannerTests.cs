using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Tests.Queries;

public sealed class QueryPlannerTests
{
    private const string OfUsers = "unique(lower(/mail)) where {'$key':{'prefix':'user:'}}";

    private static readonly IndexList Indexes = new(["$key", "/at", "/who", "(/who,/state,/at)", "/l/sku", Json(OfUsers)!]);

    [Theory]
    [InlineData("{'/who':1}", null, null, "/who")]
    [InlineData("{'/who':1,'/state':{'in':[1,2]},'/x':1}", "desc(/at)", null, "(/who,/state,/at)")]
    [InlineData("{'/who':{'from':1},'/state':5}", "/who,/state,/at", null, "(/who,/state,/at)")]
    [InlineData("{'/who':1}", "/who,/state", null, "(/who,/state,/at)")]
    [InlineData("{'or':[{'/who':1,'/x':1},{'/who':2}]}", null, null, "/who")]
    [InlineData("{'/l':{'any':{'/sku':1,'/n':2}}}", null, null, "/l/sku")]
    [InlineData("{'lower(/mail)':'A'}", null, "{'$key':{'prefix':'user:'}}", OfUsers)]
    [InlineData(null, "desc(/at)", "{'/type':1}", "/at")]
    public void The_narrowest_index_with_the_order_is_chosen(string? where, string? order, string? scope, string index)
    {
        var planner = new QueryPlanner(new Search { Where = Json(where), Order = order, Scope = Json(scope) });

        Assert.Equal(Json(index), planner.PlansFor(Indexes)[0].Search.Index);
    }

    [Theory]
    [InlineData("{'/state':1}", "desc(/at)", "(/state,/at)")]
    [InlineData("{'/n':{'above':1},'/state':1}", null, "(/state,/n)")]
    [InlineData("{'/who':1}", "desc(/state),/at", "(/who,/state,desc(/at))")]
    [InlineData("{'lower(/mail)':'a'}", null, "lower(/mail)")]
    [InlineData("{'/a, b':1}", null, "('/a, b')")]
    [InlineData("{'/n':{'above':1}}", "/at", null)]
    [InlineData("{'or':[{'/who':1},{'/at':2}]}", null, null)]
    public void A_query_that_would_scan_gets_no_plan_but_the_index_that_it_needs(string where, string? order, string? index)
    {
        var planner = new QueryPlanner(new Search { Where = Json(where), Order = order, Scope = Json("{'$key':{'prefix':'t:'}}") });

        Assert.Empty(planner.PlansFor(Indexes));
        Assert.Equal(Json(index), planner.FittingIndex);
    }

    [Theory]
    [InlineData("{'state':1}", "expected a JSON pointer such as /customer at 'state'")]
    [InlineData("{'/a':{'gt':1}}", "'gt' is no test")]
    [InlineData("{'/a':[1,2]}", "use 'in'")]
    [InlineData("{'/a':{}}", "has no test")]
    [InlineData("{'/a':{'from':1,'to':'2'}}", "of one kind")]
    [InlineData("{'or':{}}", "must be an array")]
    [InlineData("{'$key':1}", "only with a string")]
    [InlineData("{'/l':{'any':{'$key':'a'}}}", "an element has no $key")]
    [InlineData(@"{'/a':'\ud800'}", "no valid JSON")]
    [InlineData("", "no valid JSON")]
    [InlineData("[]", "must be a JSON object")]
    public void An_invalid_condition_is_refused_with_its_cause(string where, string cause) => AssertRefused(where, cause);

    [Theory]
    [InlineData("{'or':[]}")]
    [InlineData("{'/unindexed':{'in':[]}}")]
    public void A_condition_that_nothing_meets_needs_no_index_of_its_own(string where) =>
        Assert.Empty(new QueryPlanner(new Search { Where = Json(where) }).PlansFor(Indexes)[0].Path.Runs);

    [Fact]
    public void A_partial_index_fits_its_own_condition()
    {
        var where = Json("{'or':[{'/a':1,'/b':2},{'not':{'/l':{'any':{}}}}]}");

        Assert.Single(new QueryPlanner(new Search { Where = where }).PlansFor(new IndexList([$"(/at) where {where}"])));
    }

    [Fact]
    public void Conditions_have_limits()
    {
        AssertRefused($"{{'/a':{{'in':[{string.Join(',', new int[ConditionParser.ValuesMax + 1])}]}}}}", "more than 1000 values");
        AssertRefused($"{{'or':[{string.Join(',', Enumerable.Repeat("{'/a':1}", ConditionParser.TestsMax + 1))}]}}", "more than 256 tests");
        AssertRefused(string.Concat(Enumerable.Repeat("{'not':", 1000)), "depth");
        AssertRefused($"{{'or':[{string.Join(',', Enumerable.Repeat("{'not':{}}", 300))}]}}", "more than 256 tests");
        AssertRefused($"{{'{new string('/', 600)}':{{'any':{{'{new string('/', 600)}':1}}}}}}", "a pointer has more than");
        AssertRefused(new string(' ', QueryJson.BytesMax + 1), "bytes");
    }

    private static void AssertRefused(string where, string cause)
    {
        var error = Assert.Throws<FormatException>(() => new QueryPlanner(new Search { Where = Json(where) }));
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
    }

    private static string? Json(string? text) => text?.Replace('\'', '"');
}
