using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class AuditTests : ClusterTest
{
    private const int Keys = 30;
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(60);
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(90) };

    // The nodes inherit this variable. Without it they have no endpoint that damages data.
    static AuditTests() => Environment.SetEnvironmentVariable("GOSSIPCLUSTER_TESTING", "1");

    [Fact]
    public async Task An_audit_finds_reports_and_repairs_damage_in_memory_and_on_disk()
    {
        TakesLong();
        var config = Path.Combine(Path.GetTempPath(), $"gossip-damage-{Guid.NewGuid():N}.conf");
        await File.WriteAllTextAsync(config, "gossip-cluster.testing.damage.enabled = on", Cancel);
        var cluster = Start(3, new ClusterPlan { Processes = ["n2"], Extra = ["--config", config] });
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);
        var all = new WriteOptions { W = Quorum.All };
        for (var number = 0; number < Keys; number++)
        {
            await cluster.Client.Sets.AddAsync("b", $"k{number}", $"x{number}", all, Cancel);
            await cluster.Client.Sets.AddAsync("b", $"k{number}", $"y{number}", all, Cancel);
        }

        await cluster.Client.Counters.IncrementAsync("b", "c", 12_345, all, Cancel);

        // Damage in memory only, damage on disk too, and an element that was removed and returns.
        await DamageAsync(cluster[1], "sets", "k1", "lose-key");
        await DamageAsync(cluster[1], "sets", "k2", "lose-item", onDisk: true);
        await DamageAsync(cluster[1], "counters", "c", "flip-payload");
        await DamageAsync(cluster[1], "sets", "k3", "remember");
        Assert.True(await cluster[0].Client.DeleteAsync(new DataKey("sets", "b", "k3"), cancel: Cancel));
        await Eventually.TrueAsync(
            async token => await cluster[1].Client.Sets.ReadAsync("b", "k3", new ReadOptions { PR = Quorum.All }, token) is { Exists: false } ? null : "k3 is still there", Recovery, Cancel);
        await DamageAsync(cluster[1], "sets", "k3", "resurrect");

        Assert.InRange(await AuditUntilEqualAsync(cluster[0]), 4, int.MaxValue);

        var log = string.Join('\n', cluster[0].LogTail(400));
        foreach (var key in (string[])["sets/b/k1", "sets/b/k2", "counters/b/c", "sets/b/k3"]) Assert.Contains(key, log, StringComparison.Ordinal);
        Assert.Contains("the replica on n2 differed from the majority", log, StringComparison.Ordinal);
        await AssertRightAsync(cluster);
        Assert.Equal(0, await AuditUntilEqualAsync(cluster[2]));

        await cluster[1].KillAsync();
        await cluster[1].RestartAsync();
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);

        await AssertRightAsync(cluster);
        Assert.Equal(0, await AuditUntilEqualAsync(cluster[1]));
        File.Delete(config);
    }

    // Reads each node's own replica. With three answers, the two correct ones would hide a wrong one.
    private static async Task AssertRightAsync(ProcessCluster cluster)
    {
        var alone = new ReadOptions { R = Quorum.One, PR = Quorum.One };
        foreach (var node in cluster)
        {
            for (var number = 0; number < 5; number++)
            {
                var read = await node.Client.Sets.ReadAsync("b", $"k{number}", alone, Cancel);
                if (number == 3) Assert.False(read.Exists);
                else Assert.Equal([$"x{number}", $"y{number}"], read.Value!.Order(StringComparer.Ordinal));
            }

            Assert.Equal(12_345, (await node.Client.Counters.ReadAsync("b", "c", alone, Cancel)).Value);
        }
    }

    private async Task DamageAsync(ClusterNode node, string type, string key, string kind, bool onDisk = false)
    {
        using var answer = await _http.PostAsync(new Uri(node.Url, $"/testing/damage?type={type}&bucket=b&key={key}&kind={kind}&disk={(onDisk ? "true" : "false")}"), null, Cancel);
        Assert.Equal(HttpStatusCode.NoContent, answer.StatusCode);
    }

    /// <summary>Repeats the audit until it finds the three replicas of every partition equal. Returns how many differences all of them found.</summary>
    /// <remarks>One audit can leave a difference to the next: a node answers late on a busy machine, and replicas are compared only while their clocks are equal.</remarks>
    private async Task<int> AuditUntilEqualAsync(ClusterNode node)
    {
        var found = 0;
        await Eventually.TrueAsync(
            async token =>
            {
                using var answer = await _http.PostAsync(new Uri(node.Url, "/cluster/audit?wait=60s"), null, token);
                Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
                var partitions = (await answer.Content.ReadFromJsonAsync<JsonElement>(token)).GetProperty("partitions").EnumerateArray().ToArray();
                found += partitions.Sum(partition => partition.TryGetProperty("differences", out var differences) ? differences.GetInt32() : 0);
                var others = partitions.Where(partition => partition.GetProperty("result").GetString() != "equal" || partition.GetProperty("with").GetArrayLength() < 2).ToArray();
                return others.Length == 0 ? null : $"{others.Length} partitions, the first: {others[0]}";
            },
            Recovery,
            Cancel);
        return found;
    }
}
