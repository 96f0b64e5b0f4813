using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideValkey;

/// <summary>A database to measure. With <paramref name="NeedsWait"/>, a write is on two disks only after <c>WAITAOF</c>.</summary>
internal sealed record Database(IReadOnlyList<int> Ports, int Number, bool NeedsWait = false)
{
    /// <summary>Spreads the connections over the nodes, as a load balancer does.</summary>
    public async Task<RedisClient> ConnectAsync(int connection = 0)
    {
        var client = await RedisClient.ConnectAsync(Ports[connection % Ports.Count]);
        await RunAsync(client, Invariant($"SELECT {Number}"));
        return client;
    }

    /// <summary>Returns the reply when the change is on two disks. Throws if the command has failed.</summary>
    public async Task<string> RunAsync(RedisClient client, string command)
    {
        var replies = (await client.RunAsync(NeedsWait ? $"{command}; WAITAOF 1 1 0" : command)).Split("; ");
        var failure = replies.FirstOrDefault(reply => reply.StartsWith('-') || reply == RedisClient.Closed);
        return failure is null ? replies[0] : throw new InvalidOperationException(failure);
    }
}
