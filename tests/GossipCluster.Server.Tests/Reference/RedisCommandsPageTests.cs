using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Reference;

public sealed class RedisCommandsPageTests
{
    private static IEnumerable<RedisCommand> OnlyAtomic =>
        AtomicCommands.All.Values.Where(command => !RedisCommand.All.ContainsKey(command.Name));

    [Fact]
    public void The_page_lists_every_command() => ReferencePages.AssertIs("redis-commands.md", $"""
        # Redis commands

        The commands under "Served" work as in Redis 7.0. The other sections list those that differ or are refused.
        For concurrent writes and limits, see [moving from Redis](../develop/moving-from-redis.md).
        A test generates this page from the code.

        ## Served

        {Names(RedisCommand.All.Values.Where(command => command.Difference is null).Select(command => command.Name))}

        `DELEX` and `DIGEST` work as in Redis 8.4, and `DELIFEQ` works as in Valkey. If a command
        [decides](../develop/moving-from-redis.md#commands-that-decide), a majority of the key's primaries must agree on it.

        ## Differs

        | commands | difference |
        | --- | --- |
        {Rows(RedisCommand.All.Values.Where(command => command.Difference is not null).GroupBy(command => command.Difference!, command => command.Name, StringComparer.Ordinal))}

        ## Only in atomic databases

        The [databases 16 to 31](../develop/moving-from-redis.md#atomic-databases) also serve these:

        {Names(OnlyAtomic.Where(command => command.Difference is null).Select(command => command.Name))}

        | commands | difference |
        | --- | --- |
        {Rows(OnlyAtomic.Where(command => command.Difference is not null)
            .GroupBy(command => command.Difference!, command => command.Name, StringComparer.Ordinal))}

        ## Refused

        These commands get an error, which includes the text in the second column.

        | commands | reason and alternative |
        | --- | --- |
        {Rows(RefusedCommands.Reasons.GroupBy(refused => refused.Value, refused => refused.Key, StringComparer.Ordinal))}

        """);

    [Fact]
    public void No_command_is_both_served_and_refused() =>
        Assert.Empty(AtomicCommands.All.Keys.Intersect(RefusedCommands.Reasons.Keys, StringComparer.Ordinal));

    private static string Names(IEnumerable<string> names) => string.Join(", ", names.Order(StringComparer.Ordinal).Select(name => $"`{name}`"));

    private static string Rows(IEnumerable<IGrouping<string, string>> groups) => string.Join('\n', groups.Select(group => $"| {Names(group)} | {group.Key} |").Order(StringComparer.Ordinal));
}
