using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>The few requests that the chart's containers send to the API server, with the service account of their pod.</summary>
/// <remarks>The client library of Kubernetes would add megabytes to every copy of the command.</remarks>
internal sealed class KubernetesApi : IDisposable
{
    private const string AccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

    private readonly HttpClient _http;

    /// <exception cref="CommandException">This process does not run in a pod.</exception>
    public KubernetesApi()
    {
        var host = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST");
        if (string.IsNullOrEmpty(host) || !ushort.TryParse(Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT"), out var port))
            throw new CommandException(
                "This command runs only in a pod. To change the size, use helm upgrade: docs/operate/kubernetes.md.");

        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile($"{AccountFolder}/ca.crt");
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new UriBuilder(Uri.UriSchemeHttps, host, port).Uri,
        };
    }

    private static string Namespace => $"namespaces/{File.ReadAllText($"{AccountFolder}/namespace").Trim()}";

    private static string PodsPath => $"api/v1/{Namespace}/pods";

    private static string SecretsPath => $"api/v1/{Namespace}/secrets";

    /// <summary>Null if the machine does not have the label.</summary>
    public async Task<string?> ReadMachineLabelAsync(string machine, string label, CancellationToken cancel)
    {
        var answer = await SendAsync(HttpMethod.Get, $"api/v1/nodes/{Uri.EscapeDataString(machine)}", content: null, cancel);
        return (string?)answer["metadata"]?["labels"]?[label];
    }

    public async Task<Pod[]> ListPodsAsync(string release, CancellationToken cancel)
    {
        var selector = Uri.EscapeDataString($"app={release},{Pod.IndexLabel}");
        var answer = await SendAsync(HttpMethod.Get, $"{PodsPath}?labelSelector={selector}", content: null, cancel);
        return [.. answer["items"]!.AsArray().Select(pod => Pod.Of(pod!))];
    }

    /// <summary>Sets or removes <see cref="Pod.LeftLabel"/>.</summary>
    public Task MarkAsync(Pod pod, bool hasLeft, CancellationToken cancel)
    {
        var labels = new JsonObject { [Pod.LeftLabel] = hasLeft ? "true" : null };
        var patch = JsonContent.Create(new { metadata = new { labels } }, new MediaTypeHeaderValue("application/merge-patch+json"));
        return SendAsync(HttpMethod.Patch, $"{PodsPath}/{pod.Name}", patch, cancel);
    }

    public async Task<InstalledRelease> ReadReleaseAsync(string release, CancellationToken cancel)
    {
        var path = $"apis/apps/v1/{Namespace}/statefulsets/{Uri.EscapeDataString(release)}";
        var statefulSet = await SendIfFoundAsync(HttpMethod.Get, path, content: null, cancel);
        var claims = await SendAsync(HttpMethod.Get, $"api/v1/{Namespace}/persistentvolumeclaims", content: null, cancel);
        return InstalledRelease.Of(release, statefulSet, claims["items"]!.AsArray().Select(claim => (string)claim!["metadata"]!["name"]!));
    }

    /// <summary>Deletes a Job with its pod, if it exists.</summary>
    public Task DeleteJobAsync(string name, CancellationToken cancel)
    {
        var path = $"apis/batch/v1/{Namespace}/jobs/{Uri.EscapeDataString(name)}?propagationPolicy=Background";
        return SendIfFoundAsync(HttpMethod.Delete, path, content: null, cancel);
    }

    public async Task<Secret?> FindSecretAsync(string name, CancellationToken cancel)
    {
        var answer = await SendIfFoundAsync(HttpMethod.Get, $"{SecretsPath}/{Uri.EscapeDataString(name)}", content: null, cancel);
        return answer is null ? null : Secret.Of(answer);
    }

    /// <summary>Fails if another process has created or changed the Secret since it was read.</summary>
    public Task StoreAsync(Secret secret, CancellationToken cancel)
    {
        if (secret.Version is null) return SendAsync(HttpMethod.Post, SecretsPath, JsonContent.Create(secret.ToJson()), cancel);

        // Helm wrote the Secrets of version 0.5. With another field manager, a rollback to that version would end with a conflict.
        var patch = JsonContent.Create(secret.ToJson(), new MediaTypeHeaderValue("application/apply-patch+yaml"));
        return SendAsync(HttpMethod.Patch, $"{SecretsPath}/{secret.Name}?fieldManager=helm&force=true", patch, cancel);
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, HttpContent? content, CancellationToken cancel) =>
        await SendIfFoundAsync(method, path, content, cancel) ?? throw new CommandException($"Kubernetes did not find {path}.");

    private async Task<JsonNode?> SendIfFoundAsync(HttpMethod method, string path, HttpContent? content, CancellationToken cancel)
    {
        // The kubelet replaces the token while a long handoff runs.
        var token = await File.ReadAllTextAsync($"{AccountFolder}/token", cancel);
        using var request = new HttpRequestMessage(method, path) { Content = content };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        try
        {
            using var answer = await _http.SendAsync(request, cancel);
            if (answer.StatusCode == HttpStatusCode.NotFound) return null;

            var text = await answer.Content.ReadAsStringAsync(cancel);
            if (!answer.IsSuccessStatusCode) throw new CommandException($"Kubernetes refused {method} {path}: {text}");
            return JsonNode.Parse(text)!;
        }
        catch (Exception failed) when (failed is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            throw new CommandException($"Kubernetes cannot be reached at {_http.BaseAddress}: {failed.GetBaseException().Message}");
        }
    }
}
