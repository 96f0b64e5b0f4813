using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class MergePlanTests
{
    [Theory]
    [InlineData("counter", "7", null, "7", "")]
    [InlineData("counter", "7", "7", null, "")]
    [InlineData("counter", "7", "9", null, "the counter")]
    [InlineData("list", """["a"]""", """["a","b"]""", null, "the list")]
    [InlineData("map", """{"a_counter":1,"b_counter":2}""", """{"a_counter":1}""", """{"b_counter":2}""", "")]
    [InlineData("map", """{"a_counter":1,"r_register":"x"}""", """{"a_counter":5}""", """{"r_register":"x"}""", "the counter 'a'")]
    [InlineData(
        "map", """{"m_map":{"a_counter":1,"b_counter":2}}""", """{"m_map":{"a_counter":5}}""", """{"m_map":{"b_counter":2}}""",
        "the counter 'm/a'")]
    public void A_count_is_written_only_where_there_is_none(string datatype, string old, string? present, string? written, string kept) =>
        AssertPlan("t", datatype, old, present, written, kept);

    [Theory]
    [InlineData("""{"value_register":"a"}""", """{"value_register":"b"}""", """{"value_register":"a"}""", "")]
    [InlineData("""{"value_counter":2}""", """{"value_register":"b"}""", null, "the value")]
    [InlineData("""{"value_register":"5"}""", """{"value_register":"5","value_counter":1}""", null, "the value")]
    [InlineData("""{"bits_map":{"head_register":"g"}}""", """{"bits_map":{"g.0001_register":"b"}}""", null, "the bitmap")]
    [InlineData("""{"value_register":"a"}""", """{"bits_map":{"head_register":"g"}}""", null, "the bitmap")]
    [InlineData("""{"value_register":"a"}""", """{"bits_map":{"g.0001_register":"b"}}""", """{"value_register":"a"}""", "")]
    [InlineData("""{"value_set":["a"]}""", """{"value_list":["a"]}""", null, "the value")]
    [InlineData("""{"stream_register":"1-0"}""", """{"stream_register":"2-0"}""", null, "the stream")]
    [InlineData(
        """{"value_map":{"a_counter":1,"b_register":"x"}}""", """{"value_map":{"a_register":"y"}}""",
        """{"value_map":{"b_register":"x"}}""", "the field 'a'")]
    public void A_Redis_value_is_never_a_mix_of_old_and_new(string old, string present, string? written, string kept) =>
        AssertPlan("redis", "map", old, present, written, kept);

    private static void AssertPlan(string type, string datatype, string old, string? present, string? written, string kept)
    {
        var key = new KeyContent(0, type, "0", "k", datatype, JsonElement.Parse(old));

        var plan = new MergePlan(key, present is null ? null : JsonElement.Parse(present));

        Assert.True(MergePlan.DependsOnPresent(key));
        Assert.Equal((written, kept), (plan.Writes?.Value.GetRawText(), string.Join(", ", plan.Kept)));
    }
}
