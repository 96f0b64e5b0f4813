using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Writing;
using GossipCluster.Commands.Data;
using static GossipCluster.Cli.Backup.ChosenBackup;
using static GossipCluster.Cli.Backup.FolderArguments;

namespace GossipCluster.Cli.Backup;

/// <summary>The commands of <c>backup</c>. They use files and credentials of this machine, so a node cannot run them.</summary>
internal static class BackupPalette
{
    private static readonly CommandArgument Type = new("TYPE", "Bucket type.") { IsRequired = true };
    private static readonly CommandArgument Bucket = new("BUCKET", "Bucket.") { IsRequired = true };
    private static readonly CommandArgument Key = new("KEY", "Key. [default: all keys of the bucket]");
    private static readonly CommandArgument Prefix = new("--prefix", "Only keys that start with this text.");
    private static readonly CommandArgument Put = new(
        "--put",
        "Write the values back: adds missing keys, elements and fields, and sets registers and flags. Later additions stay. "
            + "Exit code 3: a counter, limit, list, bitmap, stream or document has changed since and keeps its value, "
            + "or all keys have expired.",
        ArgumentKind.Flag);

    private static readonly CommandArgument Replace = new(
        "--replace", "With --put: give each key exactly its old value, also its counts. Later changes are lost.", ArgumentKind.Flag);

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => Commands.Catalog.Palettes.WithAdvice(new CommandPalette(
        "backup", "Backs up a cluster into a folder or to S3, and restores it.",
        [
            CreateCommands.Create,
            CreateCommands.Schedule,
            CreateCommands.Prune,
            Command("list", "Lists the backups.", ListAsync),
            Command("verify", "Checks that a backup, and those that it builds on, are complete and undamaged.", VerifyAsync, Id, Cluster),
            Command(
                "restore",
                "Writes a backup into an empty cluster of any size, or continues an interrupted restore. "
                    + "Exit code 3: the keys are restored, but an index does not answer queries.",
                RestoreAsync, Id, Cluster),
            RestoreKeysCommand.Definition,
            Command(
                "show", "Shows keys as they were, one on each line, and can write them back.",
                ShowAsync, Type, Bucket, Key, Prefix, Id, Cluster, Put, Replace),
        ]));

    /// <summary>A backup in the output as JSON.</summary>
    public static object Describe(BackupManifest backup) => new
    {
        id = backup.Id,
        parent = backup.Parent,
        keys = backup.KeyCount,
        bytes = backup.ByteCount,
        cluster = backup.Cluster,
        encryption_key = backup.Key?.Id,
    };

    private static async Task<int> ListAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        var catalog = await folder.ReadAsync(cancel);
        catalog.RequireReadable();
        foreach (var unusable in catalog.Unusable) run.Output.Progress(unusable);
        if (run.IsJson) run.JsonLine(new { backups = catalog.All.Select(Describe) });
        else run.Output.Table(["backup", "builds on", "keys", "bytes", "cluster", "encryption key"], [.. catalog.All.Select(RowOf)]);
        return ExitCode.Done;
    }

    private static string[] RowOf(BackupManifest backup) =>
        [backup.Id, backup.Parent ?? string.Empty, $"{backup.KeyCount}", $"{backup.ByteCount}", backup.Cluster, backup.Key?.Id ?? "none"];

    private static async Task<int> VerifyAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        await using var chosen = await OpenAsync(run, folder, BackupUse.Read, cancel);
        var chain = chosen.Chain;
        var wrong = await folder.VerifyAsync(chain, cancel);
        var torn = wrong.Count == 0 ? await BackupReader.CountTornAsync(folder, chain, cancel) : 0;
        if (torn > 0) run.Output.Progress(BackupHead.WarningFor(torn));

        if (run.IsJson) run.JsonLine(new { backup = chain[0].Id, problems = wrong });
        else if (wrong.Count == 0) run.Output.Line($"{chain[0].Id} is complete and undamaged.");
        else foreach (var sentence in wrong) run.Output.Line(sentence);
        return wrong.Count == 0 ? ExitCode.Done : ExitCode.WithFailures;
    }

    private static Task<int> RestoreAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        var restore = new RestoreRun(run.Node, folder, run.Output.Progress);
        return Interruption.RunAsync(run.Output, () => restore.State, async stop =>
        {
            await using var chosen = await OpenAsync(run, folder, BackupUse.RestoreCluster, stop);
            var (keys, expired) = await restore.RunAsync(chosen.Chain, stop);
            var leftOut = expired > 0 ? $" {expired} more {(expired == 1 ? "has" : "have")} expired since the backup." : string.Empty;
            if (run.IsJson) run.JsonLine(new { keys, expired, devices = restore.DeviceCount });
            else run.Output.Line($"{KeyProgress.KeysAre(keys)} restored.{leftOut}");
            return restore.AnswersQueries ? ExitCode.Done : ExitCode.WithFailures;
        }, cancel);
    }

    private static async Task<int> ShowAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        if (run.Has(Replace) && !run.Has(Put)) throw new CommandException($"{Replace.Name} needs {Put.Name}.", ExitCode.Usage);
        if (!run.Has(Put)) return await ShowKeysAsync(run, folder, put: null, cancel);

        using var put = new PutRun(run.Node, run.Has(Replace), run.Output.Progress);
        return await Interruption.RunAsync(run.Output, () => put.State, stop => ShowKeysAsync(run, folder, put, stop), cancel);
    }

    private static async Task<int> ShowKeysAsync(CommandRun run, BackupFolder folder, PutRun? put, CancellationToken cancel)
    {
        await using var chosen = await OpenAsync(run, folder, put is null ? BackupUse.Read : BackupUse.RestoreKeys, cancel);
        var chain = chosen.Chain;
        var scope = new KeyScope(run.TextOf(Type)!, run.TextOf(Bucket)!, run.TextOf(Key), run.TextOf(Prefix));
        var keys = new ChosenKeys(folder, chain, scope) { RenewsIdentities = chosen.IsForeign ?? !run.Has(Replace) };
        await keys.VerifyAsync(cancel);
        if (put is not null) await NewerRedisValues.RequireReadableAsync(run.Node, keys.ReadAsync(cancel), run.Output.Progress, cancel);

        var hasKeys = false;
        await foreach (var group in keys.ReadAsync(cancel).InGroupsAsync())
        {
            hasKeys = true;
            foreach (var key in group) await ShowAllAsync(run, key);
            if (put is not null) await put.PutAsync(group, cancel);
        }

        if (hasKeys) return put is null ? ExitCode.Done : Conclude(run, put);
        var advice = RedisDatabases.WhyWrong(scope.Type, scope.Bucket);
        var place = Excerpt.Quote($"{scope.Type}/{scope.Bucket}");
        throw new CommandException($"The backup {chain[0].Id} has no such key in {place}. {advice}".TrimEnd(), ExitCode.NotFound);
    }

    /// <summary>Among many keys, some have usually expired, as they should. That is a failure only if there are no others.</summary>
    private static int Conclude(CommandRun run, PutRun put)
    {
        if (put.Expired > 0) run.Output.Progress($"Expired since the backup, and not written back: {KeyProgress.KeysOf(put.Expired)}.");
        if (put.Incomplete > 0)
        {
            run.Output.Progress($"{KeyProgress.KeysAre(put.Incomplete)} not as in the backup, because {Put.Name} changes no counter, "
                + "limit, list, bitmap, stream or document that exists, nor the kind of a Redis value. "
                + $"To replace the whole keys, add {Replace.Name}.");
        }

        return put.Incomplete > 0 || put.Written == 0 ? ExitCode.WithFailures : ExitCode.Done;
    }

    /// <summary>A very large key gets one line for each of its parts.</summary>
    private static async Task ShowAllAsync(CommandRun run, KeyContent key)
    {
        if (key.Parts is null) Show(run, key, isPart: null);
        else await foreach (var part in key.Parts) Show(run, part, isPart: true);
    }

    private static void Show(CommandRun run, KeyContent key, bool? isPart)
    {
        // A part of a stream could not be told from a list.
        var redis = isPart is null || key.Type != RedisTypes.Atomic ? RedisView.Of(key) : null;
        if (run.IsJson)
        {
            run.JsonLine(new
            {
                key = key.Key, type = key.Datatype, value = key.Value, part = isPart, redis_type = redis?.Type, redis_value = redis?.Value,
            });
            return;
        }

        var name = key.Key.Any(char.IsControl) ? JsonSerializer.Serialize(key.Key) : key.Key;
        run.Output.Line($"{name}  {(redis?.Value ?? key.Value).GetRawText()}");
    }
}
