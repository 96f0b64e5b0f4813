using GossipCluster.Node.Http.Overview;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Http.Overview;

public sealed class NameSearchTests
{
    private const int Partitions = 64;

    private readonly FakeTimeProvider _clock = new();
    private readonly List<int> _listed = [];

    [Fact]
    public async Task The_first_page_of_a_million_keys_reads_one_partition()
    {
        var page = await Search(partition => [Keys(partition, 1_000_000 / Partitions)]).PageAsync(default, _ => true, 50);

        Assert.Equal((50, 0), (page.Names.Count, page.Searched));
        Assert.Equal([0], _listed);
    }

    [Fact]
    public async Task A_page_without_a_match_ends_when_its_time_is_over()
    {
        var page = await Search(partition => [Keys(partition, 9)], cost: NameSearch.PageTime / 4).PageAsync(default, _ => false, 50);

        Assert.Equal((0, "4", 4), (page.Names.Count, page.Next, page.Searched));
        Assert.Equal([0, 1, 2, 3], _listed);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task The_pages_have_each_name_once(int limit)
    {
        var search = Search(partition => Keys(partition, partition % 8).Chunk(2));

        var found = new List<string>();
        for (var after = "0"; after is not null;)
        {
            var page = await search.PageAsync(SearchPosition.Parse(after, Partitions)!.Value, _ => true, limit);
            Assert.InRange(page.Names.Count, 0, limit);
            found.AddRange(page.Names);
            after = page.Next;
        }

        var all = Enumerable.Range(0, Partitions).SelectMany(partition => Keys(partition, partition % 8));
        Assert.Equal(all.Order(StringComparer.Ordinal), found.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_bucket_that_is_in_all_partitions_fills_no_page()
    {
        var page = await Search(_ => [["carts"]]).PageAsync(default, _ => true, 2);

        Assert.Equal(("carts", null, false), (Assert.Single(page.Names), page.Next, page.Incomplete));
    }

    [Fact]
    public async Task A_partition_without_a_copy_makes_the_page_incomplete_and_the_search_goes_on()
    {
        var page = await Search(partition => [partition == 5 ? null : Keys(partition, 1)]).PageAsync(default, _ => true, 100);

        Assert.Equal((Partitions - 1, true), (page.Names.Count, page.Incomplete));
    }

    /// <summary>Names with the separator of positions, in descending order.</summary>
    private static string[] Keys(int partition, int count) =>
        [.. Enumerable.Range(0, count).Select(key => $"key:{count - key}:{partition}")];

    private NameSearch Search(Func<int, IEnumerable<IReadOnlyList<string>?>> parts, TimeSpan cost = default) => new(
        partition =>
        {
            _listed.Add(partition);
            _clock.Advance(cost);
            return parts(partition).ToAsyncEnumerable();
        },
        Partitions,
        _clock);
}
