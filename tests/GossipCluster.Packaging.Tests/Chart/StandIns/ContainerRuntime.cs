using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Packaging.Tests.Images;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Starts the files of the image with a container's command, variables, user and volumes. All tags have the same files.</summary>
internal sealed class ContainerRuntime(ControlPlane plane, ClusterDns dns, string app, string folder)
{
    private static readonly string DotNet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
    private static readonly string Script = Repository.PathOf("tests/GossipCluster.Packaging.Tests/Chart/StandIns/container.sh");

    private readonly Dockerfile _image = Dockerfile.Read();
    private readonly Volumes _volumes = new(plane, folder);

    /// <param name="exec">The command of <c>kubectl exec</c>; null for the container's own.</param>
    public async Task<LoggedProcess> StartAsync(
        V1Pod pod, V1Container container, NetworkHost host, ConcurrentQueue<string?> log, string[]? exec = null)
    {
        List<string> mounts = [app, "/app", "ro", DotNet, "/dotnet", "ro", dns.Folder, "/etc", "ro"];
        foreach (var mount in container.VolumeMounts ?? [])
        {
            var source = await _volumes.PrepareAsync(pod, mount.Name);
            mounts.AddRange(source, mount.MountPath, mount.ReadOnlyProperty == true ? "ro" : "rw");
        }

        var variables = await VariablesAsync(pod, container);

        // The entry point begins with an init process, which only passes signals on.
        var program = container.Command ?? [_image.Single("ENTRYPOINT").Exec[^1]];
        var words = exec ?? program.Concat(container.Args ?? []).Select(word => Expand(word, variables));
        var root = Directory.CreateDirectory(Path.Combine(folder, "root")).FullName;
        var rootMode = container.SecurityContext?.ReadOnlyRootFilesystem == true ? "ro" : "rw";
        var security = pod.Spec.SecurityContext;
        var user = security.RunAsUser is { } id ? $"{id}" : _image.Single("USER").Arguments.Split(':')[0];
        string[] command =
        [
            "ip", "netns", "exec", host.Namespace, "unshare", "--mount", "sh", Script,
            root, rootMode, user, $"{security.FsGroup}", .. mounts, "--", .. words,
        ];
        return new LoggedProcess(command, folder, variables, log);
    }

    private static string Expand(string text, Dictionary<string, string> variables) =>
        variables.Aggregate(text, (result, variable) => result.Replace($"$({variable.Key})", variable.Value, StringComparison.Ordinal));

    private static string FieldOf(V1Pod pod, string path) => path.Split('\'') switch
    {
        ["metadata.name"] => pod.Name(),
        ["spec.nodeName"] => pod.Spec.NodeName,
        ["metadata.labels[", var label, "]"] => pod.GetLabel(label) ?? string.Empty,
        _ => throw new NotSupportedException($"The field {path} is unknown."),
    };

    private async Task<Dictionary<string, string>> VariablesAsync(V1Pod pod, V1Container container)
    {
        var variables = _image.Environment;
        variables["KUBERNETES_SERVICE_HOST"] = plane.Address;
        variables["KUBERNETES_SERVICE_PORT"] = ControlPlane.Port;
        variables["DOTNET_ROOT"] = "/dotnet";
        variables["GOSSIPCLUSTER__PARENT"] = $"{Environment.ProcessId}";

        // These processes end too soon to gain from compiling most methods again.
        variables["DOTNET_TieredPGO"] = "0";
        variables["DOTNET_TC_CallCountThreshold"] = "0x1000";

        // An engine gives this home to a user that the image does not know.
        variables["HOME"] = "/";

        // The share that .NET takes of the limit of a control group.
        variables["DOTNET_GCHeapHardLimit"] = $"{container.Resources.Limits["memory"].ToInt64() / 4 * 3:x}";
        foreach (var variable in container.Env ?? [])
        {
            variables[variable.Name] = variable.ValueFrom switch
            {
                { FieldRef: { } field } => FieldOf(pod, field.FieldPath),
                { SecretKeyRef: { } secret } => await plane.ReadSecretAsync(secret.Name, secret.Key),
                _ => Expand(variable.Value, variables),
            };
        }

        return variables;
    }
}
