namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>The archive for Linux on Arm64, under qemu. On an x64 processor, qemu does not reorder memory accesses as Arm does.</summary>
public sealed class ArmTests : PlatformTest
{
    [Fact]
    public async Task A_node_writes_and_runs_a_script_and_has_the_data_after_a_kill()
    {
        const string script = "return redis.call('INCRBY', KEYS[1], ARGV[1] * 2)";
        var arm = await InstallAsync(Machine.Arm);
        await using (var killed = StartNode(arm))
        {
            await killed.RunUntilAsync(IsReadyAsync);
            await Store.Sets.AddAsync("carts", "alice", Text, cancel: Cancel);
            Assert.Equal(":42", await RedisAsync("EVAL", script, "1", "visits", "21"));
        }

        await using var restarted = StartNode(arm);
        await restarted.RunUntilAsync(IsReadyAsync);

        Assert.Equal("42", await RedisAsync("GET", "visits"));
        Assert.Equal($"{Text}\n", await arm.GossipAsync(Address, "get", "sets", "carts", "alice"));
        await restarted.InterruptAsync();
    }
}
