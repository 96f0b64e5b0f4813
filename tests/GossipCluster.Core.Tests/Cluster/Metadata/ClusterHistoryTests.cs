using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Tests.Cluster.Metadata;

public sealed class ClusterHistoryTests
{
    private static readonly NodeName Author = NodeName.Of("a");
    private static readonly ClusterHistory New = new(Family: 1, Era: 0);

    [Fact]
    public void A_continued_restore_keeps_its_era_and_only_a_complete_one_passes_the_family_on()
    {
        var continued = New.Begin("b", family: 2, era: 7).Begin("b", family: 2, era: 8);

        Assert.True(continued.IsRestoring);
        Assert.Equal(new ClusterHistory(Family: 2, Era: 7), continued.End(isComplete: true));
        Assert.Equal(new ClusterHistory(Family: 1, Era: 7), continued.End(isComplete: false));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1UL)]
    public void A_backup_without_a_family_or_with_the_own_one_begins_no_era(ulong? family)
    {
        var begun = New.Begin("b", family, era: 7);

        Assert.True(begun.IsRestoring);
        Assert.Null(begun.NextFamily);
        Assert.Equal(New, begun.End(isComplete: true));
    }

    [Fact]
    public void The_family_stays_when_a_younger_cluster_merges()
    {
        var table = MetadataTable.Empty;
        table = table.Merge(Lineage.EntryOf(table, new ClusterOrigin(Id: 5, FormedAt: 100), Author));
        table = table.Merge(Lineage.EntryOf(table, new ClusterOrigin(Id: 3, FormedAt: 200), Author));

        Assert.Equal(new ClusterHistory(Family: 5, Era: 0), ClusterHistory.In(table));
    }

    [Fact]
    public void The_stored_form_stays_and_may_get_more_fields()
    {
        var begun = New.Begin("b", family: 2, era: 7);
        var fenced = New.Begin("b", family: 2, era: 7, DateTimeOffset.UnixEpoch.AddMicroseconds(5));
        byte[] longer = [.. fenced.ToValue(), 9];
        var table = MetadataTable.Empty.Merge(MetadataTable.Empty.Next(MetadataName.History, Author, longer));

        Assert.Equal("0100000000000000" + "0700000000000000" + "010162" + "010200000000000000", Convert.ToHexString(begun.ToValue()));
        Assert.Equal([.. begun.ToValue(), 5], fenced.ToValue());
        Assert.Equal(fenced, ClusterHistory.In(table));
    }
}
