using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

public abstract partial class ExpiryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_that_survived_a_late_delete_is_cleaned_up_at_its_own_end(bool isSparedByEviction)
    {
        WriteRenewedSet();
        Write(_a, DataType.Set, Operation.AddToSet("late"));
        Write(_b, DataType.Set, Operation.Touch.Instance, 60 * Minute);
        Sync(_a, _b);
        CleanUpAfter(2 * Minute);
        Write(_b, DataType.Set, Operation.Delete.Instance);
        Write(_b, DataType.Set, Operation.AddToSet("new"), 60 * Minute);
        SyncBoth();
        CleanUpAfter(Minute);
        if (isSparedByEviction) OfferForEviction();
        CleanUpAfter(Minute);
        Assert.Contains("late", Text(_a), StringComparison.Ordinal);

        CleanUpAfter(10 * Minute);

        // With a slow clock, b would still show the element if it were only hidden.
        _ahead = -10 * Minute;
        Sync(_b, _a);
        Assert.Equal("{new}", Text(_b));
    }

    [Fact]
    public void A_renewed_key_that_eviction_spares_does_not_wait_for_the_cleanup()
    {
        WriteRenewedSet();

        OfferForEviction();

        Assert.Equal(("{old}", false), (Text(_a), _a.Cleanup.HasNotes));
    }

    private void WriteRenewedSet()
    {
        Write(_a, DataType.Set, Operation.AddToSet("old"), Minute);
        _now += Minute / 2;
        Write(_a, DataType.Set, Operation.Touch.Instance, 10 * Minute);
        SyncBoth();
    }

    private void OfferForEviction()
    {
        var (key, due) = _a.Cleanup.FirstToExpire([Datum.Type])!.Value;
        _a.Cleanup.StageEvicted(key, due, Slicer.Unlimited).GetResult();
        _a.CommitAll();
    }

    private void CleanUpAfter(TimeSpan time)
    {
        _now += time;
        _a.Settled.PassedUpTo = _now.ToUnixTimeMilliseconds();
        DeleteExpired(_a);
        _a.CommitAll();
    }
}
