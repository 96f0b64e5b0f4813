using static GossipCluster.Client.Tests.Documents.Differences.Jobs;

namespace GossipCluster.Client.Tests.Documents;

public sealed class DocumentEditTests
{
    private const string NoAnswer = "";

    private static readonly string Done = ScriptedServer.Answer("204 No Content", "");
    private static readonly string CheckFailed = Refusal(412, Problem.LocalGuardFailed);
    private static readonly string GuardFailed = Refusal(412, Problem.GuardFailed);
    private static readonly string Five = Stored("{'stock':5,'tags':['a']}");
    private static readonly string Four = Stored("{'stock':4,'tags':['a']}");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_failed_local_check_costs_no_attempt_and_no_majority()
    {
        var requests = await EditAsync(job => job.Stock--, Five, CheckFailed, Four, Done);

        AssertBody("{'set':{'/stock':3},'expect':{'/stock':4},'local':true}", requests[3]);
        Assert.DoesNotContain(requests, request => request.Contains("decide", StringComparison.Ordinal));
    }

    [Fact]
    public async Task In_a_decision_only_a_changed_collection_costs_an_attempt()
    {
        await EditAsync(Take, Five, GuardFailed, Four, Done);
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => EditAsync(Take, Five, GuardFailed, Stored("{'tags':['b']}")));

        Assert.True(failed.IsConditionFailed);

        static void Take(Job job)
        {
            job.Stock--;
            job.Tags!.Clear();
        }
    }

    [Fact]
    public async Task After_an_unknown_outcome_the_same_write_is_sent_without_its_check()
    {
        var requests = await EditAsync(job => job.Stock--, Five, NoAnswer, CheckFailed, Done);

        AssertBody("{'set':{'/stock':4}}", requests[3]);
        Assert.Equal(IdOf(requests[1]), IdOf(requests[3]));
    }

    [Fact]
    public async Task If_that_write_is_refused_the_outcome_stays_unknown()
    {
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() =>
            EditAsync(job => job.Stock--, Five, NoAnswer, CheckFailed, Refusal(409, Problem.DocumentMismatch)));

        Assert.True(failed.MayHaveBeenApplied);
    }

    [Fact]
    public async Task In_a_bucket_that_decides_the_callback_runs_again_under_the_same_id()
    {
        var requests = await EditAsync(job => job.Stock--, Five, NoAnswer, GuardFailed, Four, Done);

        AssertBody("{'set':{'/stock':3},'expect':{'/stock':4},'local':true}", requests[4]);
        Assert.Equal(IdOf(requests[1]), IdOf(requests[4]));
    }

    [Theory]
    [InlineData(400, "bad-pointer")]
    [InlineData(409, Problem.OlderNodes)]
    public async Task Older_nodes_get_the_whole_list(int status, string title)
    {
        var requests = await EditAsync(job => job.Tags!.Clear(), Five, Refusal(status, title), Done);

        AssertBody("{'set':{'/tags':[]},'expect':{'/tags':['a']}}", requests[2]);
    }

    [Theory]
    [InlineData(400, "bad-operation")]
    [InlineData(409, Problem.OlderNodes)]
    public async Task The_previous_release_gets_a_guard_in_place_of_the_first_primary(int status, string title)
    {
        const string checkedAppend = "'append':{'/notes':['b']},'expect_present':['/notes'],'local':true";

        var requests = await EditAsync(job => job.Notes!.Add("b"), Stored("{'notes':['a']}"), Refusal(status, title), Done);

        AssertBody($"{{{checkedAppend},'first_primary':true}}", requests[1]);
        AssertBody($"{{{checkedAppend},'expect_missing':['/~=null']}}", requests[2]);
    }

    [Fact]
    public async Task A_busy_member_that_the_callback_only_copies_is_no_longer_checked()
    {
        var requests = await EditAsync(job => job.Price = job.Price! with { Currency = "B" }, Price(1), CheckFailed, Price(2), Done);

        AssertBody("{'set':{'/price/currency':'B'},'expect':{'/price/currency':'A'},'local':true}", requests[3]);

        static string Price(int amount) => Stored($"{{'price':{{'amount':{amount},'currency':'A'}}}}");
    }

    [Theory]
    [InlineData(EditMode.Available, null, null, true)]
    [InlineData(EditMode.Merge, EditMode.Available, null, true)]
    [InlineData(EditMode.Available, EditMode.Available, EditMode.Merge, false)]
    public async Task The_nearest_mode_counts(EditMode ofClient, EditMode? ofType, EditMode? ofEdit, bool isLocal)
    {
        await using var server = new ScriptedServer(Five, Done);
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [new(server.Url)], EditMode = ofClient });
        var documents = ofType is null ? client.Documents : client.Documents.With(ofType.Value);
        var options = ofEdit is null ? new EditOptions() : new EditOptions { Mode = ofEdit.Value };

        await documents.With(JobsJson.Default).EditAsync<Job>("b", "k", job => job.Tags!.Clear(), options, Cancel);

        Assert.Equal(isLocal, server.Requests[1].Contains("\"local\"", StringComparison.Ordinal));
    }

    private static async Task<string[]> EditAsync(Action<Job> edit, params string[] answers)
    {
        await using var server = new ScriptedServer(answers);
        using var client = new GossipClusterClient(server.Url);
        await client.Documents.With(JobsJson.Default).EditAsync("b", "k", edit, new() { AttemptsMax = 1 }, Cancel);
        return [.. server.Requests];
    }

    private static void AssertBody(string body, string request) =>
        Assert.EndsWith(Parse(body).GetRawText(), request, StringComparison.Ordinal);

    private static string IdOf(string request) =>
        request.Split('\n').Single(line => line.StartsWith("Idempotency-Key", StringComparison.Ordinal));

    private static string Stored(string json) => ScriptedServer.Answer("200 OK", $"{{\"value\":{Parse(json)}}}");

    private static string Refusal(int status, string title) =>
        ScriptedServer.Answer($"{status} No", $"{{\"title\":\"{title}\"}}", Problem.MediaType);
}
