using System.Net;
using System.Net.Sockets;
using GossipCluster.Commands;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests;

/// <summary>What a container platform does to nodes: it replaces their disks, confines them, and chooses their addresses.</summary>
public sealed class DeploymentSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_first_seed_that_lost_its_disk_is_not_ready_until_it_finds_its_cluster()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Extra = ["--seeds-to-form", "3"] });
        await cluster[1].Client.Counters.IncrementAsync("b", "k", cancel: Cancel);
        foreach (var node in cluster) await WaitFilledAsync(node);
        foreach (var node in cluster) await node.StopAsync(Patience);

        await cluster[0].RestartAsync(emptyDisk: true);
        await Eventually.TrueAsync(WaitsForSeedsAsync, Patience, Cancel);

        // A node with its disk needs no other node to count as filled.
        await cluster[1].RestartAsync();
        await WaitFilledAsync(cluster[1]);
        await cluster[0].WaitReadyAsync(Patience, Cancel);
        await cluster[2].RestartAsync();
        await WaitFilledAsync(cluster[0]);

        Assert.Equal(1, (await cluster[0].Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);
        var log = (await cluster[0].LogAsync(Cancel)).Split('\n');
        Assert.Single(log, line => line.Contains("Forming the cluster", StringComparison.Ordinal));

        async Task<string?> WaitsForSeedsAsync(CancellationToken cancel)
        {
            var readiness = await cluster[0].Client.ReadinessAsync(cancel);
            Assert.False(readiness.IsReady);
            return readiness.Sentence.Contains("seeds-to-form", StringComparison.Ordinal) ? null : readiness.Sentence;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_doctor_names_a_removed_node_that_is_started_with_its_old_disk(bool leavesWhileRunning)
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, new ClusterPlan());
        if (!leavesWhileRunning) await cluster[1].StopAsync(Patience);
        Assert.Equal(0, (await GossipCli.RunAsync(cluster[0], ["cluster", "leave", "n2", "--wait"], Cancel)).ExitCode);
        Assert.False(await IsReportedAsync(Cancel));
        if (leavesWhileRunning) await cluster[1].StopAsync(Patience);

        await cluster[1].RestartAsync();
        await Eventually.EqualAsync(true, IsReportedAsync, Patience, Cancel);

        await cluster[0].Client.PostAsync("/cluster/members/n2/join", Cancel);
        Assert.False(await IsReportedAsync(Cancel));

        async Task<bool> IsReportedAsync(CancellationToken cancel)
        {
            var doctor = await GossipCli.RunAsync(cluster[0], ["doctor", "--quick"], cancel);
            return doctor.Output.Contains("n2 is running, but is not a member", StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("HOME=")]
    [InlineData("HOME=/")]
    public async Task Nodes_of_an_unknown_user_need_no_home_no_inotify_and_no_writable_root(string home)
    {
        TakesLong();
        Platform.RequireLinuxRoot("namespaces");
        var unshare = Platform.Require("unshare");

        // The mounts and the limit apply only inside the new namespaces.
        var confine = $"""
            set -e
            echo 0 > /proc/sys/user/max_inotify_instances
            mkdir -p "$0"
            mount --bind "$0" "$0"
            for folder in / /tmp /var/tmp; do mount -o remount,bind,ro "$(findmnt -no TARGET -T $folder | tail -1)"; done
            cd /
            exec unshare --map-user=1000680000 --map-group=0 env {home} "$@"
            """;
        var cluster = await StartCompleteAsync(2, new ClusterPlan
        {
            Redis = true,
            Environment = WithSecret(),
            LauncherOf = node => [unshare, "--map-root-user", "--mount", "sh", "-c", confine, node.DataFolder],
        });
        using var redis = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        Assert.Equal("+OK", await redis.CallAsync("AUTH", cluster[0].Token!));

        const string Script = "return redis.call('SET', KEYS[1], 1)";
        await Eventually.EqualAsync("+OK", _ => redis.CallAsync("EVAL", Script, "1", "k"), Patience, Cancel);
        await cluster[0].StopAsync(Patience);

        Assert.Equal(0, await cluster[0].ExitCodeAsync(TimeSpan.Zero, Cancel));
    }

    [Theory]
    [InlineData("[::1]", true)]
    [InlineData("127.0.0.1", true)]
    [InlineData("127.0.0.1", false)]
    public async Task Nodes_that_listen_on_all_addresses_connect_in_the_family_that_the_machine_has(string host, bool hasIPv6)
    {
        TakesLong();
        Assert.SkipWhen(hasIPv6 && !HasIPv6Loopback(), "This test needs the address ::1.");
        var environment = WithSecret();
        environment["GOSSIPCLUSTER__REMOTE_BIND"] = "[::]";
        environment["DOTNET_SYSTEM_NET_DISABLEIPV6"] = hasIPv6 ? "0" : "1";

        var cluster = await StartCompleteAsync(2, new ClusterPlan { Loopback = host, Environment = environment });

        await Eventually.EqualAsync(0, StatusAsync, Patience, Cancel);

        async Task<int> StatusAsync(CancellationToken cancel) =>
            (await GossipCli.RunAsync(cluster[0], ["cluster", "status"], cancel)).ExitCode;
    }

    [Fact]
    public async Task A_peer_is_found_again_when_its_name_gets_another_address()
    {
        TakesLong();
        Platform.RequireLinuxRoot("a hosts file of its own");
        var unshare = Platform.Require("unshare");
        var folder = Directory.CreateTempSubdirectory("gossip-names-");
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "nsswitch.conf"), "hosts: files\n", Cancel);
            await MoveNameAsync("127.0.0.1");
            var cluster = await StartCompleteAsync(2, new ClusterPlan { Seeds = 1, Environment = WithSecret(), LauncherOf = WithNames });

            await cluster[1].KillAsync();
            await MoveNameAsync("127.0.0.2");
            await cluster[1].RestartAsync(host: "127.0.0.2");

            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            Assert.Contains("@n2.test:", (await cluster[0].Client.MembersAsync(Cancel))[1].Remote, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Task MoveNameAsync(string ip) => File.WriteAllTextAsync(Path.Combine(folder.FullName, "hosts"), $"{ip} n2.test\n", Cancel);

        // Only these files resolve names, and n2 has its name in --remote.
        string[] WithNames(ClusterNode node)
        {
            var port = node.Remote.Split(':')[1];
            var arguments = node.Name == "n2" ? $"${{@/#127.0.0.?:{port}/n2.test:{port}}}" : "$@";
            var script = $"""set -e; for file in hosts nsswitch.conf; do mount --bind "$0/$file" /etc/$file; done; exec "{arguments}" """;
            return [unshare, "--mount", "bash", "-c", script, folder.FullName];
        }
    }

    private static Dictionary<string, string> WithSecret() =>
        new(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() };

    private static bool HasIPv6Loopback()
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.IPv6Loopback, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task WaitFilledAsync(ClusterNode node)
    {
        await node.WaitReadyAsync(Patience, Cancel);
        using var http = new HttpClient();
        await Eventually.EqualAsync(HttpStatusCode.OK, StatusAsync, Patience, Cancel);

        async Task<HttpStatusCode> StatusAsync(CancellationToken cancel)
        {
            using var answer = await http.GetAsync(new Uri(node.Url, "/health/ready?filled=true"), cancel);
            return answer.StatusCode;
        }
    }
}
