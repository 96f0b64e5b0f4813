using System.Collections.Immutable;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage.Service;

public sealed class SnapshotRenewalTests
{
    private readonly SnapshotRenewal _renewal = new(slackBytes: 10);

    [Fact]
    public void A_round_begins_when_all_shards_together_hold_less_than_half()
    {
        var snapshots = Catalogue((Set: 1, Bytes: 400), (Set: 2, Bytes: 600));

        Assert.Empty(DueAfter(new(0, 2, HeldBytes: 100), snapshots));
        Assert.Empty(DueAfter(new(1, 2, HeldBytes: 400), snapshots));
        Assert.Equal([1, 0], DueAfter(new(1, 2, HeldBytes: 300), snapshots));
        Assert.Equal([0], DueAfter(new(1, 2, HeldBytes: 300), Catalogue((1, 400), (3, 50))));
    }

    [Fact]
    public void A_round_that_frees_nothing_is_not_repeated_until_more_is_deleted()
    {
        Assert.NotEmpty(DueAfter(new(0, 1, HeldBytes: 100), Catalogue((1, 1000))));

        Assert.Empty(DueAfter(new(0, 1, HeldBytes: 100), Catalogue((2, 1000))));
        Assert.Empty(DueAfter(new(0, 1, HeldBytes: 1000), Catalogue((2, 1000))));
        Assert.NotEmpty(DueAfter(new(0, 1, HeldBytes: 100), Catalogue((2, 1000))));
    }

    [Fact]
    public void Deletes_during_a_round_cause_another_one()
    {
        Assert.NotEmpty(DueAfter(new(0, 1, HeldBytes: 400), Catalogue((1, 1000))));

        Assert.NotEmpty(DueAfter(new(0, 1, HeldBytes: 0), Catalogue((2, 400))));
    }

    [Fact]
    public void A_snapshot_that_began_before_the_round_is_written_again()
    {
        _renewal.Measure(new(0, 1, HeldBytes: 10), Catalogue((1, 1000)), lastSet: 2);

        Assert.NotEmpty(DueAfter(new(0, 1, HeldBytes: 10), Catalogue((2, 1000))));
        Assert.Empty(DueAfter(new(0, 1, HeldBytes: 10), Catalogue((3, 10))));
    }

    private IEnumerable<int> DueAfter(StorageProtocol.ShardMeasured measured, SnapshotCatalogue catalogue)
    {
        _renewal.Measure(measured, catalogue, catalogue.LastSet);
        return _renewal.Due(catalogue).Select(replica => replica.Partition);
    }

    private static SnapshotCatalogue Catalogue(params (long Set, long Bytes)[] partitions) => SnapshotCatalogue.Empty with
    {
        LastSet = partitions.Max(one => one.Set),
        Manifests = partitions.Select((one, number) => new SnapshotManifest(new ReplicaAddress(3, number), one.Set, 1, 0, 0, one.Bytes))
            .ToImmutableDictionary(manifest => manifest.Replica),
    };
}
