using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Atomic buckets (docs/design.md#transactions). A, B and C vote, and A proposes.</summary>
public sealed class BucketTests
{
    internal static readonly DecidingMutant[] OwnMutants =
    [
        DecidingMutant.NoRollBack, DecidingMutant.NoReceipts, DecidingMutant.LateAttemptRuns, DecidingMutant.ExportsAtOnce,
        DecidingMutant.MovesForDeadNodes, DecidingMutant.OneAlias, DecidingMutant.DurableCounter, DecidingMutant.DurableValuesOnly,
        DecidingMutant.UnbuiltIndex, DecidingMutant.ExpiredHolderStays,
    ];

    private const string Take = "LMOVE todo doing LEFT RIGHT";

    [Fact]
    public void Transactions_are_whole_and_linearizable_through_all_faults() => Seeds.Run(
        countDefault: 150,
        [Workload.Kept, BucketClients.AreWhole, BucketClients.ExportsAreWhole, Workers.TakeEachJobOnce, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, BucketClients.Of, trace: trace));

    [Theory]
    [InlineData(DecidingMutant.NoRollBack, 0)]
    [InlineData(DecidingMutant.NoReceipts, 0)]
    [InlineData(DecidingMutant.NoRecovery, 55)]
    [InlineData(DecidingMutant.NoCatchUp, 12)]
    public void Clients_notice_a_broken_rule(DecidingMutant mutant, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new DecidingRun(seed, BucketClients.Of, mutant), DecidingRun.Noticed));

    [Fact]
    public void Clients_lose_a_key_if_a_rename_gives_only_one_alias() => Seeds.AssertAny(
        known: 0, seed => Seeds.Shows(new DecidingRun(seed, BucketClients.Of, DecidingMutant.OneAlias), "ERR no such key"));

    [Theory]
    [InlineData(DecidingMutant.None, "one")]
    [InlineData(DecidingMutant.NoReceipts, "two")]
    public void A_client_gets_its_job_although_the_proposer_dies_before_it_answers(DecidingMutant mutant, string job)
    {
        var s = StoryOf(mutant);
        Change(s, s.A, "RPUSH todo one two").Await();
        s.World.Net.Hold(message => message.Content is CoordinationMessage.TypedReplies && message.From == s.A.Name);

        var take = Change(s, s.C, Take);
        s.Wait(.1);
        s.A.Crash("is killed");
        s.Wait(.1);

        Assert.Equal([job], take.Await().Seen);
    }

    [Fact]
    public void A_request_that_may_have_run_stays_uncertain_if_its_repeat_is_refused()
    {
        var s = StoryOf(DecidingMutant.None);
        s.World.Net.Hold(message => message.Content is CoordinationMessage.TypedReplies && message.From == s.A.Name);
        var push = new BucketCall(s.World, "RPUSH todo job") { Name = "push", Pw = 3 }.SendTo(s.C);
        s.Wait(.2);

        s.A.Crash("is killed");

        Assert.False(Assert.IsType<WriteReply.Unsatisfied>(push.Await().Reply).IsUnapplied);
    }

    [Theory]
    [InlineData(DecidingMutant.None, "job")]
    [InlineData(DecidingMutant.LateAttemptRuns, "")]
    public void A_late_attempt_takes_no_job_after_its_client_was_told_that_there_is_none(DecidingMutant mutant, string left)
    {
        var s = StoryOf(mutant);
        var late = s.World.Net.Hold(message => message.Content is CoordinationMessage.Forward && message.To == s.A.Name);
        var take = Change(s, s.C, Take);
        s.Wait(.02);
        s.Cut(s.A, s.C);
        s.Wait(.1);
        Assert.Equal([string.Empty], take.Await().Seen);
        Change(s, s.A, "RPUSH todo job").Await();

        s.CutOff(null);
        late.Release();
        s.Wait(.5);

        Assert.Equal([left], new BucketCall(s.World, "LRANGE todo 0 -1").SendTo(s.A).Await().Seen);
    }

    [Fact]
    public void A_waiting_client_learns_of_a_job_at_once_and_takes_nothing()
    {
        var s = StoryOf(DecidingMutant.None);
        var waiting = new BucketCall(s.World, "KEYS.READY todo list") { Patience = TimeSpan.FromSeconds(1) }.SendTo(s.C);
        Change(s, s.B, "RPUSH other job").Await();
        s.Wait(.3);
        Assert.Null(waiting.Reply);

        var push = Change(s, s.B, "RPUSH todo job").Await();

        Assert.Equal(["1"], waiting.Await().Seen);
        Assert.InRange(waiting.End, push.Start, push.End + TimeSpan.FromMilliseconds(50));
        Assert.Equal(["job"], Change(s, s.B, Take).Await().Seen);
    }

    [Fact]
    public void Plain_writes_of_the_partition_do_not_wait_for_the_queue_of_a_busy_bucket()
    {
        var s = new Story(change: plan => plan with { HasAtomicBucket = true, Replica = new() { SliceBytes = 60 } });
        var queued = Enumerable.Range(0, 40).Select(_ => Change(s, s.A, "RPUSH todo 1 2 3; LPOP todo 3")).ToList();
        queued[0].Await();

        var plain = s.Run(s.A, "SET plain", Deciding.Never);

        Assert.True(plain.IsAnswered);
        Assert.InRange(queued.Count(call => call.Reply is not null), 1, 10);
    }

    [Fact]
    public void A_minority_refuses_and_changes_nothing()
    {
        var s = StoryOf(DecidingMutant.None);
        Change(s, s.A, "RPUSH todo job").Await();
        s.CutOff(s.A);

        Assert.True(Change(s, s.A, Take).Await().IsRefused);
        Assert.Equal(["job"], Change(s, s.B, Take).Await().Seen);
    }

    /// <summary>C has missed a transfer. A read repair brings it one of the two keys, and only then the others come back.</summary>
    [Theory]
    [InlineData(DecidingMutant.None, true)]
    [InlineData(DecidingMutant.ExportsAtOnce, false)]
    public void An_export_has_both_keys_of_a_transfer_or_says_that_it_may_not(DecidingMutant mutant, bool isKept)
    {
        var s = StoryOf(mutant);
        s.CutOff(s.C);
        Change(s, s.A, "DECRBY a 5; INCRBY b 5").Await();
        var unsent = s.World.Net.Hold(message => message.To == s.C.Name && message.Content is not PeerMessage.Repair);
        s.CutOff(null);
        s.World.Repair(BucketCall.Bucket.AtomicSibling("a"u8), behind: s.C, by: s.A);
        s.Wait(.05);
        s.CutOff(s.C);
        unsent.Close();

        var export = s.C.Ask((shard, request) => shard.Parts.Exports.Begin(request, new ReplicaAddress(3, 0), []));
        s.World.AdvanceUntil(() => export.IsAnswered);

        var part = Assert.IsType<ExportPart>(export.Reply);
        Assert.Equal(["-5", string.Empty], Ledger.ValuesIn(part)[1..3]);
        Assert.Equal(isKept, part.MayBeTorn);
    }

    private static Story StoryOf(DecidingMutant mutant) => new(mutant, plan => plan with { HasAtomicBucket = true });

    private static BucketCall Change(Story s, SimNode node, string commands) =>
        new BucketCall(s.World, commands) { Name = "change" }.SendTo(node);
}
