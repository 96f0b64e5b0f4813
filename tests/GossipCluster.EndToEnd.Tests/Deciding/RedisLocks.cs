using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>Locks as Redis libraries make them: SET NX, and a script that compares and deletes.</summary>
internal sealed class RedisLocks(RedisClient client, string sha1, bool waitsForReplica) : ILocks
{
    /// <summary>It has no spaces, at which the client would split it.</summary>
    public const string Release = "return(redis.call('get',KEYS[1])==ARGV[1])and(redis.call('del',KEYS[1]))or(0)";

    public static async Task<ILocks> ConnectAsync(int port, bool waitsForReplica = false)
    {
        var client = await RedisClient.ConnectAsync(port);
        return new RedisLocks(client, await client.RunAsync($"SCRIPT LOAD {Release}"), waitsForReplica);
    }

    public Task<bool> TryTakeAsync(string key, string owner) => RunAsync($"SET {key} {owner} NX PX 30000", "+OK");

    public Task<bool> ReleaseAsync(string key, string owner) => RunAsync($"EVALSHA {sha1} 1 {key} {owner}", ":1");

    public void Dispose() => client.Dispose();

    private async Task<bool> RunAsync(string command, string success)
    {
        var reply = await client.RunAsync(waitsForReplica ? $"{command}; WAIT 1 0" : command);
        return reply is ['-', ..] or RedisClient.Closed ? throw new IOException(reply) : reply.Split(';')[0] == success;
    }
}
