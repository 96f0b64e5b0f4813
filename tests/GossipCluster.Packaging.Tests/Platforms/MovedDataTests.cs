namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>One data directory moves from platform to platform. Each reads what the earlier ones wrote, and adds to it.</summary>
public sealed class MovedDataTests : PlatformTest
{
    [Fact]
    public async Task The_data_of_each_platform_opens_on_both_others()
    {
        var linux = await InstallAsync(Machine.Linux);
        var windows = await InstallAsync(Machine.Windows);
        var arm = await InstallAsync(Machine.Arm);
        List<string> writers = [];

        foreach (var machine in (Machine[])[linux, windows, arm, linux, windows])
        {
            await using var node = StartNode(machine);
            await node.RunUntilAsync(IsReadyAsync);

            writers.Add($"{writers.Count}-{machine.Rid}");
            await WriteAsync(writers[^1]);
            await AssertDataOfAsync(writers);
            await node.InterruptAsync();
        }
    }

    private async Task WriteAsync(string writer)
    {
        await Store.Sets.AddAsync(Text, writer, Text, cancel: Cancel);
        await Store.Counters.IncrementAsync(Text, "starts", cancel: Cancel);
        Assert.Equal(":1", await RedisAsync("ZADD", "scores", "-1.5", writer));
        Assert.Equal(":1", await RedisAsync("PFADD", "visitors", writer, "everybody"));
        Assert.Equal($":{writer.Length}", await RedisAsync("EVAL", "return redis.call('APPEND', KEYS[1], KEYS[1])", "1", writer));
    }

    private async Task AssertDataOfAsync(List<string> writers)
    {
        Assert.Equal(writers.Count, (await Store.Counters.ReadAsync(Text, "starts", cancel: Cancel)).Value);

        // A platform with other hashes would count "everybody" again.
        Assert.Equal($":{writers.Count + 1}", await RedisAsync("PFCOUNT", "visitors"));
        foreach (var writer in writers)
        {
            Assert.Equal([Text], (await Store.Sets.ReadAsync(Text, writer, cancel: Cancel)).Value);
            Assert.Equal("-1.5", await RedisAsync("ZSCORE", "scores", writer));
            Assert.Equal(writer, await RedisAsync("GET", writer));
        }
    }
}
