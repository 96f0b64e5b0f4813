using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;

namespace GossipCluster.Actors.Tests.Metadata;

public sealed class SchemaValueTests
{
    [Theory]
    [InlineData("caches", true, 5)]
    [InlineData("caches", false, 6)]
    [InlineData("sessions", false, 5)]
    [InlineData("sessions", true, 6)]
    public void A_type_keeps_its_earlier_form_unless_it_changes_the_default_of_evict(string name, bool evicts, byte version)
    {
        var caches = BucketType.BuiltIn.Single(type => type.Name == "caches");
        var type = caches with { Name = name, Properties = caches.Properties with { Evict = evicts } };

        var value = SchemaValue.Of(type);

        Assert.Equal(version, value[0]);
        Assert.Equal(type, SchemaValue.ReadType(name, value));
    }

    [Theory]
    [InlineData("sets")]
    [InlineData("caches")]
    public void A_type_that_waits_for_all_regions_keeps_its_other_properties(string name)
    {
        var plain = BucketType.BuiltIn.Single(type => type.Name == name);
        var type = plain with { Properties = plain.Properties with { WaitsForRegions = true } };

        Assert.Equal(type, SchemaValue.ReadType(name, SchemaValue.Of(type)));
    }

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 8)]
    [InlineData(false, true, 8)]
    public void Only_decide_and_multi_need_the_later_form_of_a_bucket(bool decidesAll, bool refusesMultiKey, byte version)
    {
        var properties = BucketProperties.Standard with { DecidesAll = decidesAll, RefusesMultiKey = refusesMultiKey };
        var type = BucketType.Redis with { Properties = properties };

        Assert.True(SchemaValue.TryReadBucket(SchemaValue.Of(properties), out var read));
        var own = properties with { OverridesDecide = decidesAll, OverridesMulti = refusesMultiKey };
        Assert.Equal((own, version), (read, SchemaValue.Of(properties)[0]));
        Assert.Equal(type, SchemaValue.ReadType(type.Name, SchemaValue.Of(type)));
    }
}
