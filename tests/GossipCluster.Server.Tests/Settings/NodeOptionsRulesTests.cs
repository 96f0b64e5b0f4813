using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Tests.Settings;

public sealed class NodeOptionsRulesTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true, "a:1", "b:1")]
    [InlineData(3, false, "a:1", "b:1", "B:1")]
    public void No_more_seeds_can_be_needed_than_there_are(int needed, bool isValid, params string[] seeds)
    {
        var errors = NodeOptionsRules.ErrorsOf(new NodeOptions { Name = "n1", Seeds = [.. seeds], SeedsToForm = needed });

        if (isValid) Assert.Empty(errors);
        else Assert.StartsWith($"--seeds-to-form is {needed}, but", Assert.Single(errors), StringComparison.Ordinal);
    }
}
