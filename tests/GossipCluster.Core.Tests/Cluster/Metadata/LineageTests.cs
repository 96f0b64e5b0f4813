using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Tests.Cluster.Metadata;

public sealed class LineageTests
{
    private static readonly NodeName Author = NodeName.Of("a");
    private static readonly ClusterIdentity Identity = new("gossip", 8);
    private static readonly ClusterOrigin Lost = new(Id: 1, FormedAt: 100);
    private static readonly ClusterOrigin Restored = new(Id: 2, FormedAt: 200, LoadedAt: 300);
    private static readonly ClusterOrigin EmptyDisk = new(Id: 3, FormedAt: 400);

    [Fact]
    public void A_restored_cluster_keeps_out_one_that_existed_at_that_time_and_nodes_of_older_versions()
    {
        var restored = Lineage.Of(TableOf(Restored));

        Assert.False(restored.Admits(Lost));
        Assert.False(restored.Admits(Lost with { FormedAt = 0 }));
        Assert.False(restored.Admits(null));
        Assert.True(Lineage.Of(TableOf(Lost)).MayBeRefusedBy(Restored));
    }

    [Fact]
    public void It_admits_its_own_nodes_and_a_cluster_that_a_node_formed_later_on_an_empty_disk()
    {
        var restored = Lineage.Of(TableOf(Restored));

        Assert.True(restored.Admits(Restored with { LoadedAt = 0 }));
        Assert.True(restored.Admits(EmptyDisk));
        Assert.False(Lineage.Of(TableOf(EmptyDisk)).MayBeRefusedBy(Restored));
    }

    [Fact]
    public void Without_a_load_all_clusters_of_one_name_merge()
    {
        Assert.True(Lineage.Of(TableOf(Lost)).Admits(EmptyDisk));
        Assert.True(Lineage.Of(TableOf(EmptyDisk)).Admits(null));
        Assert.True(Lineage.None.Admits(Restored));
    }

    [Fact]
    public void A_node_that_was_away_during_a_merge_is_admitted_after_a_later_load()
    {
        var merged = TableOf(Lost).Merge(TableOf(EmptyDisk));
        var loaded = Lineage.Of(merged.Merge(Lineage.EntryOf(merged, Lost with { LoadedAt = 500 }, Author)));

        Assert.True(loaded.Admits(Lost));
        Assert.True(loaded.Admits(EmptyDisk));
    }

    [Fact]
    public void A_merge_with_a_younger_cluster_does_not_hide_the_age_of_the_data()
    {
        var merged = Lineage.Of(TableOf(Lost).Merge(TableOf(EmptyDisk)));

        Assert.False(Lineage.Of(TableOf(Restored)).Admits(merged.Own));
    }

    [Fact]
    public void A_cluster_of_an_older_version_counts_as_the_oldest()
    {
        var older = MetadataTable.Empty.Merge(ClusterEntryOf(Lost));

        var upgraded = older.Merge(Lineage.OfOlderCluster(older, Author)!);

        Assert.Equal(Lost with { FormedAt = 0 }, Lineage.Of(upgraded.Merge(TableOf(EmptyDisk))).Own);
        Assert.Null(Lineage.OfOlderCluster(upgraded, Author));
    }

    [Fact]
    public void The_binary_forms_do_not_change()
    {
        var plain = new MetadataEnvelope(Author, Identity, KnowsCluster: true, default, new MetadataMessage.Digest(7, WantsAnswer: false));
        var bytes = (plain with { Origin = Restored }).ToBytes();

        Assert.Equal("0200000000000000C801AC02", Convert.ToHexString(Restored.ToBytes()));
        Assert.Equal([2, .. Restored.ToBytes(), .. plain.ToBytes()], bytes);
        Assert.True(MetadataEnvelope.TryRead(bytes, out var read, out _));
        Assert.Equal(Restored, read.Origin);
    }

    private static MetadataEntry ClusterEntryOf(ClusterOrigin origin) =>
        MetadataEntry.Of(MetadataName.Cluster, epoch: 1, Author, new ClusterFacts(Identity, origin.Id).ToValue());

    private static MetadataTable TableOf(ClusterOrigin origin) =>
        MetadataTable.Empty.Merge(ClusterEntryOf(origin)).Merge(Lineage.EntryOf(MetadataTable.Empty, origin, Author));
}
