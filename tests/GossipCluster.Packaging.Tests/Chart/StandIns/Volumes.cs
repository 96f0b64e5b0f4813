using GossipCluster.MultiNode.TestKit;
using k8s;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Gives each volume a folder. That of a disk belongs to its PersistentVolume, so it outlives the pod.</summary>
internal sealed class Volumes(ControlPlane plane, string folder)
{
    public async Task<string> PrepareAsync(V1Pod pod, string name)
    {
        var volume = pod.Spec.Volumes.Single(volume => volume.Name == name);
        if (volume.PersistentVolumeClaim is { } claim) return await PrepareDiskAsync(pod, claim.ClaimName);

        var path = Directory.CreateDirectory(Path.Combine(folder, $"{name}-{Guid.NewGuid()}")).FullName;
        if (volume.Secret is { } secret) await WriteSecretAsync(secret, path);
        foreach (var source in volume.Projected?.Sources ?? []) await ProjectAsync(pod, source, path);
        return path;
    }

    private async Task<string> PrepareDiskAsync(V1Pod pod, string claimName)
    {
        var claim = await plane.Core.ReadNamespacedPersistentVolumeClaimAsync(claimName, ControlPlane.Namespace);
        var path = Directory.CreateDirectory(Path.Combine(folder, claim.Spec.VolumeName)).FullName;

        // As with fsGroup, root stays the owner.
        await Command.SucceedAsync(["chgrp", $"{pod.Spec.SecurityContext.FsGroup}", path]);
        Platform.SetMode(path, "2775");
        return path;
    }

    private async Task WriteSecretAsync(V1SecretVolumeSource source, string path)
    {
        var secret = await plane.Core.ReadNamespacedSecretAsync(source.SecretName, ControlPlane.Namespace);
        var items = source.Items ?? secret.Data.Keys.Select(key => new V1KeyToPath { Key = key, Path = key });
        foreach (var item in items) await File.WriteAllBytesAsync(Path.Combine(path, item.Path), secret.Data[item.Key]);
    }

    private async Task ProjectAsync(V1Pod pod, V1VolumeProjection source, string path)
    {
        if (source.ServiceAccountToken is { } file)
        {
            var token = await plane.SucceedAsync($"kubectl create token {pod.Spec.ServiceAccountName}");
            await File.WriteAllTextAsync(Path.Combine(path, file.Path), token);
        }
        else if (source.ConfigMap is { } reference)
        {
            var map = await plane.Core.ReadNamespacedConfigMapAsync(reference.Name, ControlPlane.Namespace);
            foreach (var (key, text) in map.Data) await File.WriteAllTextAsync(Path.Combine(path, key), text);
        }
        else
        {
            var item = source.DownwardAPI.Items.Single(item => item.FieldRef.FieldPath == "metadata.namespace");
            await File.WriteAllTextAsync(Path.Combine(path, item.Path), pod.Namespace());
        }
    }
}
