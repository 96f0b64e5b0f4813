using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>What the tests of nodes with a small heap share.</summary>
public abstract class LimitedMemorySpec : MultiNodeSpec
{
    protected static Dictionary<string, string> HeapOf(int mebibytes) =>
        new(StringComparer.Ordinal) { ["DOTNET_GCHeapHardLimit"] = Invariant($"0x{(long)mebibytes << 20:x}") };

    protected static bool IsOom(string reply) => reply.StartsWith("-OOM", StringComparison.Ordinal);

    /// <summary>Connects once the node takes writes, or refuses them for lack of memory.</summary>
    protected static async Task<RedisClient> ConnectAsync(ClusterNode node)
    {
        await node.WaitReadyAsync(BarrierTimeout, Cancel);
        var client = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync(":0", _ => client.RunAsync("DEL nothing"), Patience, Cancel);
        return client;
    }

    /// <summary>Sends commands as one pipeline. Their words contain no spaces.</summary>
    protected static async Task<string[]> RunAllAsync(RedisClient client, IEnumerable<string> commands) =>
        (await client.RunAsync(string.Join("; ", commands))).Split("; ");

    protected static async Task<string> InfoAsync(RedisClient client, string field) =>
        (await client.RunAsync("INFO memory stats clients errorstats"))
            .Split("\r\n").Select(line => line.Split(':')).First(line => line[0] == field)[1];

    protected static async Task<int> ExitCodeAsync(ClusterNode node, params string[] command) =>
        (await GossipCli.RunAsync(node, command, Patience, Cancel)).ExitCode;

    protected static async Task AssertNeverOutOfMemoryAsync(IEnumerable<ClusterNode> nodes)
    {
        foreach (var node in nodes)
        {
            var log = await node.LogAsync(Cancel);
            Assert.DoesNotContain("OutOfMemory", log, StringComparison.Ordinal);
            Assert.DoesNotContain("A part of the node failed", log, StringComparison.Ordinal);
            Assert.True(node.IsRunning, $"{node.Name} has ended.");
        }
    }
}
