using System.Net;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>A cluster with one real fault after another: the doctor reports each until it is repaired.</summary>
public sealed class DoctorSpec : ClusterTest
{
    private readonly string _config = Path.Combine(Path.GetTempPath(), $"gossip-doctor-{Guid.NewGuid():N}.conf");

    // The nodes inherit this variable. Without it they have no endpoints for faults.
    static DoctorSpec() => Environment.SetEnvironmentVariable("GOSSIPCLUSTER_TESTING", "1");

    [Fact]
    public async Task The_doctor_reports_each_fault_until_it_is_repaired()
    {
        TakesLong();
        await File.WriteAllTextAsync(_config, "gossip-cluster.testing.damage.enabled = on", Cancel);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"], LinkFaults = true, Extra = ["--config", _config] });
        var (one, two, three) = (cluster[0], cluster[1], cluster[2]);
        await cluster.Client.Sets.AddAsync("b", "k", "x", new WriteOptions { W = Quorum.All }, Cancel);
        await Doctor.FindsAsync(one, [], Cancel);

        await cluster.Links.CutAsync(one, three);
        await Doctor.FindsAsync(one, ["link-down n1 n3"], Cancel);
        await cluster.Links.HealAllAsync();
        await Doctor.FindsAsync(one, [], Cancel);

        await three.PauseAsync();
        await Doctor.FindsAsync(two, ["node-hangs n3"], Cancel);
        await three.ResumeAsync();
        await Doctor.FindsAsync(one, [], Cancel);

        // n2 loses data from its memory. An audit repairs it, and the doctor reports the repair until the next audit.
        await DamageAsync(two, "lose-item");
        await Doctor.FindsAsync(one, ["items-changed n2"], Cancel);
        await Doctor.FindsAsync(one, ["audit-differs"], Cancel, audits: true);
        await Doctor.FindsAsync(one, [], Cancel, audits: true);

        // An element that was removed while a node was away comes back on another node.
        await DamageAsync(two, "remember");
        await three.KillAsync();
        await Doctor.FindsAsync(one, ["node-down n3"], Cancel);
        await cluster.Client.Sets.RemoveAsync("b", "k", "x", cancel: Cancel);
        await DamageAsync(two, "resurrect");
        await Doctor.FindsAsync(one, ["removed-is-back n2", "items-changed n2", "node-down n3"], Cancel);
        await three.RestartAsync();
        await Doctor.FindsAsync(one, ["items-changed n2"], Cancel);
        await Doctor.FindsAsync(one, ["audit-differs"], Cancel, audits: true);
        await Doctor.FindsAsync(one, [], Cancel, audits: true);

        await three.KillAsync();
        await three.RestartAsync(emptyDisk: true);
        await Doctor.FindsAsync(one, [], Cancel);

        await GossipCli.RunAsync(two, ["hints", "pause"], Cancel);
        await GossipCli.RunAsync(two, ["types", "create", "four", "set", "n_val=4"], Cancel);
        await Doctor.FindsAsync(one, ["too-few-nodes", "handoff-paused"], Cancel);
    }

    protected override ValueTask CleanUpAsync()
    {
        File.Delete(_config);
        return ValueTask.CompletedTask;
    }

    private static async Task DamageAsync(ClusterNode node, string kind)
    {
        using var http = new HttpClient();
        using var damage = await http.PostAsync(new Uri(node.Url, $"/testing/damage?type=sets&bucket=b&key=k&kind={kind}&disk=true"), null, Cancel);
        Assert.Equal(HttpStatusCode.NoContent, damage.StatusCode);
    }
}
