using System.Text.RegularExpressions;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Dev;

public sealed class DevRegionsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Commands_and_metrics_show_the_regions_and_what_a_cut_holds_back()
    {
        LongTests.Require();
        await using var dev = new GossipDev("--regions", "eu,us", "--nodes", "2", "--latency", "80ms");
        using var http = new HttpClient { BaseAddress = await dev.ReadyAsync(Cancel) };
        var node = $"http://127.0.0.1:{dev.HttpPort}";
        await PrintsAsync(node, "cluster status", @"region.*n1\W+member\W+100\W+eu.*n2\W+member\W+100\W+us");
        await PrintsAsync(node, "ring show", @"region.*n1\W+100\W+eu.*n2\W+100\W+us");
        await PrintsAsync(node, "ring plan --join n3 --region us", @"\(new\)\W+n3");
        await PrintsAsync(node, "ring plan --leave-region us", @"n2\W+\(none\)");
        await PrintsAsync(node, "ring home sets us", "The home of sets is us");
        await PrintsAsync(node, "ring home", @"maps\W+eu.*\Wsets\W+us");
        await PrintsAsync(node, "entropy", "All replicas are equal");

        (await http.PostAsync("/dev/regions/us/cut", null, Cancel)).EnsureSuccessStatusCode();
        await PrintsAsync(node, "entropy", @"eu\W+us\W+no\W+0");
        using var client = new GossipClusterClient(node);
        await client.Sets.AddAsync("carts", "alice", "milk", cancel: Cancel);

        await PrintsAsync(node, "entropy --output json", """^\{"converged":false,"regions":\[\{"from":"eu",[^}]*"changes_behind":[1-9]""");
        await PrintsAsync(node, "doctor --quick", @"^1\. Region us refuses locks[^\n]*cut off from region.*us has only 1 member");
        foreach (var name in (string[])["behind", "behind_age_seconds", "sent_bytes_total"])
        {
            var pattern = $$"""gossipcluster_regions_{{name}}\{[^}]*from="eu",region="us"[^}]*\} [1-9]""";
            await MatchesAsync(pattern, cancel => http.GetStringAsync($"{node}/metrics", cancel));
        }

        (await http.PostAsync("/dev/regions/us/heal", null, Cancel)).EnsureSuccessStatusCode();
        await PrintsAsync(node, "entropy", @"eu\W+us\W+yes\W+0\W");
        await PrintsAsync(node, "cluster leave --region us --wait", @"Done after.*The region us \(n2\) has left");
        await PrintsAsync(node, "ring home sets", @"sets\W+eu");
    }

    private static Task PrintsAsync(string node, string command, string pattern) => MatchesAsync(pattern, async cancel =>
    {
        using var gossip = new GossipProcess([.. command.Split(' '), "--node", node]);
        var (_, output, errors) = await gossip.EndAsync(cancel);
        return output + errors;
    });

    private static Task MatchesAsync(string pattern, Func<CancellationToken, Task<string>> read) => Eventually.TrueAsync(
        async cancel =>
        {
            var text = await read(cancel);
            return Regex.IsMatch(text, pattern, RegexOptions.Singleline, Patience) ? null : $"{pattern} is not in {text}";
        },
        Patience,
        Cancel);
}
