using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;

namespace GossipCluster.Extensions.Tests.Subscriptions;

public sealed class RecordsTests : ApplicationTest
{
    private static readonly SubscriptionId Subscription = new("mail", "documents", Bucket: null);
    private static readonly DocumentId Document = new("b", "k");

    [Fact]
    public async Task A_worker_that_stalls_beyond_its_lease_can_neither_write_nor_claim()
    {
        var (stalled, lease) = await TakeOverAsync();

        await TakeOverAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => stalled.SetAsync([(Document, new Tag(7))], Cancel));
        await Assert.ThrowsAsync<InvalidOperationException>(() => stalled.ClaimAsync(lease, Cancel));
        Assert.Empty((await TakeOverAsync()).Records.Tags);
    }

    [Fact]
    public async Task A_record_keeps_its_stored_form_and_two_of_one_document_count_as_open()
    {
        const string bucket = "mail:documents:";
        const string page = "page-53";
        var sets = new SetType(Node.Client, "gossipcluster-subscriptions");
        await sets.AddAsync(bucket, page, "1:bkAAAAAAAAAAAAAAAAAAAABw", cancel: Cancel);
        Assert.Equal(new Tag(7), (await TakeOverAsync()).Records.Tags[Document]);

        await sets.AddAsync(bucket, page, "1:bkAAAAAAAAAAAAAAAAAAAACA", cancel: Cancel);
        var (records, _) = await TakeOverAsync();

        Assert.Equal(Tag.Open, records.Tags[Document]);
        await records.SetAsync([(Document, new Tag(9))], Cancel);
        Assert.Equal(["1:bkAAAAAAAAAAAAAAAAAAAACQ"], (await sets.ReadAsync(bucket, page, cancel: Cancel)).Value);
    }

    private async Task<(Records Records, Lease Lease)> TakeOverAsync()
    {
        Clock.Advance(TimeSpan.FromSeconds(2));
        var lease = await Node.Client.Leases.TryAcquireAsync("leases", "mail", "test", TimeSpan.FromSeconds(1), Cancel);
        var records = new Records(Node.Client, Subscription);
        await records.ClaimAsync(lease!, Cancel);
        await records.LoadAsync(Cancel);
        return (records, lease!);
    }
}
