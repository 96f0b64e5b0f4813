using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Documents.Indexes;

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

    [Theory]
    [InlineData(false, "00")]
    [InlineData(true, "01")]
    public void Indexes_follow_the_fields_of_earlier_versions(bool isAtomic, string flag)
    {
        var plain = BucketType.RedisAtomic with { IsAtomic = isAtomic };
        var type = plain with { Properties = plain.Properties with { Indexes = new IndexList(["$key"]) } };

        var value = SchemaValue.Of(type);

        Assert.Equal($"0A{Convert.ToHexString(SchemaValue.Of(plain))[2..]}{flag}0104246B6579", Convert.ToHexString(value));
        Assert.Equal(type, SchemaValue.ReadType(type.Name, value));
    }

    [Fact]
    public void A_type_on_disk_has_the_fields_of_one_with_a_budget()
    {
        var inMemory = BucketType.RedisAtomic with { Properties = BucketType.RedisAtomic.Properties with { ScanBudget = 300 } };
        var type = inMemory with { Properties = inMemory.Properties with { IsOnDisk = true } };

        var value = SchemaValue.Of(type);

        Assert.Equal($"0C{Convert.ToHexString(SchemaValue.Of(inMemory))[2..]}", Convert.ToHexString(value));
        Assert.Equal(type, SchemaValue.ReadType(type.Name, value));
    }

    [Fact]
    public void A_budget_of_scans_follows_the_indexes()
    {
        var indexed = BucketType.RedisAtomic with { Properties = BucketType.RedisAtomic.Properties with { Indexes = new(["$key"]) } };
        var type = indexed with { Properties = indexed.Properties with { ScanBudget = 300 } };

        var value = SchemaValue.Of(type);

        Assert.Equal($"0B{Convert.ToHexString(SchemaValue.Of(indexed))[2..]}AC02", Convert.ToHexString(value));
        Assert.Equal(type, SchemaValue.ReadType(type.Name, value));
    }
}
