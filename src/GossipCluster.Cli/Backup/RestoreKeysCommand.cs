using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>The command <c>backup restore-keys</c>: shows what would change, asks, and restores.</summary>
internal static class RestoreKeysCommand
{
    private const int ShownOfEachAction = 10;

    private static readonly CommandArgument Type = new("TYPE", "Bucket type.") { IsRequired = true };
    private static readonly CommandArgument Bucket = new("BUCKET", "Bucket.") { IsRequired = true };
    private static readonly CommandArgument Key = new("KEY", "Key.");
    private static readonly CommandArgument Prefix = new("--prefix", "Instead of KEY: all keys that start with this text.");
    private static readonly CommandArgument All = new("--all", "Instead of KEY: the whole bucket or Redis database.", ArgumentKind.Flag);
    private static readonly CommandArgument KeepNew = new("--keep-new", "Do not delete keys that the backup lacks.", ArgumentKind.Flag);
    private static readonly CommandArgument OnlyMissing = new("--only-missing", "Do not change keys that exist.", ArgumentKind.Flag);
    private static readonly CommandArgument DryRun = new("--dry-run", "Show all changes, and make none.", ArgumentKind.Flag);
    private static readonly CommandArgument Yes = new("--yes", "Do not ask. Without a terminal, the command needs it.", ArgumentKind.Flag);

    public static CommandDefinition Definition => FolderArguments.Command(
        "restore-keys",
        "Makes a key, a prefix or a bucket of a running cluster exactly as it was. It shows the changes first, and asks. "
            + "Exit code 3: all these keys of the backup have expired.",
        RunAsync, Type, Bucket, Key, Prefix, All, ChosenBackup.Id, ChosenBackup.Cluster, KeepNew, OnlyMissing, DryRun, Yes);

    private static async Task<int> RunAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        var scope = ScopeOf(run);
        await using var chosen = await ChosenBackup.OpenAsync(run, folder, BackupUse.RestoreKeys, cancel);
        var chain = chosen.Chain;
        var restore = new RestoreKeysRun(run.Node, folder, chain, scope, run.Output.Progress)
        {
            KeepsNew = run.Has(KeepNew),
            IsForeign = chosen.IsForeign,
            CreatesOnly = run.Has(OnlyMissing),
        };
        return await Interruption.RunAsync(run.Output, () => restore.State, async stop =>
        {
            var plan = await restore.PlanAsync(stop);
            Preview(run, chain[0], plan);
            var changed = 0L;
            if (plan.Changes.Count > 0 && !run.Has(DryRun))
            {
                var answer = run.Has(Yes) ? "yes" : await Confirmation.AskAsync("Type yes to make these changes: ", stop);
                Confirmation.RequireYes(answer, "Nothing was changed.");
                changed = await restore.ApplyAsync(plan, stop);
                if (!run.IsJson) run.Output.Line($"Changed {KeyProgress.KeysOf(changed)}.");
            }

            if (run.IsJson) run.JsonLine(Describe(run, chain[0], plan, changed));
            return ExitCode.Done;
        }, cancel);
    }

    /// <summary>A variable without a value leaves a word out or makes it empty. Neither may select more keys.</summary>
    private static KeyScope ScopeOf(CommandRun run)
    {
        if (new[] { Key, Prefix, All }.Count(run.Has) != 1)
            throw new CommandException($"Name exactly one of {Key.Name}, {Prefix.Name} and {All.Name}.", ExitCode.Usage);
        if (run.TextOf(Prefix) is "" or ['-', '-', _, ..])
            throw new CommandException($"{Prefix.Name} needs a value. For all keys of the bucket, use {All.Name}.", ExitCode.Usage);
        return new KeyScope(run.TextOf(Type)!, run.TextOf(Bucket)!, run.TextOf(Key), run.TextOf(Prefix));
    }

    private static List<KeyChange> Shown(CommandRun run, RestorePlan plan)
    {
        var countMax = run.Has(DryRun) ? int.MaxValue : ShownOfEachAction;
        return [.. plan.Changes.GroupBy(change => change.Action, StringComparer.Ordinal).SelectMany(same => same.Take(countMax))];
    }

    private static void Preview(CommandRun run, BackupManifest backup, RestorePlan plan)
    {
        var shown = Shown(run, plan);
        if (!run.IsJson && shown.Count > 0) run.Output.Table(["change", "key", "now", "in the backup"], [.. shown.Select(RowOf)]);

        Action<string> say = run.IsJson ? run.Output.Progress : run.Output.Line;
        if (shown.Count < plan.Changes.Count) say($"To see all {plan.Changes.Count} changes, add {DryRun.Name}.");
        if (plan.Expired > 0) say($"Expired since the backup, and left out: {KeyProgress.KeysOf(plan.Expired)}.");
        say($"Backup {backup.Id}: {plan.CountOf(KeyChange.Create)} to create, {plan.CountOf(KeyChange.Replace)} to replace, "
            + $"{plan.CountOf(KeyChange.Delete)} to delete, {plan.Unchanged} unchanged.");
    }

    private static string[] RowOf(KeyChange change) => [change.Action, change.Key, change.Now ?? "-", change.Backup ?? "-"];

    private static object Describe(CommandRun run, BackupManifest backup, RestorePlan plan, long changed) => new
    {
        backup = backup.Id,
        to_create = plan.CountOf(KeyChange.Create),
        to_replace = plan.CountOf(KeyChange.Replace),
        to_delete = plan.CountOf(KeyChange.Delete),
        unchanged = plan.Unchanged,
        expired = plan.Expired,
        changed,
        dry_run = run.Has(DryRun),
        changes = Shown(run, plan).Select(change => new { action = change.Action, key = change.Key }),
    };
}
