using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Stands in for the Helm controller of Flux, with the options that it gives to Helm.</summary>
/// <remarks>Flux sends all objects through Kustomize, also hooks. It can add the commit to the version of the chart.</remarks>
internal sealed class Flux(ControlPlane plane)
{
    private const string Version = "9.0.0+0123abcd";

    public async Task ReconcileAsync(string values)
    {
        WritePostRenderer();
        await plane.SucceedAsync($"helm package {KubernetesTools.Chart} --version {Version} --destination", plane.Home);
        await plane.SucceedAsync(
            "helm upgrade --install --reset-values --take-ownership --force-conflicts --wait --wait-for-jobs --timeout 15m "
                + $"--post-renderer kustomize --set {values} gossip",
            Path.Combine(plane.Home, $"gossip-cluster-{Version}.tgz"));
    }

    /// <summary>Applies the manifest of the release again, without hooks.</summary>
    public async Task CorrectDriftAsync()
    {
        var manifest = await plane.SucceedAsync("helm get manifest gossip");
        await plane.ApplyAsync(manifest, "--server-side", "--force-conflicts", "--field-manager=helm-controller");
    }

    private void WritePostRenderer()
    {
        var folder = Directory.CreateDirectory(Path.Combine(plane.Home, ".local", "share", "helm", "plugins", "kustomize")).FullName;
        var script = Path.Combine(folder, "run");
        File.WriteAllText(script, $"""
            #!/bin/sh
            cd '{folder}' && cat > all.yaml && exec '{KubernetesTools.Require("kubectl")}' kustomize
            """);
        Platform.SetMode(script, "755");
        File.WriteAllText(Path.Combine(folder, "kustomization.yaml"), """
            resources: [all.yaml]
            labels: [{ pairs: { helm.toolkit.fluxcd.io/name: gossip } }]
            """);
        File.WriteAllText(Path.Combine(folder, "plugin.yaml"), $$"""
            apiVersion: v1
            type: postrenderer/v1
            name: kustomize
            version: 1.0.0
            runtime: subprocess
            runtimeConfig: { platformCommand: [{ command: "{{script}}" }] }
            """);
    }
}
