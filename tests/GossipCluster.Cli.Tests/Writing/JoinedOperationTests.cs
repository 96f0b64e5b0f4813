using System.Text.Json.Nodes;
using GossipCluster.Cli.Writing;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Tests.Writing;

public sealed class JoinedOperationTests
{
    [Theory]
    [InlineData("""{"append":["a"]}""", """{"append":["b"]}""", """{"append":["a","b"]}""")]
    [InlineData(
        """{"update":{"s_set":{"add_all":["a"]}}}""", """{"update":{"s_set":{"add_all":["b"]},"n_counter":1}}""",
        """{"update":{"s_set":{"add_all":["a","b"]},"n_counter":1}}""")]
    [InlineData("""{"update":{"a_register":"x"}}""", """{"update":{"a_register":"y"}}""", """{"update":{"a_register":"y"}}""")]
    [InlineData("""{"update":{"n_counter":1}}""", """{"update":{"a_flag":"enable","n_counter":2}}""", null)]
    [InlineData("1", "2", null)]
    public void Steps_are_joined_unless_they_add_to_the_same_counter(string first, string next, string? expected)
    {
        var joined = new JoinedOperation(OperationLimits.Default);
        var step = JsonNode.Parse(next)!;
        Assert.True(joined.TryAdd(JsonNode.Parse(first)!));

        Assert.Equal(expected is not null, joined.TryAdd(step));

        Assert.Equal(expected ?? first, joined.Json!.ToJsonString());
        if (expected is null) Assert.Equal(next, step.ToJsonString());
    }
}
