using System.Text.Json;
using GossipCluster.Extensions.Devices;

namespace GossipCluster.Extensions.Tests.Devices;

public sealed class EditStepsTests
{
    [Theory]
    [InlineData("""{"set":[]}""", "'set' must be an object.")]
    [InlineData("""{"remove":{}}""", "'remove' must be an array.")]
    [InlineData("""{"remove":[1]}""", "'remove' must list strings.")]
    [InlineData("""{"append":{"/t":1}}""", "'/t' needs an array of the elements to append.")]
    [InlineData("""{"increment":{"/n":{}}}""", "'by' is missing in an increment.")]
    [InlineData("""{"increment":{"/n":{"by":"1"}}}""", "'/n' needs a 64-bit integer as its increment.")]
    [InlineData("""{"increment":{"/n":{"by":1,"x":2}}}""", "'x' is unknown. An increment can have by, at_least and limit.")]
    public void An_error_names_the_malformed_part(string edit, string message) =>
        Assert.Equal(message, Assert.Throws<JsonException>(() => Read(edit)).Message);

    [Theory]
    [InlineData("""{"incr\u0065ment":{"\/n":{"b\u0079":2}}}""")]
    [InlineData("""{"expect":[{"set":{}}],"expect_missing":[[]],"increment":{"/n":2}}""")]
    [InlineData("""{"increment":{"/n":{"at_least":{"by":9},"by":2}}}""")]
    public void Escapes_and_malformed_guards_hide_no_step(string edit)
    {
        var step = Assert.Single(Read(edit));

        Assert.Equal((OfflineStepKind.Increment, "/n", 2), (step.Kind, step.Path, step.Value.GetInt32()));
    }

    private static List<OfflineStep> Read(string edit)
    {
        List<OfflineStep> steps = [];
        new EditSteps("k", OfflineStepKind.Replace, steps).Read(JsonElement.Parse(edit));
        return steps;
    }
}
