using GossipCluster.Client;

namespace GossipCluster.Extensions.Tests.Devices;

public sealed class FailureReportsTests : EndpointTest
{
    private const string Edit = """[{"key":"job","op":{"set":{"/note":"Pump replaced"}}}]""";

    private const string Refused = $$"""
        {"id":"00000000000000a1","error":"not-found","message":"Gone.","made_at":"2030-01-02T03:04:05Z",
         "repeated":true,"operations":{{Edit}}}
        """;

    private const string Uncertain = """{"id":"00000000000000a2","error":"uncertain"}""";

    private readonly List<OfflineFailure> _failures = [];

    [Fact]
    public async Task The_handler_gets_each_report_with_its_content_and_the_reply_confirms_that()
    {
        await ListenAsync();

        var reply = await SyncAsync(Report(Refused, Uncertain, """{"id":"00000000000000a3","error":"bad-operation","operations":[1]}"""));

        Assert.True((bool?)reply.Json["reports"]);
        var first = _failures[0];
        Assert.Equal(("ann", "north", "till", "00000000000000a1"), (first.Request.UserName, first.Request.Bucket, first.Device, first.Id));
        Assert.Equal(("not-found", "Gone.", true), (first.Error, first.Message, first.IsRepeated));
        Assert.Equal(new DateTimeOffset(2030, 1, 2, 3, 4, 5, TimeSpan.Zero), first.MadeAt);
        Assert.Equal("Set job/note Pump replaced", $"{first.Steps[0]} {first.Steps[0].Value}");
        Assert.Equal(
            [(false, Edit, 1), (true, null, 0), (false, "[1]", 0)],
            _failures.Select(one => (one.IsUncertain, one.Operations, one.Steps.Count)));
    }

    [Fact]
    public async Task A_report_is_confirmed_without_waiting_for_changes()
    {
        await ListenAsync();
        var known = (await SyncAsync(Report())).Json;

        var reply = await SyncAsync($$"""{"mark":"{{known["mark"]}}","epoch":0,"wait":60,{{Report(Refused)[1..]}}""");

        Assert.True((bool?)known["reports"]);
        Assert.True((bool?)reply.Json["reports"]);
    }

    [Fact]
    public async Task Without_a_handler_nothing_is_confirmed()
    {
        await MapAsync();

        var reply = await SyncAsync(Report(Refused));

        Assert.Equal((200, null), (reply.Status, reply.Json["reports"]));
    }

    [Fact]
    public async Task A_handler_that_throws_holds_up_neither_the_sync_nor_other_reports()
    {
        await ListenAsync((failure, _) => failure.IsUncertain ? Task.CompletedTask : throw new InvalidOperationException("No database."));

        var reply = await SyncAsync(Report(Refused, Uncertain));

        Assert.Equal((200, null), (reply.Status, reply.Json["reports"]));
        Assert.True(Assert.Single(_failures).IsUncertain);
        Assert.Equal(1, Log.CountOf("OnFailedChange has not taken"));
    }

    [Fact]
    public async Task A_slow_handler_is_cancelled_and_left_behind()
    {
        var token = CancellationToken.None;
        await ListenAsync((_, cancel) =>
        {
            Clock.Advance(TimeSpan.FromSeconds(10));
            token = cancel;
            return new TaskCompletionSource().Task;
        });

        var reply = await SyncAsync(Report(Refused));

        Assert.True(token.IsCancellationRequested);
        Assert.Equal((200, null), (reply.Status, reply.Json["reports"]));
    }

    [Fact]
    public async Task A_request_that_fails_reports_nothing()
    {
        await ListenAsync();

        Assert.Equal("400 bad-sync", (await SyncAsync(Report("null"))).Summary);
        Assert.Equal("400 bad-sync", (await SyncAsync(Report([.. Enumerable.Repeat(Refused, 101)]))).Summary);
        Node.FailsWith = Failure.Refused;
        Assert.Equal("503 unavailable", (await SyncAsync(Report(Refused))).Summary);
        Assert.Empty(_failures);
    }

    [Fact]
    public async Task For_version_1_the_endpoint_reports_what_the_node_or_a_rule_has_refused()
    {
        const string Delete = """[{"key":"tea","delete":true}]""";
        await ListenAsync();
        await AskNodeAsync("PUT", "documents/large", $$"""{"text":"{{new string('x', 500_000)}}"}""");
        Access = OfflineAccess.Write.Refusing(change => change.Steps[0].Kind == OfflineStepKind.Delete ? "Keep it." : null);
        var upload = """{"ranges":[{"prefix":"","tags":[]}],""" + Upload(await RegisterAsync(), Sale, Edit, Delete)[1..];

        var reply = await SyncAsync(upload);
        await SyncAsync(upload);

        (string, string, string?)[] once = [("00000000000000ac", "not-found", Edit), ("00000000000000ad", "forbidden", Delete)];
        Assert.Equal([.. once, .. once], _failures.Select(one => (one.Id, one.Error, one.Operations)));
        Assert.Null(reply.Json["reports"]);
    }

    private static string Report(params string[] failed) => $$"""{"version":2,"device":"till","failed":[{{string.Join(',', failed)}}]}""";

    private Task ListenAsync(Func<OfflineFailure, CancellationToken, Task>? first = null) => MapAsync(new OfflineEndpointOptions
    {
        OnFailedChange = async (failure, cancel) =>
        {
            if (first is not null) await first(failure, cancel);
            _failures.Add(failure);
        },
    });
}
