using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class UploadTests
{
    private readonly SharedBucket _bucket = new();

    public UploadTests() => _bucket.Put("tea", "{'n':0}");

    [Fact]
    public void A_change_is_proposed_with_its_mark_and_counts_once()
    {
        Assert.Equal(1, _bucket.Upload(Sale(1)).AppliedCount);
        Assert.Equal([false, true], _bucket.Changed.Select(key => key.IsHidden));

        Assert.Equal(1, _bucket.Upload(Sale(1), Sale(2)).AppliedCount);
        _bucket.Upload(Sale(1));

        Assert.Empty(_bucket.Changed);
        Assert.Equal("{'n':2}", _bucket.TextOf("tea"));
    }

    [Fact]
    public void A_refused_change_is_taken_back_alone_and_stays_refused()
    {
        DeviceChange[] changes = [Sale(1), Change(2, AddOne("tea"), AddOne("milk")), Sale(3)];
        _bucket.Upload(changes);
        _bucket.Put("milk", "{'n':0}");

        Assert.Equal(["2-2 not-found"], RefusalsOf(_bucket.Upload(changes)));
        Assert.Equal("{'n':2}", _bucket.TextOf("tea"));
        Assert.Equal("{'n':0}", _bucket.TextOf("milk"));
    }

    [Fact]
    public void The_first_attempt_decides_between_a_change_and_its_refusal_by_the_application()
    {
        _bucket.Upload(Sale(1), Refused(2, "forbidden"));

        Assert.Equal(["2-2 forbidden"], RefusalsOf(_bucket.Upload(Refused(1, "forbidden"), Sale(2))));
        Assert.Equal("{'n':1}", _bucket.TextOf("tea"));
    }

    [Fact]
    public void Invalid_changes_do_not_hold_up_later_ones()
    {
        var tooDeep = Step("tea", Edit(string.Concat(Enumerable.Repeat("/a", 100)), Remove));

        var reply = _bucket.Upload(
            Change(1, tooDeep), Change(2, AddOne(string.Empty)), Change(3, Step("tea", Operation.Touch.Instance)), Sale(4));

        Assert.Equal(["1-1 too-deep", "2-2 bad-key", "3-3 bad-operation"], RefusalsOf(reply));
        Assert.Equal("{'n':1}", _bucket.TextOf("tea"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_edit_after_a_refused_creation_leaves_the_other_document_alone(bool wasSentBefore)
    {
        var creation = Change(1, AddOne("tea") with { Operation = new(Put("{'n':7}")) { IfNoneMatch = [ValueTag.Any] } });
        if (wasSentBefore) _bucket.Upload(creation);

        var reply = _bucket.Upload(creation, Sale(2) with { Needs = [0] });

        Assert.Equal(["1-1 condition-failed", "2-2 follows-refused"], RefusalsOf(reply));
        Assert.Equal("{'n':0}", _bucket.TextOf("tea"));
    }

    [Fact]
    public void Two_runs_that_both_create_a_total_both_count()
    {
        var change = Change(1, Step("today", new EditDocument(Default("{'n':0}", Enter(("n", Increment(1)))))));

        _bucket.Upload(change, change with { Run = 2, Needs = [0] });

        Assert.Equal("{'n':2}", _bucket.TextOf("today"));
    }

    [Fact]
    public void Changes_of_a_dropped_run_are_skipped_and_a_run_of_the_same_upload_is_not_dropped()
    {
        for (var run = 1; run <= 33; run++) _bucket.Upload(Sale(1) with { Run = (ulong)run, Start = 10 * run });

        var outcomes = _bucket.Upload(Sale(1) with { Start = 10 }, Sale(1) with { Run = 99, Start = 11 }).Outcomes!;

        Assert.Equal("{'n':34}", _bucket.TextOf("tea"));
        Assert.Equal((20, 32), (outcomes.Forgotten, outcomes.Runs.Count));
        Assert.Contains(outcomes.Runs, run => run.Id == 99);
    }

    [Fact]
    public void A_refusal_is_dropped_only_after_the_device_has_stored_it()
    {
        var changes = Enumerable.Range(1, 100).Select(number => Refused(number, $"error-{number}")).ToList();
        Assert.Equal(64, _bucket.Upload(changes).Revision);
        Assert.Equal(64, _bucket.Upload(changes).Revision);

        var run = _bucket.Sync(_bucket.Request(changes[64..]) with { Revision = 64 }).Outcomes!.Runs[0];

        Assert.Equal((100, 36, 64), (run.Last, run.Uncertain, run.Refused.Count));
        Assert.All(run.Refused, span => Assert.Equal(span.First <= 64, span.Refusal.Message.Length == 0));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1000, 33)]
    public void A_thousand_refusals_with_one_error_take_one_request(int documents, int spans)
    {
        var reply = _bucket.Upload(Enumerable.Range(1, 1000).Select(number => Change(number, AddOne($"gone-{number % documents}"))));

        Assert.Equal((1000, spans), (reply.RefusedCount, RefusalsOf(reply).Length));
    }

    [Fact]
    public void Long_reasons_are_cut_between_characters()
    {
        var reply = _bucket.Upload(Change(1) with { Refusal = new(new string('€', 500), new string('€', 500)) });

        Assert.Equal(new ChangeRefusal(new string('€', 21), new string('€', 85)), reply.Outcomes!.Runs[0].Refused[0].Refusal);
    }

    [Fact]
    public void An_upload_with_many_rollbacks_stops_early()
    {
        var changes = Enumerable.Range(1, 1000).Select(n => n <= 500 ? Sale(n) : Change(n, AddOne("tea"), AddOne("milk"))).ToList();

        Assert.InRange(_bucket.Upload(changes).Revision, 501, 600);
        Assert.Equal(1000, _bucket.Upload(changes).Revision);
        Assert.Equal("{'n':500}", _bucket.TextOf("tea"));
    }

    [Slow]
    [Fact]
    public void What_guards_and_refused_changes_read_counts_as_work()
    {
        _bucket.Put("log", $"{{'n':0,'l':[1,'{new string('x', 1 << 20)}']}}");
        var guarded = Step("log", Edit("/n", Increment(1)) with { Expect = [Expecting("/l/0", "1")] });
        var numbers = Enumerable.Range(1, 100).ToList();

        var ofGuards = _bucket.Upload(numbers.Select(n => Change(n, guarded)));
        var ofDeletes = _bucket.Upload(
            numbers.Select(n => Change(n, Step("log", Operation.Delete.Instance), AddOne("milk")) with { Run = 2 }));
        var ofOneChange = _bucket.Upload(Change(1, [.. numbers.Select(_ => guarded)]) with { Run = 3 });

        Assert.InRange(ofGuards.AppliedCount, 1, 5);
        Assert.InRange(ofDeletes.RefusedCount, 1, 5);
        Assert.Contains("1-1 operation-too-large", RefusalsOf(ofOneChange));
    }

    [Slow]
    [Fact]
    public void A_device_cannot_grow_a_document_without_bound()
    {
        var text = Set($"'{new string('x', 1_000_000)}'");
        for (var n = 1; n <= 9; n++) _bucket.Upload(Change(n, Step("tea", Edit($"/m{n}", text))));

        Assert.Equal(["9-9 operation-too-large"], RefusalsOf(_bucket.Upload(Sale(10))));
    }

    [Fact]
    public void A_long_name_leaves_room_for_the_reason()
    {
        var refusal = _bucket.Upload(Change(1, AddOne(new string('x', 1000)))).Outcomes!.Runs[0].Refused[0].Refusal;

        Assert.EndsWith("The document does not exist.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_bucket_is_indexed_in_several_requests_and_refuses_only_more_documents()
    {
        _bucket.Sizes = new() { DocumentsMax = 1000, IndexWorkMax = 100_000 };
        for (var i = 2; i < 1000; i++) _bucket.Put($"d{i}", "{}");
        TagIndexes.Of(_bucket.Replica.Durable).Clear();
        var extra = Step("extra", Put("{}"));
        DeviceChange[] changes =
            [Change(1, Step("last", Put("{}"))), Change(2, extra), Sale(3), Change(4, extra, Step("d2", Operation.Delete.Instance))];

        var replies = Enumerable.Range(0, 12).Select(_ => _bucket.Upload(changes)).ToList();

        Assert.Equal((0, 4), (replies[0].Revision, replies[^1].Revision));
        Assert.Equal(["2-2 bucket-full"], RefusalsOf(replies[^1]));
    }

    private static DeviceChange Sale(long number) => Change(number, AddOne("tea"));

    private static DeviceChange Refused(long number, string error) => Sale(number) with { Refusal = new(error, "No.") };

    private static string[] RefusalsOf(DeviceReply reply) =>
        [.. reply.Outcomes!.Runs.SelectMany(run => run.Refused).Select(span => $"{span.First}-{span.Last} {span.Refusal.Error}")];
}
