using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using GossipCluster.MultiNode.TestKit;
using k8s;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>The real etcd, API server, controllers and scheduler, with RBAC, on one host of the test's own network.</summary>
internal sealed class ControlPlane(string folder, NetworkHost host) : IAsyncDisposable
{
    public const string Namespace = "shop";
    public const string Port = "6443";

    // Without the controller for the life of machines, which would miss the heartbeats of their kubelets.
    private const string Controllers = "statefulset,job,disruption,endpointslice,garbagecollector,serviceaccount,root-ca-cert-publisher,"
        + "persistentvolume-binder,pvc-protection";

    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly Stack<LoggedProcess> _processes = [];
    private readonly ConcurrentQueue<string?> _log = new();
    private Kubernetes? _api;

    public ICoreV1Operations Core => Api.CoreV1;

    public Kubernetes Api => _api ?? throw new InvalidOperationException("The control plane has not started.");

    public string Address => host.Address;

    /// <summary>The home folder of helm and kubectl.</summary>
    public string Home => folder;

    private string Url => $"https://{Address}:{Port}";

    private string Certificate => Path.Combine(folder, "apiserver.crt");

    /// <summary>With these variables, no tool can find another cluster.</summary>
    private Dictionary<string, string> Variables => new(StringComparer.Ordinal)
    {
        ["HOME"] = folder,
        ["KUBECONFIG"] = Path.Combine(folder, "config"),
    };

    public async Task StartAsync(CancellationToken cancel)
    {
        WriteFiles();
        Start("etcd");
        Start(
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", $"--bind-address={Address}", $"--advertise-address={Address}",
            "--cert-dir=.", "--token-auth-file=tokens", "--authorization-mode=RBAC", "--endpoint-reconciler-type=none",
            "--service-account-key-file=key", "--service-account-signing-key-file=key", $"--service-account-issuer={Url}",
            "--service-cluster-ip-range=127.9.0.0/24", "--feature-gates=PodTopologyLabelsAdmission=true");
        await RepeatAsync("kubectl get --raw /readyz", cancel);

        string[] common = ["--kubeconfig=config", "--secure-port=0", "--leader-elect=false"];
        Start("kube-scheduler", common);
        Start(
            "kube-controller-manager",
            [.. common, $"--controllers={Controllers}", $"--root-ca-file={Certificate}", "--use-service-account-credentials"]);
        await SucceedAsync($"kubectl create namespace {Namespace}");
        await RepeatAsync("kubectl get serviceaccount/default configmap/kube-root-ca.crt", cancel);

        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(Certificate);
        _api = new Kubernetes(new KubernetesClientConfiguration { Host = Url, AccessToken = _token, SslCaCerts = authorities });
    }

    /// <summary>Runs a line of kubectl or helm at the top of the repository. Further arguments may have spaces.</summary>
    public Task<(int Code, string Output)> RunAsync(string line, params string[] more) =>
        Command.RunAsync([.. WordsOf(line), .. more], environment: Variables);

    public Task<string> SucceedAsync(string line, params string[] more) =>
        Command.SucceedAsync([.. WordsOf(line), .. more], environment: Variables);

    public async Task<string> ApplyAsync(string yaml, params string[] options)
    {
        var file = Path.Combine(folder, "applied.yaml");
        await File.WriteAllTextAsync(file, yaml);
        return await SucceedAsync("kubectl apply -f", [file, .. options]);
    }

    public async Task<string> ReadSecretAsync(string name, string key)
    {
        var secret = await Core.ReadNamespacedSecretAsync(name, Namespace);
        return Encoding.UTF8.GetString(secret.Data[key]);
    }

    public async ValueTask DisposeAsync()
    {
        _api?.Dispose();
        foreach (var process in _processes) await process.DisposeAsync();
    }

    private static string[] WordsOf(string line)
    {
        var words = line.Split(' ');
        return [KubernetesTools.Require(words[0]), .. words[1..]];
    }

    private void Start(string program, params string[] arguments)
    {
        string[] command = ["ip", "netns", "exec", host.Namespace, KubernetesTools.Require(program), .. arguments];
        _processes.Push(new LoggedProcess(command, folder, Variables, _log));
    }

    private Task RepeatAsync(string line, CancellationToken cancel) => Eventually.TrueAsync(
        async _ =>
        {
            Assert.False(_processes.Any(process => process.HasExited), string.Join('\n', _log.TakeLast(20)));
            var (code, output) = await RunAsync(line);
            return code == 0 ? null : output;
        },
        KubernetesTest.Patience,
        cancel);

    private void WriteFiles()
    {
        using var key = RSA.Create();
        File.WriteAllText(Path.Combine(folder, "key"), key.ExportRSAPrivateKeyPem());
        File.WriteAllText(Path.Combine(folder, "tokens"), $"{_token},test,test,system:masters\n");
        File.WriteAllText(Variables["KUBECONFIG"], $$"""
            current-context: test
            contexts: [{ name: test, context: { cluster: test, user: test, namespace: {{Namespace}} } }]
            clusters: [{ name: test, cluster: { server: "{{Url}}", certificate-authority: "{{Certificate}}" } }]
            users: [{ name: test, user: { token: "{{_token}}" } }]
            """);
    }
}
