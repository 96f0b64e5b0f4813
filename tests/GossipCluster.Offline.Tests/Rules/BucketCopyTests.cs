using System.Text.Json.Nodes;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Tests;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class BucketCopyTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly Step Count = new("k", StepKind.Edit, """{"default":{"":{}},"increment":{"/n":1}}""");

    private readonly MemoryBucketFile _file = new();
    private readonly BucketCopy _copy;

    public BucketCopyTests()
    {
        _copy = new BucketCopy(_file, "till", () => 7);
        _copy.Receive(_copy.NextRequest(), Reply(last: 0), Now);
    }

    private long Shown => (long)JsonNode.Parse(_copy.Read("k")!)!["n"]!;

    [Fact]
    public void A_write_that_the_file_refuses_changes_nothing_and_uses_no_number()
    {
        for (var i = 0; i < 10; i++) _copy.Make([Count], Now);
        _file.IsFull = true;

        Assert.Throws<IOException>(() => _copy.Make([Count], Now));
        Assert.Throws<IOException>(() => _copy.Receive(_copy.NextRequest(), Reply(last: 10, count: 99), Now));

        Assert.Equal((10, 10), (Shown, _copy.WaitingCount));
        _file.IsFull = false;
        Assert.Equal(11, _copy.Make([Count], Now).Number);
    }

    [Fact]
    public void An_applied_change_is_shown_until_its_document_arrives()
    {
        _copy.Make([Count], Now);

        _copy.Receive(_copy.NextRequest(), Reply(last: 1) with { Ranges = [] }, Now);
        Assert.Equal((1, 0, false), (Shown, _copy.WaitingCount, _copy.IsSettled));
        _copy.Receive(_copy.NextRequest(), Reply(last: 1, count: 5) with { Outcomes = null }, Now);

        Assert.Equal((5, true), (Shown, _copy.IsSettled));
    }

    [Fact]
    public void An_edit_that_may_create_its_document_does_not_fail_with_an_earlier_creation()
    {
        _copy.Make([Step.Create("k", [])], Now);
        _copy.Make([Count], Now);
        _copy.Make([Step.Delete("k")], Now);

        Assert.Equal([0, 0, 1], _copy.NextRequest().Changes.Select(change => change.Needs.Count));
    }

    [Fact]
    public void Only_one_change_is_sent_while_the_node_builds_its_index()
    {
        _copy.Make([Count], Now);
        _copy.Make([Count], Now);

        _copy.Receive(_copy.NextRequest(), Reply(last: 0) with { Ranges = [] }, Now);
        Assert.Single(_copy.NextRequest().Changes);
        _copy.Receive(_copy.NextRequest(), Reply(last: 0), Now);

        Assert.Equal(2, _copy.NextRequest().Changes.Count);
    }

    [Fact]
    public void An_idle_device_writes_six_times_an_hour()
    {
        var before = _file.CommitCount;

        for (var second = 0; second <= 3_600; second += 25) _copy.Receive(_copy.NextRequest(25), Reply(last: 0), Now.AddSeconds(second));

        Assert.Equal(6, _file.CommitCount - before);
    }

    [Theory]
    [InlineData(4, ResetCause.MarkLost)]
    [InlineData(5, ResetCause.None)]
    public void A_file_of_version_0_5_heals_only_a_backup_that_has_its_earlier_changes(long lastOfBackup, ResetCause reset)
    {
        _file.Commit(new BucketWrite(new BucketState(Mark: 1, Revision: 5, Epoch: 0, Start: 1, LastSync: null)));
        var upgraded = new BucketCopy(_file, "till", () => 8);
        upgraded.Receive(upgraded.NextRequest(), Reply(last: 5), Now);

        upgraded.Receive(upgraded.NextRequest(), Reply(lastOfBackup) with { Era = 9, Ranges = [] }, Now);

        Assert.Equal(reset, upgraded.Reset);
    }

    [Fact]
    public void A_kept_change_that_cannot_be_read_makes_a_restore_a_reset()
    {
        _copy.Make([Count], Now);
        _copy.Receive(_copy.NextRequest(), Reply(last: 1, count: 1), Now);
        _file.Load().Kept.Clear();

        _copy.Receive(_copy.NextRequest(), Reply(last: 0) with { Era = 9, Ranges = [] }, Now);

        Assert.Equal((ResetCause.MarkLost, 1), (_copy.Reset, Shown));
    }

    [Theory]
    [InlineData(0, "repeated")]
    [InlineData(1, "uncertain")]
    public void A_repeat_is_not_sent_to_a_cluster_that_may_have_its_first_change(long uncertain, string error)
    {
        var run = new RunOutcome(7, Start: 1, Last: 1, Uncertain: 0, [new RefusedSpan(1, 1, new SyncError("forbidden", "No."))]);
        var first = _copy.Make([Count], Now);
        _copy.Receive(_copy.NextRequest(), Reply(last: 1) with { Era = 1, Outcomes = new(0, [run]), Ranges = [] }, Now);
        var restarted = new BucketCopy(_file, "till", () => 8);
        restarted.Repeat(first.Id, Now);

        var restored = new Outcomes(Forgotten: 0, [run with { Uncertain = uncertain, Refused = [] }]);
        restarted.Receive(restarted.NextRequest(), Reply(last: 1) with { Era = 2, Outcomes = restored, Ranges = [] }, Now);

        Assert.Equal(error, Assert.Single(restarted.NextRequest().Changes).Refusal?.Error);
    }

    [Fact]
    public void A_moved_change_is_done_if_a_copy_of_the_file_has_sent_it_to_a_restored_cluster_under_its_old_number()
    {
        var change = _copy.Make([Count], Now);
        var run = new RunOutcome(7, Start: 1, Last: 1, Uncertain: 0, Refused: []) { Head = ~change.UniqueId };
        Assert.Single(_copy.Receive(_copy.NextRequest(), Reply(last: 1) with { Outcomes = new(0, [run]) }, Now).Moved);

        var restored = new Outcomes(Forgotten: 0, [run with { Head = change.UniqueId }]);
        _copy.Receive(_copy.NextRequest(), Reply(last: 1) with { Era = 9, Outcomes = restored, Ranges = [] }, Now);

        Assert.Equal("repeated", Assert.Single(_copy.NextRequest().Changes).Refusal?.Error);
    }

    [Fact]
    public void A_lost_document_is_saved_although_a_creation_of_the_device_takes_its_key()
    {
        _copy.Make([new Step("k", StepKind.Create, """{"n":1}""")], Now);
        _copy.Receive(_copy.NextRequest(uploads: false), Reply(last: 0, count: 5), Now);
        _copy.Receive(_copy.NextRequest(), Reply(last: 0) with { Era = 9, Ranges = [] }, Now);

        _copy.Receive(_copy.NextRequest(), Reply(last: 1, count: 1) with { Era = 9 }, Now);

        Assert.Equal("""{"n":5}""", Assert.Single(_file.Load().Saved).Value!.Json);
    }

    [Fact]
    public void A_reply_that_refers_to_an_unannounced_document_is_refused()
    {
        var reply = Reply(last: 0) with { Ranges = [new RangeAnswer("", Sums: null, Documents: [], Gone: []) { Kept = [0] }] };

        Assert.Throws<InvalidDataException>(() => _copy.Receive(_copy.NextRequest(), reply, Now));
    }

    /// <summary>Allocated bytes measure the work, because they do not depend on the machine's load.</summary>
    [Slow]
    [Fact]
    public void The_work_for_each_increment_does_not_grow_with_the_outbox()
    {
        var few = BytesForEachOf(2_000);
        var many = BytesForEachOf(LongTests.AreOn ? 100_000 : 20_000);

        Assert.InRange(many, 0, few * 1.3);
    }

    private static SyncReply Reply(long last, long? count = null)
    {
        TaggedDocument[] documents = count is null ? [] : [new("k", (ulong)count, new JsonObject { ["n"] = count }.ToJsonString())];
        var outcomes = new Outcomes(Forgotten: 0, last == 0 ? [] : [new RunOutcome(7, Start: 1, last, Uncertain: 0, Refused: [])]);
        return new SyncReply(Mark: 1, Revision: last, Epoch: 0, outcomes, [new RangeAnswer("", Sums: null, documents, Gone: [])]);
    }

    private double BytesForEachOf(int changes)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < changes; i++) _copy.Make([Count], Now);
        while (_copy.NextRequest() is { Changes: [.., var last] } request)
        {
            // Another device counts as fast as this one uploads.
            _copy.Receive(request, Reply(last.Number, count: 2 * last.Number), Now);
            Assert.Equal((2 * last.Number) + _copy.WaitingCount, Shown);
        }

        return (GC.GetAllocatedBytesForCurrentThread() - before) / (double)changes;
    }
}
