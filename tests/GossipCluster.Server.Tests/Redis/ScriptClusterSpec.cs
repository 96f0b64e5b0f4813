using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Scripts on several nodes that require tokens.</summary>
public sealed class ScriptClusterSpec : ClusterTest
{
    [Fact]
    public async Task A_script_that_was_loaded_on_one_node_runs_on_another_with_the_permissions_of_its_caller()
    {
        TakesLong();
        Dictionary<string, string> environment = new(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() };
        var nodes = await StartCompleteAsync(2, new ClusterPlan { Redis = true, Environment = environment });
        var token = await GossipCli.RunAsync(nodes[0], ["token", "create", "shop", "write:redis/0", "read:redis/1"], Cancel);
        using var first = await RedisClient.ConnectAsync(nodes[0].RedisPort);
        using var second = await RedisClient.ConnectAsync(nodes[1].RedisPort);
        await UntilAsync("+OK", () => first.RunAsync($"AUTH {token.Output.Trim()}"));
        await UntilAsync("+OK", () => second.RunAsync($"AUTH {token.Output.Trim()}"));
        const string Load = "SCRIPT LOAD return{{{redis.call(unpack(ARGV))}}}";
        var call = $"{await first.RunAsync(Load)} 1 k";

        await UntilAsync("*[*[*[+OK]]]", async () => await second.RunAsync($"EVALSHA {await first.RunAsync(Load)} 1 k SET k v"));
        await UntilAsync("*[*[*[v]]]", () => first.RunAsync($"EVALSHA_RO {call} GET k"));
        await UntilAsync("*[7]", () => second.RunAsync("EVAL return{{big_number='7'}} 1 k"));
        await UntilAsync("-NOPERM This", () => second.RunAsync($"EVALSHA {call} PUBLISH c m"));
        await UntilAsync("-NOPERM The", () => second.RunAsync("SCRIPT FLUSH"));
        await UntilAsync("+OK; -NOPERM The", () => second.RunAsync($"SELECT 1; EVALSHA {call} SET k v"));
        await UntilAsync("-ERR Write commands", () => second.RunAsync($"EVALSHA_RO {call} SET k v"));
        await UntilAsync("+OK; -NOPERM The", () => second.RunAsync($"SELECT 2; EVALSHA_RO {call} GET k"));

        Task UntilAsync(string start, Func<Task<string>> run) =>
            Eventually.EqualAsync(start, async _ => string.Concat((await run()).Take(start.Length)), first.Patience, Cancel);
    }
}
