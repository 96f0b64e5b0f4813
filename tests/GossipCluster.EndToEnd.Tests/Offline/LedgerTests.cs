using GossipCluster.Till;

namespace GossipCluster.EndToEnd.Tests.Offline;

public sealed class LedgerTests
{
    [Theory]
    [InlineData(1, 0, 1, 101, null)]
    [InlineData(1, 1, 2, 203, null)]
    [InlineData(0, 1, 1, 102, "till-1")]
    [InlineData(2, 0, 2, 202, "till-1")]
    [InlineData(1, 2, 3, 305, "till-2")]
    [InlineData(1, 1, 1, 101, "totals")]
    [InlineData(1, 0, 2, 203, "totals")]
    public void A_lost_repeated_or_partly_applied_sale_is_found(int confirmed, int unconfirmed, int count, int cents, string? wrong)
    {
        var ledger = new Ledger("north");
        var first = ledger.Begin("till");
        var second = ledger.Begin("till");
        ledger.Confirm(first.Sale);
        var bucket = new Dictionary<string, Tally> { [Tally.TotalsKey] = new(count, cents) };
        if (confirmed > 0) bucket[first.Sale] = new Tally(confirmed, confirmed * first.Cents);
        if (unconfirmed > 0) bucket[second.Sale] = new Tally(unconfirmed, unconfirmed * second.Cents);

        var difference = ledger.FindDifference(bucket);

        Assert.Equal(wrong, difference?.Split(' ')[0]);
    }
}
