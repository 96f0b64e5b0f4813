using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Metadata;

public sealed class RegionMetadataTests
{
    private const int Partitions = 16;
    private static readonly NodeName First = NodeName.Of("n0");

    private MetadataTable _table = MetadataTable.Empty;

    public RegionMetadataTests()
    {
        for (var number = 0; number < 5; number++) Add($"n{number}", region: string.Empty);
    }

    private Ring Ring => _table.Ring(Partitions);

    [Fact]
    public void Naming_the_first_region_and_adding_another_moves_nothing_in_the_first()
    {
        var before = Ring;

        NameFirstRegion();
        for (var number = 0; number < 4; number++) Add($"u{number}", "us");

        Assert.Equal(["eu", "us"], Ring.Regions);
        Assert.All(Enumerable.Range(0, Partitions), partition =>
        {
            var list = Ring.PreferenceList(partition);
            Assert.Equal(before.PreferenceList(partition).Members, list.Regions[0]);
            Assert.Equal([.. list.Regions[0][..3], .. list.Regions[1][..3]], list.Primaries(3).ToArray());
        });
        Assert.All(RingPlan.Of(before, Ring, [3]).Moves, move => Assert.Null(move.From));
    }

    [Fact]
    public void Members_of_the_first_region_keep_the_form_without_a_region()
    {
        NameFirstRegion();

        Add("n5", "eu");
        Assert.True(_table.TrySetWeight(First, 200, First, out var weight, out _));
        _table = _table.Merge(weight!);

        Assert.All(Ring.Members, member => Assert.Equal(1, _table.Find(MetadataName.Ring(member.Name))!.Value.Span[0]));
        Assert.Equal(["eu"], Ring.Regions);
    }

    [Fact]
    public void A_removed_member_returns_to_its_region()
    {
        NameFirstRegion();
        Add("u0", "us");
        var name = NodeName.Of("u0");
        Assert.True(_table.TryRemove(name, First, out var left, out _));
        _table = _table.Merge(left!);
        Assert.Equal(["eu"], Ring.Regions);

        Assert.True(_table.TryReturn(name, First, out var back, out _));

        Assert.Equal("us", _table.Merge(back!).Ring(Partitions).Find(name)!.Region);
    }

    private void NameFirstRegion() => _table = _table.Merge(_table.StartIn(Ring.Find(First)!, "eu").Entry!);

    private void Add(string name, string region)
    {
        Assert.True(_table.TryAdd(new RingMember(NodeName.Of(name), Region: region), mayReturn: false, First, out var entry, out _));
        _table = _table.Merge(entry!);
    }
}
