using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests;

/// <summary>The commands reach only a load balancer. They do not trust the certificate at the nodes' own addresses.</summary>
public sealed class OneAddressTests : ClusterTest
{
    private const int Buckets = 12;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private ProcessCluster _cluster = null!;
    private string _address = string.Empty;

    [Fact]
    public async Task Commands_work_through_a_load_balancer_with_tokens_and_TLS()
    {
        TakesLong();
        using var files = new Scratch();
        using var certificate = StartCluster(files);
        await using var balancer = new LoadBalancer(RunningPorts, certificate);
        _address = await balancer.StartAsync();
        await WaitForAsync("3 of 3 members are reachable. All data", "cluster", "status");
        await FillAsync();

        await WaitForAsync("3 of 3 nodes answered", "doctor");
        await WaitForAsync("on n1, n2, n3.", "sync", "now");
        await WaitForAsync("on n2.", "hints", "resume", "--node", $"{_address}/cluster/nodes/n2");
        await SucceedAsync("backup", "create", files.PathOf("backup"));
        var before = await ExportAsync();
        Assert.Equal(Buckets, before.Length);

        var nameless = await RunAsync("cluster", "leave");
        Assert.Equal(ExitCode.Usage, nameless.ExitCode);
        Assert.Contains("Name the node that leaves", nameless.Error, StringComparison.Ordinal);
        await SucceedAsync("cluster", "leave", "n3", "--wait");
        await _cluster[1].KillAsync();
        await WaitForAsync("n2 is down", "doctor", "--quick");

        await _cluster[0].KillAsync();
        await _cluster[2].KillAsync();
        foreach (var node in _cluster) await node.RestartAsync(emptyDisk: true);
        await WaitForAsync("3 of 3 members are reachable. All data", "cluster", "status");
        await SucceedAsync("backup", "restore", files.PathOf("backup"));
        Assert.Equal(before, await ExportAsync());
    }

    private int[] RunningPorts() => [.. _cluster.Where(node => node.IsRunning).Select(node => node.Url.Port)];

    private X509Certificate2 StartCluster(Scratch files)
    {
        Platform.RequireUnix("a shell");
        string[] withHttps = [Platform.Require("bash"), "-c", "exec \"${@/#http:/https:}\"", "-"];
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=nodes", key, HashAlgorithmName.SHA256);
        var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(90));
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(),
            ["GOSSIPCLUSTER__HTTP_CERTIFICATE"] = files.Save("tls.crt", certificate.ExportCertificatePem()),
            ["GOSSIPCLUSTER__HTTP_KEY"] = files.Save("tls.key", key.ExportPkcs8PrivateKeyPem()),
            ["GOSSIPCLUSTER__PARTITIONS"] = "8",
            ["GOSSIPCLUSTER__SEEDS_TO_FORM"] = "3",
        };
        _cluster = Start(3, new ClusterPlan { Environment = environment, LauncherOf = _ => withHttps });
        return certificate;
    }

    /// <summary>Each bucket is atomic and has one copy, so only one node can back it up or export it.</summary>
    private async Task FillAsync()
    {
        using var client = new GossipClusterClient(_cluster[0].Client.Options with { Nodes = [new Uri(_address)] });
        const string Properties = """{"props":{"datatype":"set","n_val":1,"atomic":true}}""";
        await SendAsync(HttpMethod.Put, "/types/single", Properties);
        for (var bucket = 0; bucket < Buckets; bucket++)
            await SendAsync(HttpMethod.Post, $"/types/single/buckets/b{bucket}/datatypes/k", """{"add":"milk"}""");

        // A new type takes a moment until it has voters.
        Task SendAsync(HttpMethod method, string path, string json) => Eventually.TrueAsync(
            async cancel => (await Record.ExceptionAsync(() => client.JsonAsync(method, path, json, cancel)))?.Message, Patience, Cancel);
    }

    private async Task<string[]> ExportAsync() =>
        [.. (await SucceedAsync("export", "single")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];

    private Task WaitForAsync(string text, params string[] words) => Eventually.TrueAsync(
        async _ =>
        {
            var result = await RunAsync(words);
            return result.Output.Contains(text, StringComparison.Ordinal) ? null : result.ToString();
        },
        Patience,
        Cancel);

    private async Task<string> SucceedAsync(params string[] words)
    {
        var result = await RunAsync(words);
        Assert.True(result.ExitCode == ExitCode.Done, result.ToString());
        return result.Output;
    }

    private Task<CliResult> RunAsync(params string[] words) =>
        GossipCli.RunAsync(_cluster[0], words is [.., "--node", _] ? words : [.. words, "--node", _address], Patience, Cancel);
}
