using System.ComponentModel.DataAnnotations;
using Akka.Configuration;
using GossipCluster.Actors.Configuration;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Configuration;

public sealed class HoconOptionsTests
{
    /// <summary>All options records of Core and Actors.</summary>
    public static TheoryData<string> Records { get; } =
        [.. new[] { typeof(ShardOptions).Assembly, typeof(GossipHocon).Assembly }.SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.GetField("Section") is not null && !type.IsAbstract).Select(type => type.AssemblyQualifiedName!)];

    [Theory(DisplayName = "reference.conf has the defaults of the options records, key by key")]
    [MemberData(nameof(Records))]
    public void The_reference_has_the_defaults(string record)
    {
        var type = Type.GetType(record)!;
        var section = HoconOptions.SectionOf(type);
        List<string> errors = [];

        var read = HoconOptions.Read(type, GossipHocon.Reference, errors);

        Assert.Empty(errors);
        Assert.Equal(Activator.CreateInstance(type), read);
        Assert.All(HoconOptions.PropertiesOf(type), property =>
            Assert.True(GossipHocon.Reference.HasPath($"{section}.{HoconOptions.KeyOf(property)}"), $"{section}.{HoconOptions.KeyOf(property)} is not in reference.conf."));
    }

    [Fact]
    public void All_errors_are_reported_at_once()
    {
        List<string> errors = [];

        var read = HoconOptions.Read<SampleOptions>(
            ConfigurationFactory.ParseString("sample { wait = 5ms, tries = many, on-time = on, words = \"a, b\", other = 1, nested { x = 1 } }"), errors);

        Assert.Equal(["sample.tries is 'many', it must be a whole number.", "There is no setting sample.other.", "sample.wait is 5 ms, it must be 10 ms to 1 s."], errors);
        Assert.True(read.OnTime);
        Assert.Equal(["a", "b"], read.Words);
    }

    [Theory]
    [InlineData("local")]
    [InlineData("lan")]
    [InlineData("wan")]
    [InlineData("large")]
    public void A_profile_changes_only_settings_that_exist(string profile)
    {
        List<string> errors = [];
        foreach (var type in Records.Select(row => Type.GetType(row.Data)!)) HoconOptions.Read(type, GossipHocon.Defaults(profile), errors);

        Assert.Empty(errors);
        Assert.Equal("", GossipHocon.Defaults(profile).GetString("akka.cluster.downing-provider-class", "?"));
    }

    [Fact(DisplayName = "akka.conf names only message types and serializers that exist")]
    public void Serialization_is_bound_to_existing_types()
    {
        var actor = GossipHocon.Akka.GetConfig("akka.actor");
        var bound = actor.GetConfig("serialization-bindings").AsEnumerable().Select(binding => binding.Key.Trim('"'));
        var serializers = actor.GetConfig("serializers").AsEnumerable().Select(serializer => serializer.Value.GetString());

        Assert.All(bound.Concat(serializers), name => Assert.NotNull(Type.GetType(name)));
    }

    private sealed record SampleOptions
    {
        public const string Section = "sample";

        [Range(typeof(TimeSpan), "00:00:00.010", "00:00:01")]
        public TimeSpan Wait { get; init; }

        public int Tries { get; init; } = 3;

        public bool OnTime { get; init; }

        public System.Collections.Immutable.ImmutableArray<string> Words { get; init; } = [];
    }
}
