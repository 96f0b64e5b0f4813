using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Tests.Metadata;

public sealed class SchemaValueTests
{
    [Theory]
    [InlineData("caches", true, 5)]
    [InlineData("caches", false, 6)]
    [InlineData("sessions", false, 5)]
    [InlineData("sessions", true, 6)]
    public void Older_nodes_can_read_a_type_unless_it_changes_the_default_of_evict(string name, bool evicts, byte version)
    {
        var caches = BucketType.BuiltIn.Single(type => type.Name == "caches");
        var type = caches with { Name = name, Properties = caches.Properties with { Evict = evicts } };

        var value = SchemaValue.Of(type);

        Assert.Equal((version, version == 6), (value[0], SchemaValue.NeedOf(type) == Capability.Eviction));
        Assert.Equal(type, SchemaValue.ReadType(name, value));
    }

    [Theory]
    [InlineData("sets")]
    [InlineData("caches")]
    public void A_type_that_waits_for_all_regions_keeps_its_other_properties(string name)
    {
        var plain = BucketType.BuiltIn.Single(type => type.Name == name);
        var type = plain with { Properties = plain.Properties with { WaitsForRegions = true } };

        Assert.Equal((type, Capability.Regions), (SchemaValue.ReadType(name, SchemaValue.Of(type)), SchemaValue.NeedOf(type)));
    }

    [Theory]
    [InlineData(false, false, null)]
    [InlineData(true, false, Capability.Decisions)]
    [InlineData(false, true, Capability.Decisions)]
    public void Only_decide_and_multi_need_the_capability_of_decisions(bool decidesAll, bool refusesMultiKey, Capability? need)
    {
        var properties = BucketProperties.Standard with { DecidesAll = decidesAll, RefusesMultiKey = refusesMultiKey };
        var type = BucketType.Redis with { Properties = properties };

        Assert.True(SchemaValue.TryReadBucket(SchemaValue.Of(properties), out var read));
        var own = properties with { OverridesDecide = decidesAll, OverridesMulti = refusesMultiKey };
        Assert.Equal((own, need, need is null), (read, SchemaValue.NeedOf(properties), SchemaValue.Of(properties)[0] == 1));
        Assert.Equal((type, need), (SchemaValue.ReadType(type.Name, SchemaValue.Of(type)), SchemaValue.NeedOf(type)));
    }
}
