using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Devices;
using GossipCluster.Offline;
using GossipCluster.Offline.Rules;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>What the random runs of devices do not reach: the real limits, lost decisions, and the exceptions of the promise.</summary>
public sealed class OfflineStoryTests
{
    [Fact]
    public void Two_tills_that_create_the_same_totals_offline_both_count()
    {
        var shop = new Shop();
        SimDevice[] tills = [shop.NewTill("one"), shop.NewTill("two")];
        foreach (var till in tills) shop.Sell(till);

        shop.Sync(tills);

        Assert.Equal(2, shop.Total);
    }

    [Fact]
    public void More_runs_than_a_mark_keeps_all_count_and_only_a_restored_file_has_doubts()
    {
        var shop = new Shop();
        var till = shop.SyncedTill();
        for (var day = 0; day < 40; day++)
        {
            shop.Sell(till);
            till.Restart();
        }

        var backup = till.Backup();
        shop.LoseReply(till);
        shop.Headquarters.PassWeeks();
        shop.Sync(till);
        backup.StartFromBackup();
        shop.Sync(backup);

        Assert.Equal(40, shop.Total);
        Assert.Empty(till.Copy.Failed);
        Assert.Equal(Enumerable.Repeat(ChangeState.Uncertain, 40 - 32), backup.Copy.Failed.Select(change => change.State));
    }

    [Theory]
    [InlineData(OfflineMutant.None, 2)]
    [InlineData(OfflineMutant.OneNumber, 1)]
    public void The_new_change_of_a_restored_file_counts_although_its_number_was_used(OfflineMutant mutant, int expected)
    {
        var shop = new Shop(mutant);
        var till = shop.SyncedTill();
        var backup = till.Backup();
        shop.Sell(till);
        shop.Sync(till);

        backup.StartFromBackup();
        shop.Sell(backup);
        shop.LoseReply(backup);

        Assert.Equal(expected, shop.Total);
    }

    [Theory]
    [InlineData(OfflineMutant.None, ResetCause.MarkLost)]
    [InlineData(OfflineMutant.AnyRevision, ResetCause.None)]
    public void A_till_is_told_if_lost_decisions_take_its_mark_back(OfflineMutant mutant, ResetCause expected)
    {
        var shop = new Shop(mutant);
        var till = shop.SyncedTill();
        var key = shop.Endpoint.History.Bucket.HiddenSibling("device:user\0till"u8);
        var before = Assert.IsType<DataValue.Register>(shop.Cluster.A.ReplicaOf(0).Read(key));
        shop.Sell(till);
        shop.Sync(till);

        shop.Headquarters.AllowLostMarks();
        shop.Write(shop.Endpoint.CommandOf(new Operation.Assign(before.Value.ToArray()), key, DataType.Register));
        shop.Write(shop.Headquarters.SingleWriteOf(Verb.Delete, "totals"));
        shop.Exchange(till);

        Assert.Equal(expected, till.Copy.Reset);
        Assert.Equal(expected == ResetCause.MarkLost, till.Copy.Exists("totals"));
    }

    [Fact]
    public void A_restored_file_of_a_forgotten_till_doubts_a_change_that_it_has_never_sent()
    {
        var shop = new Shop();
        var backup = SellAndForget(shop, shop.SyncedTill());

        shop.Sync(backup);

        Assert.Equal(1, shop.Total);
        Assert.Equal(ChangeState.Uncertain, Assert.Single(backup.Copy.Failed).State);
    }

    /// <summary>The exception in docs/reference/exceptions.md. File and bucket are the same as if the till had never synced.</summary>
    [Fact]
    public void A_file_from_before_the_first_sync_counts_again_if_its_till_was_forgotten()
    {
        var shop = new Shop();
        var backup = SellAndForget(shop, shop.NewTill());

        AssertBreaks(OfflinePromises.ShownOnce, () => shop.Exchange(backup));
        AssertBreaks(OfflinePromises.AppliedOnce, () => shop.Exchange(backup));
    }

    /// <summary>Another exception: a repeat is a new change, and nothing links it to the failed one.</summary>
    [Fact]
    public void A_restored_file_lists_a_failed_change_again_and_a_second_repeat_counts_too()
    {
        var shop = new Shop();
        var till = shop.SyncedTill();
        shop.Sell(till);
        till.Withdraw(till.Copy.LastId);
        shop.Sync(till);
        var backup = till.Backup();
        backup.StartFromBackup();

        foreach (var file in (SimDevice[])[till, backup])
        {
            file.Repeat(Assert.Single(file.Copy.Failed).Id);
            shop.Sync(file);
        }

        Assert.Equal(2, shop.Total);
    }

    [Fact]
    public void A_mark_that_drops_refusals_too_early_makes_a_restored_file_doubt()
    {
        var shop = new Shop(OfflineMutant.MarkTooSmall);
        var till = shop.SyncedTill();
        for (var run = 0; run < 2; run++)
        {
            shop.Sell(till);
            till.Withdraw(till.Copy.LastId);
            till.Restart();
        }

        var backup = till.Backup();
        shop.Sync(till);
        backup.StartFromBackup();

        AssertBreaks(OfflinePromises.DoubtsHaveCause, () => shop.Exchange(backup));
    }

    [Fact]
    public void An_earlier_reset_does_not_explain_a_mark_that_vanishes()
    {
        var shop = new Shop();
        var till = shop.SyncedTill();
        shop.Forget(till);
        shop.Sync(till);

        shop.Write(shop.Endpoint.CommandOf(new ForgetDevice(new DeviceName("user", till.Name))));

        AssertBreaks(OfflinePromises.ResetsHaveCause, () => shop.Exchange(till));
    }

    [Fact]
    public void An_outbox_that_survives_its_mark_counts_again()
    {
        var shop = new Shop(OfflineMutant.OutboxSurvivesMark);
        var backup = SellAndForget(shop, shop.SyncedTill());
        shop.Exchange(backup);

        backup.AcceptReset();

        AssertBreaks(OfflinePromises.ShownOnce, () => shop.Exchange(backup));
        AssertBreaks(OfflinePromises.AppliedOnce, () => shop.Exchange(backup));
    }

    [Fact]
    public void A_download_without_the_mark_shows_a_sale_twice_after_a_lost_reply()
    {
        var shop = new Shop(OfflineMutant.DownloadsWithoutMark);
        var till = shop.SyncedTill();
        shop.Sell(till);

        shop.LoseReply(till);

        AssertBreaks(OfflinePromises.ShownOnce, () => shop.Exchange(till, uploads: false));
    }

    [Fact]
    public void A_document_that_expires_while_a_till_is_away_leaves_its_copy()
    {
        var shop = new Shop();
        shop.Headquarters.OfferForOneDay();
        shop.Cluster.Wait(.2);
        var till = shop.SyncedTill();
        Assert.Equal([BucketHistory.Offer], till.Copy.Keys());

        shop.Headquarters.PassWeeks();
        shop.Sync(till);

        Assert.Empty(till.Copy.Keys());
    }

    [Fact]
    public void The_comparison_with_a_scan_notices_a_missing_tag()
    {
        var shop = new Shop();
        shop.Write(shop.Headquarters.SingleWriteOf(Verb.Overwrite, "tea"));
        shop.SyncedTill();
        var bucket = shop.Endpoint.History.Bucket;
        BucketChecks.CheckTags(shop.Cluster.World);

        var index = TagIndexes.Of(shop.Cluster.A.ReplicaOf(0).Durable).Use(bucket, view: default, now: 0, DeviceSyncRules.Standard);
        index.Set(bucket.AtomicSibling("tea"u8), document: null);

        AssertBreaks(OfflinePromises.TagsMatchScan, () => BucketChecks.CheckTags(shop.Cluster.World));
    }

    private static void AssertBreaks(Promise promise, Action step) =>
        Assert.Contains(promise.Name, Assert.Throws<InvariantException>(step).Message, StringComparison.Ordinal);

    /// <summary>Returns a file in which the sale still waits.</summary>
    private static SimDevice SellAndForget(Shop shop, SimDevice till)
    {
        shop.Sell(till);
        var backup = till.Backup();
        shop.Sync(till);
        shop.Forget(till);
        backup.StartFromBackup();
        return backup;
    }
}
