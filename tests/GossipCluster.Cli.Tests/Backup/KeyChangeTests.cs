using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class KeyChangeTests
{
    [Fact]
    public void Long_values_are_shown_where_they_differ()
    {
        var change = KeyChange.Between(OrderWith(total: 1), OrderWith(total: 2));

        Assert.Equal(new KeyChange("k", """...xxxxxxxxxxxxxx","total":2}""", """...xxxxxxxxxxxxxx","total":1}"""), change);
    }

    private static KeyContent OrderWith(int total) =>
        new(0, "documents", "b", "k", "document", JsonSerializer.SerializeToElement(new { note = new string('x', 100), total }));
}
