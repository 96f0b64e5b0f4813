using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using k8s;
using YamlDotNet.RepresentationModel;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Stands in for Argo CD, with pruning and server-side diff.</summary>
/// <remarks>It renders the chart without the cluster, and does not tell an install from an upgrade. Each sync runs all hooks.</remarks>
internal sealed class ArgoCd(ControlPlane plane)
{
    private static readonly string[] ServerSide = ["--server-side", "--force-conflicts", "--field-manager=argocd-controller"];

    private string[] _tracked = [];

    private enum Phase
    {
        PreSync,
        Sync,
        PostSync,
    }

    /// <summary>Returns the object that has stopped the sync; null after a success.</summary>
    public async Task<string?> SyncAsync(string values)
    {
        var resources = await RenderAsync(values);
        var hooks = resources.Where(resource => resource.IsHook).ToList();
        var lasting = resources.Except(hooks).ToList();
        await plane.ApplyAsync(YamlOf(lasting), [.. ServerSide, "--dry-run=server"]);

        var waves = resources.GroupBy(resource => (resource.Phase, resource.Wave)).OrderBy(wave => wave.Key).ToList();
        foreach (var wave in waves)
        {
            if (wave.Key == (Phase.Sync, 0)) await PruneAsync(lasting);
            await DeleteHooksAsync(wave, "before-hook-creation");
            await plane.ApplyAsync(YamlOf(wave), ServerSide);
            if (wave == waves[^1] && !wave.Any(resource => resource.IsHook)) break;

            foreach (var resource in wave)
            {
                if (!await BecomesHealthyAsync(resource)) return resource.Id;
            }
        }

        await DeleteHooksAsync(hooks, "hook-succeeded");
        return null;
    }

    /// <summary>Another rendering must not differ from the cluster, or Argo CD would sync for ever.</summary>
    public async Task AssertSyncedAsync(string values)
    {
        var lasting = (await RenderAsync(values)).Where(resource => !resource.IsHook).ToList();
        const string content = "--output=jsonpath={.items[*]['spec', 'data', 'rules']}";

        var live = await plane.SucceedAsync("kubectl get", [content, .. lasting.Select(resource => resource.Id)]);
        var wanted = await plane.ApplyAsync(YamlOf(lasting), [.. ServerSide, "--dry-run=server", content]);

        Assert.Contains("volumeClaimTemplates", live, StringComparison.Ordinal);
        Assert.Equal(live, wanted);
    }

    private static string YamlOf(IEnumerable<Resource> resources) => string.Join("\n---\n", resources.Select(resource => resource.Text));

    private async Task<Resource[]> RenderAsync(string values)
    {
        var output = await plane.SucceedAsync($"helm template gossip {KubernetesTools.Chart} --set {values}");
        return [.. $"\n{output}".Split("\n---\n", StringSplitOptions.RemoveEmptyEntries).Select(text => new Resource(text))];
    }

    private async Task PruneAsync(List<Resource> lasting)
    {
        string[] wanted = [.. lasting.Select(resource => resource.Id)];
        await DeleteAsync([.. _tracked.Except(wanted, StringComparer.Ordinal)]);
        _tracked = wanted;
    }

    private Task DeleteHooksAsync(IEnumerable<Resource> resources, string policy) =>
        DeleteAsync([.. resources.Where(resource => resource.Has("helm.sh/hook-delete-policy", policy)).Select(resource => resource.Id)]);

    private Task DeleteAsync(string[] ids) =>
        ids.Length == 0 ? Task.CompletedTask : plane.SucceedAsync("kubectl delete --ignore-not-found --cascade=foreground", ids);

    private async Task<bool> BecomesHealthyAsync(Resource resource)
    {
        if (resource.Kind == "StatefulSet") await plane.SucceedAsync($"kubectl rollout status {resource.Id} --timeout 15m");
        return resource.Kind switch
        {
            "Job" => await CompletesAsync(resource.Name),
            "CronJob" => !resource.Text.Contains("suspend: true", StringComparison.Ordinal),
            _ => true,
        };
    }

    private async Task<bool> CompletesAsync(string name)
    {
        var hasSucceeded = false;
        await Eventually.TrueAsync(
            async cancel =>
            {
                await Task.Delay(Kubelet.Interval, cancel);
                var job = await plane.Api.BatchV1.ReadNamespacedJobAsync(name, ControlPlane.Namespace, cancellationToken: cancel);
                hasSucceeded = job.Status.Succeeded > 0;
                return hasSucceeded || job.Status.Failed > 0 ? null : $"{name} still runs.";
            },
            KubernetesTest.Patience,
            TestContext.Current.CancellationToken);
        return hasSucceeded;
    }

    /// <summary>An object of the chart. The annotations of Argo CD take precedence over those of Helm.</summary>
    private sealed class Resource
    {
        private readonly YamlNode _root;

        public Resource(string text)
        {
            using var reader = new StringReader(text);
            var stream = new YamlStream();
            stream.Load(reader);
            _root = stream.Documents.Single().RootNode;
            Text = text;
        }

        public string Text { get; }

        public string Kind => _root["kind"].ToString();

        public string Name => _root["metadata"]["name"].ToString();

        public string Id => $"{Kind}/{Name}";

        public bool IsHook => Hook is not null;

        public Phase Phase => Hook switch
        {
            null or "Sync" => Phase.Sync,
            var hook => hook.StartsWith("pre", StringComparison.OrdinalIgnoreCase) ? Phase.PreSync : Phase.PostSync,
        };

        public int Wave =>
            int.Parse(Annotation("argocd.argoproj.io/sync-wave") ?? Annotation("helm.sh/hook-weight") ?? "0", CultureInfo.InvariantCulture);

        private string? Hook => Annotation("argocd.argoproj.io/hook") ?? Annotation("helm.sh/hook");

        public bool Has(string annotation, string word) => Annotation(annotation)?.Contains(word, StringComparison.Ordinal) == true;

        private static YamlNode? Member(YamlNode? node, string name) =>
            node is YamlMappingNode mapping && mapping.Children.TryGetValue(name, out var member) ? member : null;

        private string? Annotation(string name) => Member(Member(_root["metadata"], "annotations"), name)?.ToString();
    }
}
