using System.Text.Json;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>The commands of <c>kubernetes</c>. The Helm chart runs them, because the image has neither a shell nor kubectl.</summary>
internal static class KubernetesPalette
{
    private const int SizeMax = 1024;

    private static readonly CommandArgument Machine = new("MACHINE", "The name of a Kubernetes node.") { IsRequired = true };
    private static readonly CommandArgument Label = new("LABEL", "The label that names its zone.") { IsRequired = true };
    private static readonly CommandArgument Target = new("FILE", "The file to write, for the node's --config.") { IsRequired = true };
    private static readonly CommandArgument Release = new("RELEASE", "The name of the Helm release.") { IsRequired = true };
    private static readonly CommandArgument Size = new("SIZE", "Its new number of pods.", ArgumentKind.Number) { IsRequired = true };
    private static readonly CommandArgument IfReady = new("--if-ready", "Refuse unless all pods that stay are ready.", ArgumentKind.Flag);
    private static readonly CommandArgument Hosts = new("HOST", "The names in the certificate of the nodes.") { IsRepeated = true };
    private static readonly CommandArgument Region = new("--region", "The region of its nodes.");

    private static readonly CommandArgument CreateSecret = new(
        "--create-secret", "Create the cluster secret, unless it exists.", ArgumentKind.Flag);

    private static readonly CommandArgument Overdue = new(
        "--overdue-hours", "Then tell the cluster to raise an alert after so many hours without a backup.", ArgumentKind.Number);

    public static CommandPalette Create() => Commands.Catalog.Palettes.WithAdvice(new CommandPalette(
        "kubernetes",
        "Steps that the Helm chart runs in its pods.",
        [
            new(
                "zone",
                "Writes the zone of a machine into a settings file. The Helm chart runs it in each pod before the node starts.",
                ZoneAsync, Machine, Label, Target),
            new(
                "prepare",
                "Checks the new values of a release, and creates its missing Secrets. The chart runs it before an install or upgrade. "
                + "Exit code 6: a stopped cluster has more disks than SIZE, or the region would change.",
                PrepareAsync, Release, Size, Hosts, Region, CreateSecret),
            new(
                "shrink",
                "Removes the pods with the number SIZE or higher from the ring, one at a time, and waits until their data has moved. "
                + "The chart runs it before an upgrade. "
                + "Exit code 6: a pod is down or starting, fewer nodes than a key has copies would remain, or the data would not fit.",
                ShrinkAsync, Release, Size, IfReady),
            new(
                "grow",
                "Waits until all pods are members of the ring, and lets pods that had left it join again. "
                + "The chart runs it after an upgrade.",
                GrowAsync, Release, Size, Overdue),
            new(
                "renew",
                "Replaces the certificate of a release if it expires within a year. The chart runs it once a week.",
                RenewAsync, Release, Hosts with { IsRequired = true }),
        ]));

    private static async Task<int> ZoneAsync(CommandRun run, CancellationToken cancel)
    {
        using var kubernetes = new KubernetesApi();
        var zone = await kubernetes.ReadMachineLabelAsync(run.TextOf(Machine)!, run.TextOf(Label)!, cancel) ?? string.Empty;
        var setting = $"gossip-cluster.zone = {JsonSerializer.Serialize(zone)}\n";
        var path = run.TextOf(Target)!;

        // A node must also start when its disk is full.
        var isCurrent = File.Exists(path) && await File.ReadAllTextAsync(path, cancel) == setting;
        if (!isCurrent) await File.WriteAllTextAsync(path, setting, cancel);
        return Report(run, new { zone }, zone.Length > 0 ? $"The zone is {zone}." : $"The machine has no label {run.TextOf(Label)}.");
    }

    private static async Task<int> PrepareAsync(CommandRun run, CancellationToken cancel)
    {
        var release = run.TextOf(Release)!;
        var size = SizeOf(run);
        using var kubernetes = new KubernetesApi();
        var installed = await kubernetes.ReadReleaseAsync(release, cancel);
        if (installed.Refuse(size, run.TextOf(Region)) is { } reason) throw new CommandException(reason, ExitCode.ConditionFailed);

        // An interrupted upgrade may have left this Job running. It would bring back the pods that this upgrade removes.
        await kubernetes.DeleteJobAsync($"{release}-grow", cancel);

        // A tool that ignores hooks creates the pods at once, and they wait for their Secrets.
        var pods = await kubernetes.ListPodsAsync(release, cancel);
        var hasStarted = installed.Replicas == 0 || pods.Any(pod => pod.IsRunning && !pod.IsStopping);
        var secrets = new ReleaseSecrets(kubernetes, release);
        if (run.Has(CreateSecret)) await secrets.EnsureClusterSecretAsync(hasStarted, cancel);
        if (run.TextsOf(Hosts) is { IsEmpty: false } hosts) await secrets.EnsureCertificateAsync(hosts, cancel);
        return Report(run, new { release }, $"The release {release} is prepared.");
    }

    private static async Task<int> ShrinkAsync(CommandRun run, CancellationToken cancel)
    {
        var size = SizeOf(run);
        using var kubernetes = new KubernetesApi();
        var left = await new Resize(run, kubernetes, run.TextOf(Release)!, size).ShrinkAsync(run.Has(IfReady), cancel);
        return Report(run, new { left }, left.Length > 0 ? $"These pods hold no data: {string.Join(", ", left)}." : "No pod has to leave.");
    }

    private static async Task<int> GrowAsync(CommandRun run, CancellationToken cancel)
    {
        var size = SizeOf(run);
        using var kubernetes = new KubernetesApi();
        await new Resize(run, kubernetes, run.TextOf(Release)!, size).GrowAsync(cancel);
        if (run.NumberOf(Overdue) is { } hours) await BackupAnnouncement.SendAsync(run, hours, cancel);
        return Report(run, new { members = size }, $"All {size} pods are members.");
    }

    private static async Task<int> RenewAsync(CommandRun run, CancellationToken cancel)
    {
        using var kubernetes = new KubernetesApi();
        var renewed = await new ReleaseSecrets(kubernetes, run.TextOf(Release)!).EnsureCertificateAsync(run.TextsOf(Hosts), cancel);
        return Report(run, new { renewed }, renewed ? "The certificate is renewed." : "The certificate needs no renewal.");
    }

    private static int SizeOf(CommandRun run) => run.NumberOf(Size) is { } size and >= 1 and <= SizeMax
        ? (int)size
        : throw new CommandException($"SIZE must be a number from 1 to {SizeMax}.", ExitCode.Usage);

    private static int Report(CommandRun run, object json, string sentence)
    {
        if (run.IsJson) run.JsonLine(json);
        else run.Output.Line(sentence);
        return ExitCode.Done;
    }
}
