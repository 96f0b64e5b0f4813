using System.Linq.Expressions;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using static GossipCluster.Extensions.OfflineSelection;

namespace GossipCluster.Extensions.Tests.Devices;

/// <summary>Ann has job 1, and had job 2, which Bob has now. Job 3 has no assignee, and job 4 has no members at all.</summary>
public sealed class SelectionTests : EndpointTest
{
    private static readonly OfflineAccess OfAnn = OfflineAccess.Write.Where<Job>(job => job.Assignee == "ann");

    private DocumentType Documents => new(Node.Client, "shops");

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_reassigned_job_leaves_one_device_and_reaches_the_other(int version)
    {
        await FillAsync();
        await MapAsync(authorize: request => new(OfflineAccess.Write.Where<Job>(job => job.Assignee == request.UserName)));
        var first = Assert.Single((await SyncAsync(Ask(string.Empty))).Json["ranges"]![0]!["documents"]!.AsArray())!;
        var tag = first["tag"]!.ToJsonString();

        await Documents.UpdateAsync<Job>("north", "job/1", change => change.Set(job => job.Assignee, "bob"), cancel: Cancel);

        Assert.Equal("job/1", (string?)first["key"]);
        Assert.Equal($$"""[{"prefix":"","gone":[{{tag}}]}]""", (await SyncAsync(Ask(tag))).Json["ranges"]!.ToJsonString());
        Assert.Equal("job/1 job/2", KeysIn(await SyncAsync(Ask(string.Empty), "bob")));

        string Ask(string tags) => $$"""{"version":{{version}},"device":"till","ranges":[{"prefix":"","tags":[{{tags}}]}]}""";
    }

    [Fact]
    public async Task Only_unites_classes_and_keys_and_Where_narrows()
    {
        await StartAsync();
        var read = OfflineAccess.Read;

        Assert.Equal("bills job/1 pay/1", await KeysAsync(read.Only(Of<Job>(job => job.Assignee == "ann"), Of<Pay>(), OfKey("bills"))));
        Assert.Equal("bills bills-old", await KeysAsync(read.Only(OfKeyPrefix("bills"), OfKey("bills"))));
        Assert.Equal("van", await KeysAsync(read.Only(Of<Van>())));
        Assert.Equal("job/2", await KeysAsync(read.Where<Job>(job => job.Crew.Contains("ann")).Where<Job>(job => job.Assignee == "bob")));
        Assert.Equal("job/1", await KeysAsync(OfAnn.Refusing(_ => (string?)null).HandingOver()));
        Assert.Equal(string.Empty, await KeysAsync(read.Only()));
        Assert.Equal("403 not-allowed", await KeysAsync(OfflineAccess.None.Only(Of<Job>())));
    }

    [Fact]
    public async Task A_condition_selects_what_LINQ_would()
    {
        await StartAsync();
        string? none = null;
        string[] nobody = [];
        string[] both = ["ann", "bob"];
        List<Pay> pays = [new("bob")];

        Assert.Equal("job/3 job/4", await KeysAsync(job => job.Assignee == null));
        Assert.Equal("job/4", await KeysAsync(job => job.Assignee == null && job.Rank == 5));
        Assert.Equal("job/1 job/2", await KeysAsync(job => both.Contains(job.Assignee)));
        Assert.Equal("job/2", await KeysAsync(job => pays.Any(pay => pay.Assignee == job.Assignee)));
        Assert.Equal("job/1 job/3", await KeysAsync(job => (job.Assignee == "ann" || job.Crew.Contains("eve")) && job.Rank < 5));
        Assert.Equal("job/1", await KeysAsync(job => job.Assignee == "ann" || (none != null && job.Assignee == none)));
        Assert.Equal("job/2", await KeysAsync(job => none == null ? job.Assignee == "bob" : job.Assignee == none));
        Assert.Equal(string.Empty, await KeysAsync(job => nobody.Contains(job.Assignee)));
    }

    [Fact]
    public async Task A_kept_access_reads_its_variables_for_each_request()
    {
        await StartAsync();
        var onCall = "ann";
        var access = OfflineAccess.Read.Where<Job>(job => job.Assignee == onCall);
        Assert.Equal("job/1", await KeysAsync(access));

        onCall = "bob";

        Assert.Equal("job/2", await KeysAsync(access));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public async Task A_missing_claim_does_not_select_the_unassigned_jobs(string? claim)
    {
        await StartAsync();
        string?[] claims = ["ann", claim];
        List<Pay> pays = [new(claim)];
        Expression<Func<Job, bool>>[] conditions =
        [
            job => job.Assignee == claim, job => claims.Contains(job.Assignee), job => job.Assignee!.StartsWith(claim!),
            job => job.Crew.Any(name => name == claim), job => pays.Exists(pay => pay.Assignee == job.Assignee),
        ];

        foreach (var condition in conditions)
        {
            await AssertUnavailableAsync(OfflineAccess.Write.Where(condition), "null or empty");
            await AssertUnavailableAsync(OfAnn.Writing(Of(condition)), "null or empty");
        }
    }

    [Fact]
    public async Task The_log_has_the_cure_for_a_selection_and_the_device_learns_nothing()
    {
        await StartAsync();
        var read = OfflineAccess.Read;
        var ranks = Enumerable.Range(1, 1000).ToList();
        string[] names = ["ann", "bob"];

        await AssertUnavailableAsync(
            read.Only(Of<Job>(job => job.Assignee == "ann"), Of<Pay>(pay => pay.Assignee == "ann")),
            "await documents.AddIndexAsync(DocumentIndex.On<Pay>(pay => pay.Assignee));");
        await AssertUnavailableAsync(read.Where<Unmarked>(one => one.Assignee == "ann"), "Give Unmarked a [KeyPrefix]");
        await AssertUnavailableAsync(read.Where<Job>(job => job.Assignee!.EndsWith("nn")), "No index can narrow the selection of Job");
        await AssertUnavailableAsync(read.Where<Job>(job => job.Assignee!.PadLeft(3) == "ann"), "It is no stored member");
        await AssertUnavailableAsync(read.Only(OfKey(new string('k', 70_000))), "more than 65536 bytes");
        await AssertUnavailableAsync(
            read.Where<Job>(job => names.Contains(job.Assignee) && ranks.Contains(job.Rank)), "more than 1000 values");
    }

    [Fact]
    public async Task A_node_that_does_not_know_selections_sends_nothing()
    {
        await FillAsync();
        using var older = ClientThrough(AsOlderNodeAsync);
        await MapAsync(new OfflineEndpointOptions { Store = older });

        await AssertUnavailableAsync(OfAnn, "Selections need version 0.6 on all nodes.");
        Assert.Contains("job/2", await KeysAsync(OfflineAccess.Write.HandingOver()), StringComparison.Ordinal);

        static async Task<HttpResponseMessage?> AsOlderNodeAsync(HttpRequestMessage request)
        {
            var json = await request.Content!.ReadAsStringAsync(Cancel);
            request.Content = new StringContent(json.Replace("\"access\"", "\"access_unknown\""), Encoding.UTF8, "application/json");
            return null;
        }
    }

    [Fact]
    public async Task A_device_cannot_name_its_own_selection()
    {
        await StartAsync();
        Access = OfAnn;

        Assert.Equal("400 bad-sync", (await SyncAsync("""{"access":{},""" + Everything[1..])).Summary);
        Assert.Equal("400 bad-sync", (await SyncAsync("""{"access":null,""" + Everything[1..])).Summary);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("""{"writes":[{"scalars":["owner"]}]}""")]
    [InlineData("""{"read":[]}""")]
    [InlineData("""{"reads":null}""")]
    [InlineData("""{"reads":[],"reads":[{}]}""")]
    [InlineData("""{"reads":[null]}""")]
    [InlineData("""{"reads":[{"where":null}]}""")]
    [InlineData("""{"reads":[{"wehre":{"/a":1}}]}""")]
    [InlineData("""{"writes":[{"where":{"a":1}}]}""")]
    [InlineData("""{"writes":[],"hand_over":1}""")]
    public async Task A_node_refuses_a_malformed_selection(string access)
    {
        var json = $$"""{"version":1,"device":"till","access":{{access}}}""";

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => AskNodeAsync("POST", "sync?user=ann", json));

        Assert.Equal((HttpStatusCode.BadRequest, "bad-selection"), (refused.Status, refused.Title));
    }

    [Theory]
    [InlineData("same", "applied not-found not-found forbidden applied forbidden")]
    [InlineData("handing over", "applied not-found not-found forbidden applied applied")]
    [InlineData("wider", "applied applied forbidden forbidden applied applied")]
    [InlineData("nothing", "not-found not-found not-found forbidden forbidden not-found")]
    [InlineData("read", "read-only read-only read-only read-only read-only read-only")]
    public async Task A_device_writes_only_within_its_selection(string writes, string outcomes)
    {
        await StartAsync();
        Access = writes switch
        {
            "same" => OfAnn,
            "handing over" => OfAnn.HandingOver(),
            "wider" => OfAnn.Writing(Of<Job>(job => job.Crew.Contains("ann"))),
            "nothing" => OfflineAccess.Write.Writing(),
            _ => OfflineAccess.Read.Writing(Of<Job>()),
        };

        var reply = await SyncAsync(Upload(
            await RegisterAsync(),
            """[{"key":"job/1","op":{"set":{"/rank":2}}}]""",
            """[{"key":"job/2","op":{"set":{"/rank":2}}}]""",
            """[{"key":"job/2","op":{"set":{"/assignee":"ann"}}}]""",
            """[{"key":"pay/2","op":{"put":{"assignee":"ann","crew":["ann"]}},"if_none_match":"*"}]""",
            """[{"key":"job/5","op":{"put":{"assignee":"ann","crew":["ann"]}},"if_none_match":"*"}]""",
            """[{"key":"job/1","op":{"set":{"/assignee":"bob"}}}]"""));

        Assert.Equal(outcomes, string.Join(' ', reply.Outcomes));
    }

    [Fact]
    public async Task A_device_cannot_give_a_document_a_second_owner_or_class()
    {
        await StartAsync();
        Access = OfflineAccess.Write.Only(Of<Pay>(), Of<Job>(job => job.Assignee == "ann" && job.Crew.Contains("ann")), Of<Van>());

        var reply = await SyncAsync(Upload(
            await RegisterAsync(),
            """[{"key":"job/1","op":{"set":{"/assignee":["ann","bob"]}}}]""",
            """[{"key":"job/5","op":{"put":{"assignee":["ann","bob"],"crew":["ann"]}}}]""",
            """[{"key":"van","op":{"set":{"/$type":["van","car"]}}}]""",
            """[{"key":"job/1","op":{"append":{"/crew":["bob"]}}}]""",
            """[{"key":"pay/1","op":{"set":{"/assignee":["ann","bob"]}}}]"""));

        Assert.Equal(["forbidden", "forbidden", "forbidden", "applied", "applied"], reply.Outcomes);
    }

    [Fact]
    public async Task A_time_must_be_rounded()
    {
        await StartAsync();
        var now = new DateTimeOffset(2030, 1, 2, 3, 4, 5, TimeSpan.Zero);

        await AssertUnavailableAsync(OfAnn.Where<Job>(job => job.Due < now.AddDays(7)), "Round it to a day or an hour");
        Assert.Equal("job/1", await KeysAsync(OfAnn.Where<Job>(job => job.Due < new DateTimeOffset(now.Date, TimeSpan.Zero))));
    }

    [Fact]
    public async Task Selections_use_the_names_of_the_applications_serializer()
    {
        var pascalCase = new JsonSerializerOptions();
        await Documents.With(pascalCase).AddIndexAsync(DocumentIndex.On<Job>(job => job.Assignee), Cancel);
        await AskNodeAsync("PUT", "documents/job%2F9", """{"Assignee":"ann"}""");
        await FillAsync();
        await MapAsync(new OfflineEndpointOptions { Documents = documents => documents.With(pascalCase) });

        Assert.Equal("job/9", await KeysAsync(OfAnn));
    }

    [Fact]
    public void A_chain_that_could_mean_two_things_is_refused()
    {
        Assert.Throws<InvalidOperationException>(() => OfAnn.Where<Pay>(pay => pay.Assignee == "ann"));
        Assert.Throws<InvalidOperationException>(() => OfAnn.Only(Of<Pay>()));
        Assert.Throws<InvalidOperationException>(() => OfflineAccess.Write.Only(OfKeyPrefix("job/")).Where<Job>(job => job.Rank == 1));
        Assert.Throws<InvalidOperationException>(() => OfAnn.Writing(Of<Job>()).Where<Job>(job => job.Rank == 1));
        Assert.Throws<InvalidOperationException>(() => OfAnn.Writing(Of<Job>()).Writing(Of<Pay>()));
        Assert.Throws<ArgumentException>(() => OfflineAccess.Read.Only(Enumerable.Repeat(Of<Job>(), 17)));
        Assert.Throws<ArgumentException>(() => OfKeyPrefix(string.Empty));
    }

    private static string KeysIn(Reply reply)
    {
        if (reply.Status != 200) return reply.Summary;

        var documents = reply.Json["ranges"]![0]!["documents"]?.AsArray() ?? [];
        return string.Join(' ', documents.Select(document => (string?)document!["key"]).Order(StringComparer.Ordinal));
    }

    private async Task StartAsync()
    {
        await FillAsync();
        await MapAsync();
    }

    private async Task FillAsync()
    {
        await Documents.AddIndexAsync(DocumentIndex.On<Job>(job => job.Assignee), Cancel);
        await Documents.AddIndexAsync(DocumentIndex.On<Job>(job => job.Crew), Cancel);
        await Documents.Transaction("north")
            .Put("job/1", new Job { Assignee = "ann", Crew = ["ann"], Rank = 1 })
            .Put("job/2", new Job { Assignee = "bob", Crew = ["ann", "bob"], Rank = 1 })
            .Put("job/3", new Job { Crew = ["eve"], Rank = 1 })
            .Put("pay/1", new Pay("ann"))
            .Put("van", new Van("ann"))
            .CommitAsync(cancel: Cancel);
        foreach (var key in (string[])["job%2F4", "bills", "bills-old"]) await AskNodeAsync("PUT", $"documents/{key}", "{}");
    }

    private Task<string> KeysAsync(Expression<Func<Job, bool>> condition) => KeysAsync(OfflineAccess.Read.Where(condition));

    private async Task<string> KeysAsync(OfflineAccess access)
    {
        Access = access;
        return KeysIn(await SyncAsync(Everything));
    }

    private async Task AssertUnavailableAsync(OfflineAccess access, string cause)
    {
        Access = access;
        Clock.Advance(TimeSpan.FromSeconds(10));
        var before = Log.CountOf(cause);

        var reply = await SyncAsync(Everything);

        Assert.Equal((503, "The server cannot sync now. Try again later."), (reply.Status, (string?)reply.Json["detail"]));
        Assert.True(Log.CountOf(cause) == before + 1, $"The log lacks '{cause}'.");
    }

    [KeyPrefix("job/")]
    private sealed class Job
    {
        public string? Assignee { get; set; }

        public List<string> Crew { get; set; } = [];

        public int Rank { get; set; } = 5;

        public DateTimeOffset Due { get; set; }
    }

    [KeyPrefix("pay/")]
    private sealed record Pay(string? Assignee);

    private sealed record Unmarked(string Assignee);

    [JsonDerivedType(typeof(Van), "van")]
    private abstract record Vehicle;

    private sealed record Van(string Assignee) : Vehicle;
}
