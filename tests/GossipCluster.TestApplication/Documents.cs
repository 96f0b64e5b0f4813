using GossipCluster.Client;

namespace GossipCluster.TestApplication;

[KeyPrefix("job/")]
internal sealed record Job(string Assignee, string Notes, [property: Sum] decimal Hours, List<Step> Steps)
{
    public static Job Of(string assignee, decimal hours = 0) => new(assignee, Notes: "", hours, [new(1), new(2), new(3)]);
}

internal sealed record Step(int Id, bool IsDone = false);

[KeyPrefix("part/")]
internal sealed record Part(long Stock);

[KeyPrefix("bill/")]
internal sealed record Bill(string Reference, long Number = 0);
