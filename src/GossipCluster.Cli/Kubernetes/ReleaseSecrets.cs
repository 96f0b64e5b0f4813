using GossipCluster.Commands.Security;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>Stores the Secrets of a release. They are in no manifest, so no rollback, drift correction or uninstall changes them.</summary>
internal sealed class ReleaseSecrets(KubernetesApi kubernetes, string release)
{
    private const string ClusterSecretKey = "cluster-secret";

    /// <summary>The Secrets of version 0.5 were in the manifest, so Argo CD would prune them.</summary>
    private static readonly KeyValuePair<string, string>[] KeepAnnotations =
    [
        new("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"),
        new("argocd.argoproj.io/compare-options", "IgnoreExtraneous"),
    ];

    public async Task EnsureClusterSecretAsync(bool hasStarted, CancellationToken cancel)
    {
        var stored = await kubernetes.FindSecretAsync(release, cancel);
        if (stored is null && hasStarted)
            throw new CommandException(
                $"The Secret {release} is missing, and a new one would split the cluster. Restore it, or set existingSecret.");
        if (stored?[ClusterSecretKey] is "")
            throw new CommandException($"The Secret {release} has no key {ClusterSecretKey}. Add it, or set existingSecret.");

        var wanted = stored ?? new Secret(release).With(ClusterSecretKey, ClusterSecret.Create());
        await StoreAsync(stored, wanted, cancel);
    }

    /// <summary>Returns true if the certificate is new.</summary>
    public async Task<bool> EnsureCertificateAsync(IReadOnlyList<string> hosts, CancellationToken cancel)
    {
        var certificates = new Certificates(release, hosts, DateTimeOffset.UtcNow);
        var authority = await kubernetes.FindSecretAsync(certificates.AuthorityName, cancel);
        var server = await kubernetes.FindSecretAsync(certificates.ServerName, cancel);
        var wanted = certificates.Renew(authority, server);

        // The authority comes first, so that an interruption leaves no certificate without one.
        if (wanted.Authority is not null) await StoreAsync(authority, wanted.Authority, cancel);
        await StoreAsync(server, wanted.Server, cancel);
        return !ReferenceEquals(server, wanted.Server);
    }

    private async Task StoreAsync(Secret? stored, Secret wanted, CancellationToken cancel)
    {
        if (ReferenceEquals(stored, wanted) && KeepAnnotations.All(wanted.Annotations.Contains)) return;

        await kubernetes.StoreAsync(wanted with { Annotations = wanted.Annotations.SetItems(KeepAnnotations) }, cancel);
    }
}
