using System.CommandLine;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Data;

namespace GossipCluster.Cli.Transfer;

/// <summary>The commands <c>export</c> and <c>import</c>. They work with files on this machine, so a node cannot run them.</summary>
internal static class TransferCommands
{
    private const string DocumentsType = "documents";

    private static readonly CommandArgument Type = new("TYPE", "Bucket type.") { IsRequired = true, Names = KnownNames.BucketTypes };
    private static readonly CommandArgument Bucket = new("BUCKET", "Bucket, or the number of a Redis database. [default: all]");
    private static readonly CommandArgument Prefix = new("--prefix", "Only keys that start with this text.");
    private static readonly CommandArgument Target =
        new("--file", "The file to write: CSV if its name ends with .csv, otherwise JSON Lines. [default: standard output]");

    private static readonly CommandArgument Source =
        new("FILE", "A file of JSON Lines or CSV. With --key, also a JSON array.") { IsRequired = true };

    private static readonly CommandArgument IntoType =
        new("--type", "The bucket type for all keys. [default: as in the file; with --key, documents]") { Names = KnownNames.BucketTypes };

    private static readonly CommandArgument IntoBucket = new("--bucket", "The bucket for all keys. [default: as in the file]");
    private static readonly CommandArgument Encoding =
        new("--encoding", "The text encoding of the file, such as windows-1252. [default: UTF-8 or UTF-16]");
    private static readonly CommandArgument CreateTypes =
        new("--create-types", "Create missing bucket types, with the properties and indexes that an export names.", ArgumentKind.Flag);

    private static readonly CommandArgument DryRun = new("--dry-run", "Only check the file.", ArgumentKind.Flag);

    /// <param name="node">The option that selects the node.</param>
    public static IEnumerable<Command> Create(Option<Uri> node)
    {
        var palette = Commands.Catalog.Palettes.WithAdvice(new CommandPalette("transfer", "Moves data in and out.",
        [
            new("export", "Writes keys as JSON Lines or CSV.", ExportAsync, Type, Bucket, Prefix, Target),
            new("import", "Checks a file, and then writes its keys. They replace keys of the same name.", ImportAsync,
                [Source, IntoType, IntoBucket, .. FormatArguments.All, Encoding, CreateTypes, DryRun, RedisTarget.Address]),
        ]));
        Command[] commands = [.. PaletteCommand.Of(palette with { IsTopLevel = true }, node)];
        commands[1].Add(RedisImportCommand.Create(node));
        return commands;
    }

    private static async Task<int> ExportAsync(CommandRun run, CancellationToken cancel)
    {
        if (run.TextOf(Target) is "") throw new CommandException("--file must not be empty.", ExitCode.Usage);
        var path = run.TextOf(Target) is { } given and not "-"
            ? LocalPath.Of(Target.Name, given, "Export to a local file and upload it, or leave out --file and pipe the output.")
            : null;
        await RedisDatabases.RequireRightTypeAsync(run.Node, run.TextOf(Type)!, run.TextOf(Bucket), cancel);
        var type = await StoredType.FindAsync(run.Node, run.TextOf(Type)!, run.TextOf(Bucket), cancel)
            ?? throw new CommandException($"There is no bucket type '{run.TextOf(Type)}'. To list the bucket types: gossip types list");
        if (type.IsRedis && !type.Atomic && !run.Has(Bucket)) await NoteAtomicDatabasesAsync(run, cancel);

        var export = new ExportRun(run.Node, type, run.TextOf(Bucket), run.TextOf(Prefix) ?? string.Empty, run.Output.Progress);
        return await Interruption.RunAsync(run.Output, () => export.State, path is null ? ToOutputAsync : ToFileAsync, cancel);

        async Task<int> ToFileAsync(CancellationToken stop)
        {
            var keys = await export.ToFileAsync(path, stop);
            if (run.IsJson) run.JsonLine(new { keys });
            else run.Output.Line($"Exported {KeyProgress.KeysOf(keys)} to {path}.");
            return ExitCode.Done;
        }

        Task<int> ToOutputAsync(CancellationToken stop) => OutputReader.WhileReadingAsync(async unread =>
        {
            await export.ToOutputAsync(Console.Out, unread);
            return ExitCode.Done;
        }, stop);
    }

    /// <summary>They have their own bucket type, so an export of all Redis keys would lack them without a word.</summary>
    private static async Task NoteAtomicDatabasesAsync(CommandRun run, CancellationToken cancel)
    {
        const string Remedy = "The databases 16 to 31 have their own bucket type. To export them: gossip export redis-atomic";
        if (await HasAtomicDatabasesAsync(run.Node, cancel)) run.Output.Progress(Remedy);
    }

    private static async Task<bool> HasAtomicDatabasesAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            return await StoredType.FindAsync(node, StoredType.RedisAtomic.Name, bucket: null, cancel) is not null;
        }
        catch (GossipClusterException failed) when (failed.Failure == Failure.Refused)
        {
            return false;
        }
    }

    private static async Task<int> ImportAsync(CommandRun run, CancellationToken cancel)
    {
        // The address is not repeated, because it may have a password.
        if (run.TextOf(Source)!.Split("://") is ["redis" or "rediss", _, ..])
            throw new CommandException("To import from a Redis server, write: gossip import redis URL", ExitCode.Usage);
        var path = LocalPath.Of(Source.Name, run.TextOf(Source)!, "Download the file first.");
        using var source = new TextSource(path, run.TextOf(Encoding) is { } name ? TextSource.EncodingNamed(name) : null);
        var layout = await LayoutOfAsync(run, cancel);
        var file = new ImportFile(source, (key, stop) => StoredType.FindAsync(run.Node, key.Type, key.Bucket, stop))
        {
            Csv = FormatArguments.CsvOf(run),
            Documents = layout,
            Type = run.TextOf(IntoType) ?? (layout is null ? null : DocumentsType),
            Bucket = run.TextOf(IntoBucket),
            MayCreateTypes = run.Has(CreateTypes),
        };
        var import = new ImportRun(run.Node, file, run.Output.Progress)
        {
            IsDryRun = run.Has(DryRun),
            RedisAddress = run.TextOf(RedisTarget.Address),
        };
        return await Interruption.RunAsync(run.Output, () => import.State, async stop =>
        {
            var (keys, expired) = await import.RunAsync(stop);
            var leftOut = expired > 0 ? $" Expired and left out: {KeyProgress.KeysOf(expired)}." : string.Empty;
            if (run.IsJson) run.JsonLine(new { keys, expired });
            else run.Output.Line($"{(import.IsDryRun ? "Would import" : "Imported")} {KeyProgress.KeysOf(keys)}.{leftOut}");
            return ExitCode.Done;
        }, cancel);
    }

    /// <summary>An index such as <c>/created/$date</c> shows that the application expects MongoDB's wrappers.</summary>
    private static async Task<DocumentLayout?> LayoutOfAsync(CommandRun run, CancellationToken cancel)
    {
        var layout = FormatArguments.LayoutOf(run, run.Has(IntoBucket));
        if (layout is not { KeepsWrappers: false }) return layout;

        var type = await StoredType.FindAsync(run.Node, run.TextOf(IntoType) ?? DocumentsType, run.TextOf(IntoBucket), cancel);
        if (type?.Indexes?.FirstOrDefault(ExtendedJson.LeadsIntoWrapper) is not { } index) return layout;

        run.Output.Progress($"MongoDB's wrappers stay in the documents, because the index {Excerpt.Quote(index)} needs them.");
        return layout with { KeepsWrappers = true };
    }
}
