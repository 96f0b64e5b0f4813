using System.Text;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Tests.Queries;

public sealed class LocalSearchTests
{
    private static readonly string Long = new('x', 300);

    private static readonly string[] Scalars =
    [
        "null", "true", "-1", "0", "1.0", "2", "''", "'a'", "'A'", "'ab'", @"'a\u0000'", $"'{Long}1'", $"'{Long}2'",
        "'2027-03-01T10:30:00Z'", "'2027-03-01 12:30:00+02'",
    ];

    private readonly Random _random = new(1);

    [Fact]
    public void Every_index_finds_the_documents_that_a_scan_finds()
    {
        string[] indexes = ["$key", "/a", "lower(/a)", "(/a,/b)", "(desc(/b),desc(/a))", "/l/v", "(/l/*/v,/a)"];
        var replica = new SearchedReplica([.. indexes, """(/b) where {"/a":{"from":0}}"""]);
        Dictionary<string, string> documents = new(StringComparer.Ordinal);
        for (var i = 0; i < 200; i++)
        {
            var name = $"a{_random.Next(80)}";
            documents[name] = ObjectOf(("a", AnyValue()), ("b", AnyValue()), ("l", ArrayOf(() => ObjectOf(("v", AnyValue())))));
            replica.Put(name, documents[name]);
        }

        for (var i = 0; i < 250; i++)
        {
            var search = new Search { Where = Json(AnyCondition(2)), Defaults = Json(ObjectOf(("/a", Scalar()), ("/l/v", Scalar()))) };
            var condition = ConditionParser.Parse(search.Where, MemberDefaults.Parse(search.Defaults));
            var expected = documents.Where(one => condition.Holds(Utf8(one.Key), Utf8(one.Value))).Select(one => one.Key);
            var named = replica.PlansFor(search with { Index = Pick(indexes), IsDescending = i % 2 == 0 });
            foreach (var plan in replica.PlansFor(search).Concat(named))
                Assert.Equal((plan.Search, Sorted(expected)), (plan.Search, Sorted(replica.KeysOf(plan, _random.Next(1, 30)))));
        }

        static string Sorted(IEnumerable<string> keys) => string.Join(' ', keys.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 1)]
    [InlineData(false, 1000)]
    [InlineData(true, 7)]
    public void Missing_members_are_ordered_at_their_defaults(bool isReversed, int limit)
    {
        var replica = new SearchedReplica("(/s,/a,desc(/b),/c)");
        var rows = Enumerable.Range(100, 400).Select(key => (Key: $"{key}", S: Next(), A: Next(), B: Next(), C: Next())).ToList();
        foreach (var row in rows)
        {
            var members = "sabc".Zip([row.S, row.A, row.B, row.C]).Where(member => member.Second != 0 || _random.Next(2) == 0);
            replica.Put(row.Key, $"{{{string.Join(',', members.Select(member => $"'{member.First}':{member.Second}"))}}}");
        }

        var plan = replica.PlansFor(new Search
        {
            Where = Json("{'/s':{'in':[0,1]}}"),
            Order = isReversed ? "desc(/a),/b,desc(/c)" : "/a,desc(/b),/c",
            Defaults = Json("{'/s':0,'/a':0,'/b':0,'/c':0}"),
        })[0];

        var expected = rows.Where(row => row.S >= 0).OrderBy(row => (row.A, -row.B, row.C)).Select(row => row.Key);
        Assert.Equal(isReversed ? expected.Reverse() : expected, replica.KeysOf(plan, limit));

        int Next() => _random.Next(-1, 2);
    }

    [Theory]
    [InlineData("{'/a':1}", 50, 0)]
    [InlineData("{'/a':1,'not':{'/c':0},'$key':{'prefix':'k'}}", 40, 0)]
    [InlineData("{'/a':1,'/d':7}", 1, 50)]
    public void A_count_reads_documents_only_for_members_that_the_index_lacks(string where, int count, int reads)
    {
        var replica = new SearchedReplica("(/a,/b,/c)");
        for (var i = 0; i < 100; i++) replica.Put($"k{i}", $"{{'a':{i % 2},'b':{i},'c':{i % 5},'d':{i}}}");

        var found = replica.Find(new Search { Where = Json(where), Counts = true });

        Assert.Equal((count, new QueryCost(50, reads)), (found.Total.Count, found.Cost));
    }

    [Theory]
    [InlineData("0.1 0.2 null", "0.3")]
    [InlineData("12.50 -13 [1e-3,2]", "1.501")]
    [InlineData("-0.05", "-0.05")]
    [InlineData("9223372036854775807 1 1E+20", "109223372036854775808")]
    [InlineData("1 '2'", null)]
    [InlineData("1e999999999", null)]
    public void A_sum_is_exact_or_refused(string values, string? sum)
    {
        var replica = new SearchedReplica("$key");
        foreach (var (number, value) in values.Split(' ').Index()) replica.Put($"k{number}", $"{{'v':{value}}}");

        var found = replica.Find(new Search { Sum = "/v" });

        Assert.Equal(sum, found.Outcome == SearchOutcome.Found ? found.Total.Sum : null);
    }

    [Fact]
    public void A_document_with_too_many_combinations_is_found_at_its_place()
    {
        var replica = new SearchedReplica("(/a,/b)");
        var many = string.Join(',', Enumerable.Range(5, 100));
        replica.Put("x", "{'a':7,'b':9}");
        replica.Put("y", $"{{'a':[{many}],'b':[{many}]}}");
        replica.Put("z", "{'a':7,'b':1}");

        Assert.Equal(["z", "y", "x"], replica.KeysOf(replica.PlansFor(new Search { Where = Json("{'/a':7}"), Order = "/b" })[0], limit: 1));
        Assert.Equal(3, ReplicaIndexes.Of(replica.Durable)[0].Entries.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Writes_between_slices_hide_no_unchanged_document(bool isDescending)
    {
        var replica = new SearchedReplica("/a");
        var stable = Enumerable.Range(0, 300).Select(number => $"{number:000}-stays-as-it-is").ToList();
        foreach (var name in stable) replica.Put(name, "{'a':1}");
        var plan = replica.PlansFor(new Search { Where = Json("{'/a':1}"), IsDescending = isDescending })[0];
        var slicer = new Slicer(1);

        var running = replica.Start(plan, after: null, SearchTask.LimitMax, slicer);
        while (slicer.RunSlice()) replica.Put($"{_random.Next(300):000}", $"{{'a':{_random.Next(2)}}}");

        var found = running.GetResult().Rows.Select(row => row.Key.Name).Where(stable.Contains);
        Assert.Equal(stable, isDescending ? found.Reverse() : found);
    }

    [Fact]
    public void A_search_has_no_result_if_its_index_was_reset_meanwhile()
    {
        var replica = new SearchedReplica("$key");
        replica.Put("k", "{}");
        var slicer = new Slicer(1);

        var running = replica.Start(replica.PlansFor(new Search())[0], after: null, limit: 5, slicer);
        while (slicer.RunSlice()) ReplicaIndexes.Of(replica.Durable)[0].Reset();

        Assert.Equal(SearchOutcome.NotReady, running.GetResult().Outcome);
    }

    [Fact]
    public void One_value_beside_a_missing_member_is_still_ordered()
    {
        var replica = new SearchedReplica("/o/p");
        replica.Put("a", "{'o':{'p':5,'q':1}}");
        replica.Put("b", "{'o':{'q':1}}");
        var where = Json("{'or':[{'/o/p':5},{'/o/p':{'missing':true}}]}");

        var found = replica.Find(new Search { Where = where, Order = "/o/p", Defaults = Json("{'/o/p':3}") });

        Assert.Equal(["b", "a"], found.Rows.Select(row => row.Key.Name));
    }

    [Fact]
    public void Many_tests_of_a_large_member_are_refused()
    {
        var replica = new SearchedReplica("$key");
        replica.Put("a", $"{{'v':'{new string('x', 100_000)}'}}");
        var tests = Json($"{{'and':[{string.Join(',', Enumerable.Repeat("{'not':{'/v':1}}", 200))}]}}");

        Assert.Equal(SearchOutcome.TooManyTests, replica.Find(new Search { Scope = tests }).Outcome);
    }

    [Fact]
    public void A_count_by_leaves_follows_writes()
    {
        var replica = new SearchedReplica("/a");
        var values = new int[1500];
        foreach (var step in Enumerable.Range(0, 2 * values.Length))
        {
            var key = step % values.Length;
            values[key] = _random.Next(1, 50);
            replica.Put($"{key}{Long}", $"{{'a':{values[key]}}}");
            if (step % 50 != 0) continue;

            var below = _random.Next(60);
            var found = replica.Find(new Search { Where = Json($"{{'/a':{{'above':3,'below':{below}}}}}"), Counts = true });
            Assert.Equal(values.Count(value => value > 3 && value < below), found.Total.Count);
        }
    }

    private static string Json(string text) => text.Replace('\'', '"');

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(Json(text));

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Scalar() => Pick(Scalars);

    private string AnyValue() => Pick(Scalar(), Scalar(), Scalar(), "{}", ArrayOf(() => Pick(Scalar(), Scalar(), "[1]")));

    private string ArrayOf(Func<string> element) => $"[{string.Join(',', Enumerable.Range(0, _random.Next(4)).Select(_ => element()))}]";

    private string ObjectOf(params (string Name, string Value)[] members) =>
        $"{{{string.Join(',', members.Where(_ => _random.Next(4) > 0).Select(member => $"'{member.Name}':{member.Value}"))}}}";

    private string AnyCondition(int depth) => _random.Next(depth > 0 ? 12 : 6) switch
    {
        < 3 => AnyTest(Pick("/a", "/b", "lower(/a)", "/l/v")),
        3 => $"{{'/l':{{'any':{AnyTest("/v")}}}}}",
        4 => $"{{'/a':{{'any':{AnyTest("")}}}}}",
        5 => $"{{'$key':{{'{Pick("prefix", "above", "to", "eq")}':'a{_random.Next(9)}'}}}}",
        < 10 => $"{{'and':[{AnyCondition(depth - 1)},{AnyCondition(depth - 1)}]}}",
        10 => $"{{'or':{ArrayOf(() => AnyCondition(depth - 1))}}}",
        _ => $"{{'not':{AnyCondition(depth - 1)}}}",
    };

    private string AnyTest(string operand)
    {
        var bound = $"'{Pick("eq", "from", "above", "to", "below")}':{Scalar()}";
        var other = Pick($"'in':{ArrayOf(Scalar)}", $"'missing':{Pick("true", "false")}", $"'prefix':'{Pick("", "a", "2027", Long)}'");
        var test = $"{{'{operand}':{{{Pick(bound, other)}}}}}";
        return Pick(test, test, $"{{'not':{test}}}");
    }
}
