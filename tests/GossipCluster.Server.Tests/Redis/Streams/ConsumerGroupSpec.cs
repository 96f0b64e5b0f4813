using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Streams;

/// <summary>Consumer groups on several processes.</summary>
public sealed class ConsumerGroupSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "4"] };

    [Fact]
    public async Task Each_entry_arrives_once_while_each_node_is_killed_and_that_of_a_lost_consumer_is_claimed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ClusterPlan.EveryNode });
        var next = 1;
        foreach (var (place, victim) in cluster.Index())
        {
            using var lost = await ConnectAsync(victim);
            using var worker = await ConnectAsync(cluster[(place + 1) % 3]);
            using var producer = await ConnectAsync(cluster[(place + 2) % 3]);
            var orphan = next++;
            await lost.RunAsync($"XGROUP CREATE s g 0 MKSTREAM; XADD s {orphan} a b; XREADGROUP GROUP g lost STREAMS s >");

            var failure = KillAndRestartAsync(victim, after: orphan + 20);
            for (; !failure.IsCompleted; next++)
            {
                var read = worker.RunAsync("XREADGROUP GROUP g worker BLOCK 0 STREAMS s >");
                Assert.Equal($"{next}-0", await producer.RunAsync($"XADD s {next} a b"));
                Assert.Equal($"*[*[s *[*[{next}-0 *[a b]]]]]", await read);
                Assert.Equal(":1", await worker.RunAsync($"XACK s g {next}"));
            }

            await failure;
            Assert.Equal($"*[0-0 *[{orphan}-0] *[]]; :1", await worker.RunAsync($"XAUTOCLAIM s g worker 1 0 JUSTID; XACK s g {orphan}"));
        }

        async Task KillAndRestartAsync(ClusterNode node, int after)
        {
            await Eventually.EqualAsync(true, _ => Task.FromResult(Volatile.Read(ref next) > after), Patience, Cancel);
            await node.KillAsync();
            await node.RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
        }
    }

    private static async Task<RedisClient> ConnectAsync(ClusterNode node)
    {
        var client = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK; :0", _ => client.RunAsync("SELECT 16; EXISTS none"), Patience, Cancel);
        return client;
    }
}
