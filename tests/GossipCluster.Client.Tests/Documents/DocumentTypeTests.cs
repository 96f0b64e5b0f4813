using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Tests.Documents;

/// <summary>Reflection is disabled for JSON in this project.</summary>
public sealed partial class DocumentTypeTests
{
    private static readonly string Done = ScriptedServer.Answer("204 No Content", "");
    private static readonly string Stored = Ok("""{"value":{"days":[1]}}""");
    private static readonly string GuardFailed = ScriptedServer.Answer("412 No", """{"title":"guard-failed"}""", Problem.MediaType);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Expressions_follow_names_policies_and_converters(bool isGenerated)
    {
        var json = DocumentJson.Of(new JsonSerializerOptions
        {
            TypeInfoResolver = isGenerated ? Generated.Default : new DefaultJsonTypeInfoResolver(),
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
            DictionaryKeyPolicy = JsonNamingPolicy.KebabCaseLower,
        });
        var item = "GreenTea";

        Assert.Equal("/a~1b/net_price 10", Show(order => order.Parent!.NetPrice, 10));
        Assert.Equal("/day \"Friday\"", Show(order => order.Day!.Value, DayOfWeek.Friday));
        Assert.Equal("/code \"7\"", Show(order => order.Code, 7));
        Assert.Equal("/counts/green-tea 1", Show(order => order.Counts[item], 1));
        Assert.Equal("/hours/friday 1", Show(order => order.Hours[DayOfWeek.Friday], 1));
        Assert.Throws<ArgumentException>(() => Show(order => order.Code, 9.5));
        Assert.Throws<ArgumentException>(() => Show(order => order.Hidden, 1));
        Assert.Throws<ArgumentException>(() => Show(order => order.Days.Count, 1));
        Assert.Throws<ArgumentException>(() => Show(order => order.Days[0], DayOfWeek.Friday));
        Assert.Throws<ArgumentException>(() => Show(order => item, "x"));

        string Show(Expression<Func<Order, object?>> expression, object value)
        {
            var member = DocumentMember.Of(expression, json);
            return $"{member.Pointer} {member.Write(value)!.ToJsonString()}";
        }
    }

    [Fact]
    public void A_range_of_values_that_are_stored_as_text_is_refused()
    {
        var day = TimeSpan.FromDays(1);

        Assert.Throws<NotSupportedException>(() => new IndexQuery { From = day }.WithValues(value => value?.ToString()));
        Assert.Equal("1.00:00:00", new IndexQuery { EqualTo = day }.WithValues(value => value?.ToString()).EqualTo?.ToString());
    }

    [Fact]
    public async Task Without_a_context_the_error_asks_for_one()
    {
        await using var server = new ScriptedServer(Stored);
        using var client = new GossipClusterClient(server.Url);

        var failed = await Assert.ThrowsAsync<InvalidOperationException>(() => client.Documents.ReadAsync<Order>("b", "k", cancel: Cancel));

        Assert.Contains("Call With", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_edit_without_an_answer_is_sent_again_as_it_was()
    {
        await using var server = new ScriptedServer(Stored, "", Done);
        using var client = new GossipClusterClient(server.Url);

        await client.Documents.With(Generated.Default)
            .EditAsync<Order>("b", "k", order => order.Days.Add(DayOfWeek.Sunday), cancel: Cancel);

        Assert.EndsWith("""{"append":{"/days":[0]}}""", server.Requests[1], StringComparison.Ordinal);
        Assert.Contains("Idempotency-Key", server.Requests[1], StringComparison.Ordinal);
        Assert.Equal(server.Requests[1], server.Requests[2]);
    }

    [Fact]
    public async Task An_edit_that_may_have_taken_effect_does_not_run_again()
    {
        await using var server = new ScriptedServer(Stored, "", GuardFailed, Stored, Done);
        using var client = new GossipClusterClient(server.Url);

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() =>
            client.Documents.With(Generated.Default).EditAsync<Order>("b", "k", order => order.Days.RemoveAt(0), cancel: Cancel));

        Assert.True(failed.MayHaveBeenApplied);
        Assert.Equal(3, server.Requests.Count);
    }

    [Fact]
    public async Task An_edit_without_a_majority_says_which_member_needs_one()
    {
        var refusal = ScriptedServer.Answer("503 No", """{"title":"unavailable"}""", Problem.MediaType);
        await using var server = new ScriptedServer(Stored, refusal);
        var once = new GossipClusterClientOptions { Nodes = [new Uri(server.Url)], SingleAddressAttempts = 1 };
        using var client = new GossipClusterClient(once);

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() =>
            client.Documents.With(Generated.Default).EditAsync<Order>("b", "k", order => order.Days.RemoveAt(0), cancel: Cancel));

        Assert.Matches("replaces '/days'.*LaterWins", failed.Message);
        Assert.False(failed.MayHaveBeenApplied);
    }

    [Fact]
    public async Task A_page_is_filled_from_short_and_empty_answers()
    {
        await using var server = new ScriptedServer(
            Ok("""{"results":[{"key":"a","value":{}}],"next":"c1"}"""),
            Ok("""{"results":[],"next":"c2","partial":true}"""),
            Ok("""{"results":[{"key":"b","value":{}}],"next":"c3"}"""));
        using var client = new GossipClusterClient(server.Url);

        var page = await client.Documents.With(Generated.Default)
            .QueryPageAsync<Order>("b", order => order.Day, new() { EqualTo = DayOfWeek.Friday, PageSize = 2 }, Cancel);

        Assert.Equal(["a", "b"], page.Results.Select(found => found.Key));
        Assert.Equal("c3", page.Next);
        Assert.True(page.IsPartial);
        Assert.Contains("query?index=%2Fday&eq=%22Friday%22&limit=1&after=c2 ", server.Requests[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_transaction_is_one_request()
    {
        const string soldOut = """{"title":"guard-failed","detail":"'/counts/tea' would be -1, but must be at least 0."}""";
        await using var server = new ScriptedServer(ScriptedServer.Answer("412 No", soldOut, Problem.MediaType));
        using var client = new GossipClusterClient(server.Url);

        var isDone = await client.Documents.With(Generated.Default).Transaction("b")
            .Update<Order>("a", change => change.Increment(order => order.Counts["tea"], -2, atLeast: 0).Remove(order => order.Day))
            .Create("b", new Order())
            .TryCommitAsync(cancel: Cancel);

        Assert.False(isDone);
        const string operation =
            """{"increment":{"/counts/tea":{"by":-2,"at_least":0,"limit":-2147483648}},"remove":["/day"],"""
            + """
            "expect_present":["/counts","/day"]}
            """;
        Assert.Contains(operation, Assert.Single(server.Requests), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_whole_list_from_an_older_node_is_not_taken_for_a_part()
    {
        await using var server = new ScriptedServer(Ok("""{"value":["a","b"]}"""));
        using var client = new GossipClusterClient(server.Url);

        await Assert.ThrowsAsync<GossipClusterException>(() => client.Lists.ReadPartAsync("b", "k", new() { Ranks = ..1 }, cancel: Cancel));
    }

    [Fact]
    public void A_context_writes_fields_and_the_members_of_a_derived_class() => Assert.Equal(
        """{"size":{"item1":1,"item2":2}}""", DocumentJson.Of(Generated.Default).Write<Product>(new Book((1, 2))).ToJsonString());

    [Fact]
    public void A_member_in_two_spellings_is_an_error() => Assert.Throws<JsonException>(() =>
        DocumentJson.Of(Generated.Default).Read<Order>(JsonElement.Parse("""{"NetPrice":100,"netPrice":-1}"""), "b/k"));

    [Fact]
    public void A_JSON_object_keeps_names_that_differ_only_in_case() =>
        Assert.Equal(2, DocumentJson.Default.Read<JsonObject>(JsonElement.Parse("""{"a":1,"A":2}"""), "b/k").Count);

    private static string Ok(string json) => ScriptedServer.Answer("200 OK", json);

    private sealed class Order
    {
        [JsonPropertyName("a/b")]
        public Order? Parent { get; set; }

        [JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))]
        public DayOfWeek? Day { get; set; }

        [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
        public long Code { get; set; }

        [JsonIgnore]
        public int Hidden { get; set; }

        public decimal NetPrice { get; set; }

        public List<DayOfWeek> Days { get; set; } = [];

        public Dictionary<string, int> Counts { get; set; } = [];

        public Dictionary<DayOfWeek, int> Hours { get; set; } = [];
    }

    private record Product;

    private sealed record Book((int, int) Size) : Product;

    [JsonSerializable(typeof(Product))]
    [JsonSerializable(typeof(Book))]
    [JsonSerializable(typeof(Order))]
    private sealed partial class Generated : JsonSerializerContext;
}
