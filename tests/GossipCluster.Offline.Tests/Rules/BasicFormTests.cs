using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Rules;

[Slow]
public sealed class BasicFormTests : JobTest
{
    [Theory]
    [InlineData(OfflineStepSet.Basic, "Set job/price/amount, Set job/price/currency, Set job/lines, Set job/hours")]
    [InlineData(OfflineStepSet.Extended, "Set job/price, Set job/lines/*/done, Increment job/hours")]
    public async Task A_rule_that_is_added_later_sees_the_steps_that_it_knows(OfflineStepSet rule, string steps)
    {
        await BeginAsync();
        await EditAsync(Bob, job => job.Price = new(5, "USD"), job => job.Lines[0].Done = true, job => job.Hours += 1.5m);
        UseRule(rule);

        await SyncAsync();

        Assert.Equal(steps, string.Join(", ", Seen));
        Assert.Empty(ErrorsOfBob);
    }

    [Fact]
    public async Task A_basic_rule_sees_no_added_default_and_no_edit_relies_on_one()
    {
        await BeginAsync(OfflineStepSet.Basic, stored: "{}");
        await EditAsync(Bob, job => job.Stock = 10, job => job.Stock = 5, job => job.Price = job.Price with { Amount = 1 });

        await SyncAsync();

        Assert.Equal(["Set job/stock", "Default job/price", "Set job/price/amount"], Seen);
        Assert.Empty(ErrorsOfBob);
    }

    [Fact]
    public async Task An_edit_that_only_stores_defaults_waits_once_and_raises_no_event()
    {
        await BeginAsync(OfflineStepSet.Basic, stored: "{}");
        var events = 0;
        Bob.Changed += (_, _) => events++;
        Bob.ChangeFailed += (_, _) => events++;

        await EditAsync(Bob, job => job.Stock = 10, job => job.Stock = 10);
        Assert.Equal(1, Bob.Status.WaitingCount);
        await SyncAsync();

        Assert.Equal((0, 0), (events, Bob.Status.WaitingCount));
    }

    [Fact]
    public async Task A_device_that_has_never_synced_works_with_an_older_endpoint()
    {
        Link.Proxy = request => request.ContainsKey("extended") ? UnknownMember() : null;
        var laptop = await StartAsync();
        await laptop.EditOrCreateAsync("job", new Job(), job => job.Hours += 1.5m, cancel: Cancel);
        await EditAsync(laptop, job => job.Lines[0].Done = true, job => job.Lines.Reverse());

        await laptop.SyncAsync(Cancel);

        var result = laptop.All<Job>().Single();
        Assert.Equal((1.5m, "2 1x", 0), (result.Hours, result.Checklist(), laptop.Status.WaitingCount));
        Assert.Single(Link.Requests, request => request.ContainsKey("extended"));

        static HttpResponseMessage UnknownMember()
        {
            var answer = Link.Answer(400, """{"title":"bad-sync","status":400,"detail":"A member is unknown."}""");
            answer.Content.Headers.ContentType = new("application/problem+json");
            return answer;
        }
    }

    [Fact]
    public async Task A_change_whose_reply_is_lost_does_not_count_again_in_its_other_form()
    {
        await BeginAsync();
        await EditAsync(Bob, job => job.Hours += 1.5m);
        Link.LosesReplies = true;
        await FailingSyncAsync(Bob);
        Link.LosesReplies = false;
        UseRule(OfflineStepSet.Basic);

        Assert.Equal(1.5m, (await SyncAsync()).Hours);
        Assert.Empty(ErrorsOfBob);
    }

    [Fact]
    public async Task A_write_between_the_download_and_the_upload_is_not_overwritten()
    {
        await BeginAsync(OfflineStepSet.Basic);
        await EditAsync(Bob, job => job.Hours += 2);
        Access = Access.Refusing(async _ =>
        {
            await StoreAsync("job", """{"hours":1.5}""");
            return null;
        });

        await SyncAsync();
        await Bob.RepeatAsync(Assert.Single(Bob.FailedChanges()), Cancel);

        Assert.Equal(3.5m, (await SyncAsync()).Hours);
    }

    [Fact]
    public async Task A_decimal_increment_waits_until_the_rule_knows_it_and_downloads_go_on()
    {
        await BeginAsync(OfflineStepSet.Basic);
        await EditAsync(Bob, job => job.Lines[0].Done = true);
        await Bob.IncrementAsync<Job>("job", job => job.Hours, 1.5m, Cancel);
        await StoreAsync("totals", """{"count":7}""");

        var failed = await FailingSyncAsync(Bob);

        Assert.Contains("OfflineStepSet.Extended", failed.Message, StringComparison.Ordinal);
        Assert.Equal((1, 7, true), (Bob.Status.WaitingCount, CountIn(Bob), Bob.Status.IsOnline));
        UseRule(OfflineStepSet.Extended);
        Assert.Equal(1.5m, (await SyncAsync()).Hours);
    }

    [Fact]
    public async Task An_edit_that_may_create_its_document_does_not_bring_a_deleted_one_back()
    {
        await BeginAsync(OfflineStepSet.Basic, stored: "{}");
        await Bob.EditOrCreateAsync("job", new Job(), job => job.Hours++, cancel: Cancel);
        await Cluster.DeleteAsync("shop", "job", cancel: Cancel);

        Assert.Null(await SyncAsync());
        Assert.Equal(["not-found"], ErrorsOfBob);
    }
}
