using System.Linq.Expressions;
using GossipCluster.Client;

namespace GossipCluster.Embedded.Tests.Queries;

/// <summary>Compares page numbers and groups with LINQ, on a node or a device.</summary>
internal sealed class ListScreen(RandomTickets random, DocumentQuery<Ticket> query, IReadOnlyList<Found<Ticket>> expected)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task CheckAsync()
    {
        var skip = random.Pick(0, 1, 5, 100);
        var page = await query.OrderBy(t => t.Named).ThenBy(t => t.Body.Length).Skip(skip).PageAsync(4, cancel: Cancel);
        var sorted = expected.OrderBy(one => one.Value.Named).ThenBy(one => one.Value.Body.Length);
        var keys = sorted.ThenBy(one => one.Key, StringComparer.Ordinal).Select(one => one.Key);
        Assert.Equal(keys.Skip(skip).Take(4), page.Results.Select(one => one.Key));

        await random.Pick<Func<Task>>(
            () => CheckGroupsAsync(t => t.Named), () => CheckGroupsAsync(t => t.Assignee), () => CheckGroupsAsync(t => t.Price),
            () => CheckGroupsAsync(t => t.Created), () => CheckGroupsAsync(t => t.Created.Date), () => CheckGroupsAsync(t => t.Rank),
            () => CheckGroupsAsync(t => t.Body.Trim().ToLowerInvariant()), () => CheckGroupsAsync(t => t.Parts.Count),
            () => CheckGroupsAsync(t => t.Team), () => CheckGroupsAsync(t => t.Room), () => CheckGroupsAsync(t => t.IsPaid),
            () => CheckGroupsAsync(t => (int?)t.Main!.Quantity, t => t.Main?.Quantity))();
    }

    private async Task CheckGroupsAsync<TKey>(Expression<Func<Ticket, TKey>> key, Func<Ticket, TKey>? oracle = null)
    {
        var groups = expected.Select(one => one.Value).GroupBy(oracle ?? key.Compile()).ToList();

        var counts = await query.CountByAsync(key, Cancel);
        var sums = await query.SumByAsync(key, t => t.Price, Cancel);

        Assert.Equal((groups.Count, groups.Count), (counts.Count, sums.Count));
        foreach (var group in groups)
        {
            Assert.Equal(group.Count(), counts.Single(one => Equals(one.Key, group.Key)).Value);
            Assert.Equal(group.Sum(t => t.Price), sums.Single(one => Equals(one.Key, group.Key)).Value);
        }
    }
}
