using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Locks that one client holds during an upgrade, while another one keeps trying to take them through every node.</summary>
internal sealed class HeldLocks(ProcessCluster cluster, CancellationToken cancel)
{
    private const int Count = 32;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private int _refusals;

    public Task TakeAsync() => ExpectOwnerAsync(cluster[0], "SET {0} owner NX; GET {0}");

    /// <summary>Competes until the steps have ended. A node that is away answers nothing.</summary>
    public async Task CompeteAsync(Task steps)
    {
        for (var attempt = 0; !steps.IsCompleted; attempt++)
        {
            var reply = await TryAsync(cluster[attempt % cluster.Count], Invariant($"SET held:{attempt % Count} thief NX"));
            Assert.NotEqual("+OK", reply);
            if (reply == "$-1") _refusals++;
            await Task.Delay(Pause, cancel);
        }
    }

    public async Task<string> CheckAsync()
    {
        foreach (var node in cluster) await ExpectOwnerAsync(node, "SET {0} thief NX GET");
        Assert.InRange(_refusals, Count, int.MaxValue);
        return Invariant($"Locks: {_refusals} attempts were refused.");
    }

    private static async Task<string> TryAsync(ClusterNode node, string commands)
    {
        try
        {
            using var client = await RedisClient.ConnectAsync(node.RedisPort);
            return await client.RunAsync(commands);
        }
        catch (IOException)
        {
            return RedisClient.Closed;
        }
    }

    /// <summary>Repeats commands on each lock until the last one replies with its owner.</summary>
    private async Task ExpectOwnerAsync(ClusterNode node, string template)
    {
        for (var number = 0; number < Count; number++)
        {
            var commands = template.Replace("{0}", Invariant($"held:{number}"), StringComparison.Ordinal);
            await Eventually.EqualAsync("owner", async _ => (await TryAsync(node, commands)).Split("; ")[^1], Patience, cancel);
        }
    }
}
