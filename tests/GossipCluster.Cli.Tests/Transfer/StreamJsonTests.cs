using System.Text.Json;
using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Redis;

namespace GossipCluster.Cli.Tests.Transfer;

/// <summary>The consumer groups of a stream in a file.</summary>
public sealed class StreamJsonTests
{
    private const string Ann = """{"name":"a","seen_at":7,"pending":[["1-2",5,3]]}""";
    private const string Id = "00000000000000010000000000000002";

    [Fact]
    public void A_group_keeps_its_stored_form() => Assert.Equal(
        [$"010167{Id}0101", "0201670101610701", $"02016702{Id}01610503", $"020167030161{Id}"],
        Read(Ann).Groups[0].ToRows().Select(Convert.ToHexString));

    [Theory]
    [InlineData("7", "A consumer is an object")]
    [InlineData("""{"name":"a","seen_at":-1}""", "seen_at must not be negative")]
    [InlineData("""{"name":"a","seen_at":1,"pending":[["1-2"]]}""", "A pending entry is an array")]
    [InlineData("""{"name":"a","seen_at":1,"pending":[["x",1,1]]}""", "An id of a stream")]
    public void A_malformed_consumer_is_refused(string consumer, string error) =>
        Assert.StartsWith(error, Assert.Throws<InvalidDataException>(() => Read(consumer)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"name":"a","seen_at":1}""", "Two consumers have the same name.")]
    [InlineData("""{"name":"b","seen_at":1,"pending":[["1-2",1,1]]}""", "The entry 1-2 is pending twice in one group.")]
    public void Consumers_that_contradict_each_other_are_refused(string second, string problem) =>
        Assert.Equal(problem, Read($"{Ann},{second}").Problem);

    private static RedisData.Entries Read(string consumers) => StreamJson.Read(
        JsonElement.Parse($$"""{"last_id":"1-2","entries":[],"groups":[{"name":"g","last_id":"1-2","consumers":[{{consumers}}]}]}"""));
}
