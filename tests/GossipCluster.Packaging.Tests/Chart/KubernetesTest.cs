using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Packaging.Tests.Chart.StandIns;
using GossipCluster.Packaging.Tests.Images;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>Gives each test a Kubernetes cluster: a real control plane, and stand-ins for the machines that start real nodes.</summary>
public abstract class KubernetesTest
{
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private const int PodsMax = 8;

    // A control plane and its pods keep a processor busy for a third of the time.
    private const int Permits = 4;

    private protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected ControlPlane Plane { get; private set; } = null!;

    private protected ClusterDns Dns { get; private set; } = null!;

    private protected Kubelet Pods { get; private set; } = null!;

    private protected Task InClusterAsync(Func<Task> test) => WithControlPlaneAsync(async (folder, network) =>
    {
        var app = await ImageFiles.MakeAsync(Dockerfile.Read(), folder.FullName);
        var hosts = Enumerable.Range(0, PodsMax).Select(place => network[place]).ToArray();
        foreach (var host in hosts) await AddIPv6Async(host);

        Dns = new ClusterDns(Plane, folder.CreateSubdirectory("etc").FullName);
        Pods = new Kubelet(Plane, Dns, new ContainerRuntime(Plane, Dns, app, folder.FullName), hosts);
        await RunBesideKubeletAsync(test);
    });

    /// <summary>Pods get a machine and a disk, but do not start.</summary>
    private protected Task WithoutKubeletAsync(Func<Task> test) => WithControlPlaneAsync((_, _) => test());

    /// <summary>Waits until the Service for clients leads to so many pods.</summary>
    private protected Task WaitForReadyAsync(int count, string release = "gossip") =>
        Eventually.EqualAsync(count, _ => Task.FromResult(Dns.AddressesOf($"{release}-client").Length), Patience, Cancel);

    /// <summary>Repeats a line of kubectl until its output has a text.</summary>
    private protected Task WaitForOutputAsync(string line, string text) => Eventually.TrueAsync(
        async cancel =>
        {
            var (_, output) = await Plane.RunAsync(line);
            if (output.Contains(text, StringComparison.Ordinal)) return null;
            await Task.Delay(Kubelet.Interval, cancel);
            return output;
        },
        Patience,
        Cancel);

    private protected async Task AssertRefusedAsync(string line, string reason)
    {
        var (code, output) = await Plane.RunAsync(line);
        Assert.True(code != 0 && output.Contains(reason, StringComparison.Ordinal), $"{line} ended with exit code {code}: {output}");
    }

    private protected async Task<string> ExecAsync(string pod, string line)
    {
        var (code, output) = await Pods[pod].ExecAsync(line, Cancel);
        Assert.True(code == 0, $"{line} ended with exit code {code}: {output}");
        return output;
    }

    /// <summary>Waits until all members run and have their data. Returns a property of each, such as its zone, by its name.</summary>
    private protected async Task<Dictionary<string, string>> WaitForMembersAsync(string property, string pod = "gossip-0")
    {
        var status = (Code: 0, Output: string.Empty);
        await Eventually.TrueAsync(
            async cancel =>
            {
                status = await Pods[pod].ExecAsync("gossip cluster status --output json", cancel);
                return status.Code == 0 ? null : status.Output;
            },
            Patience,
            Cancel);
        var members = JsonElement.Parse(status.Output).GetProperty("cluster").GetProperty("members").EnumerateArray();
        return members.ToDictionary(node => $"{node.GetProperty("name")}", node => $"{node.GetProperty(property)}", StringComparer.Ordinal);
    }

    private protected async Task<string> CreateTokenAsync(string pod = "gossip-0", string permissions = "write")
    {
        var output = await ExecAsync(pod, $"gossip token create shop {permissions} --output json");
        return JsonElement.Parse(output).GetProperty("token").GetString()!;
    }

    private protected Task<string> ReadSecretsAsync() =>
        Plane.SucceedAsync("kubectl get secret gossip gossip-tls gossip-authority -o jsonpath={.items[*].data}");

    /// <summary>Options for TLS that trust only the authority in a Secret.</summary>
    private protected async Task<SslClientAuthenticationOptions> TrustAsync(string secret)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(await Plane.ReadSecretAsync(secret, "ca.crt"));
        return new SslClientAuthenticationOptions { CertificateChainPolicy = trust };
    }

    private protected GossipClusterClient ClientOf(string url, string? token, SslClientAuthenticationOptions? tls = null) =>
        new(new GossipClusterClientOptions
        {
            Nodes = [new Uri(url)],
            Token = token,
            Handler = () => new SocketsHttpHandler
            {
                UseProxy = false,
                SslOptions = tls,

                // So the requests soon reach each pod that becomes ready.
                PooledConnectionLifetime = TimeSpan.FromSeconds(3),
                ConnectCallback = async (to, cancel) => await Dns.ConnectAsync(to.DnsEndPoint.Host, to.DnsEndPoint.Port, cancel),
            },
        });

    private static Task<string> AddIPv6Async(NetworkHost host) =>
        Command.SucceedAsync(["ip", "-n", host.Namespace, "addr", "add", $"{ClusterDns.IPv6Of(host.Address)}/64", "dev", "eth0", "nodad"]);

    private async Task WithControlPlaneAsync(Func<DirectoryInfo, NamespaceNetwork, Task> test)
    {
        KubernetesTools.Require("kube-apiserver");
        NamespaceNetwork.Require();

        using var turn = ClusterTurn.Take(Permits);
        var folder = Directory.CreateTempSubdirectory("gossip-kubernetes-");
        try
        {
            using var network = NamespaceNetwork.Create();
            await using var plane = new ControlPlane(folder.CreateSubdirectory("plane").FullName, network[PodsMax]);
            await plane.StartAsync(Cancel);
            await Machines.CreateAsync(plane);
            Plane = plane;
            await test(folder, network);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task RunBesideKubeletAsync(Func<Task> test)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var kubelet = Pods.RunAsync(stop.Token);
        var first = await Task.WhenAny(kubelet, test());
        await stop.CancelAsync();
        await kubelet.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!first.IsCompletedSuccessfully) await ShowLogsAsync();
        await first;
        foreach (var worker in Pods.Workers) NodeFailures.AssertNoneIn(string.Join('\n', worker.Log));
    }

    private async Task ShowLogsAsync()
    {
        var output = TestContext.Current.TestOutputHelper!;
        foreach (var worker in Pods.Workers.TakeLast(PodsMax))
            output.WriteLine($"--- {worker.Pod.Name()}\n{string.Join('\n', worker.Log.TakeLast(25))}");
        var (_, events) = await Plane.RunAsync("kubectl events --types Warning");
        output.WriteLine(events);
    }
}
