using System.CommandLine;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Writing;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>The command <c>gossip import redis</c>.</summary>
internal static class RedisImportCommand
{
    private const string Description =
        "Copies a running Redis, Valkey or Garnet into the cluster, and then compares the two. "
        + "It replaces the cluster's keys that differ, never writes to the source, and can be run again. "
        + "Exit code 3: the keys that it lists were not copied or still differ, or the source changed during a run with --delete.";

    private static readonly CommandArgument Url = new(
        "URL", $"{SourceAddress.Form}, or rediss:// for TLS. Without a database, all are copied. "
            + $"To keep the password out of the list of processes, set {SourceAddress.PasswordVariable}.")
    {
        IsRequired = true,
    };

    private static readonly CommandArgument Match = new("--match", "Only keys that match this pattern of SCAN, such as 'user:*'.");
    private static readonly CommandArgument DryRun =
        new("--dry-run", "Report how the source and the cluster differ, but write nothing.", ArgumentKind.Flag);
    private static readonly CommandArgument Delete =
        new("--delete", "Also delete the Redis keys that only the cluster has, within the chosen database and pattern.", ArgumentKind.Flag);

    private static readonly CommandArgument Atomic =
        new(
            "--atomic",
            "Copy into the atomic databases: 0 becomes 16, 1 becomes 17, and so on. Streams are copied only with this option.",
            ArgumentKind.Flag);

    private static readonly CommandArgument Authority = new("--cacert", "PEM file with the authority of the source's certificate.");
    private static readonly CommandArgument Certificate =
        new("--cert", "PEM file with a certificate, if the source wants one from its clients.");
    private static readonly CommandArgument Key = new("--key", "PEM file with the key of that certificate. [default: the file of --cert]");

    public static Command Create(Option<Uri> node)
    {
        var import = new CommandDefinition(
            "redis", Description, (run, cancel) => RunAsync(run, RetryTimes.Default, cancel),
            Url, Match, Atomic, DryRun, Delete, Authority, Certificate, Key, RedisTarget.Address);
        var palette = Commands.Catalog.Palettes.WithAdvice(new CommandPalette("import", Description, [import]) { IsTopLevel = true });
        return PaletteCommand.Of(palette, node).Single();
    }

    public static async Task<int> RunAsync(CommandRun run, RetryTimes times, CancellationToken cancel)
    {
        RefuseFile(run.TextOf(Url)!);
        var address = SourceAddress.Parse(run.TextOf(Url)!, Environment.GetEnvironmentVariable(SourceAddress.PasswordVariable));
        address.UseCertificates(run.TextOf(Authority), run.TextOf(Certificate), run.TextOf(Key));
        var scope = new ImportScope(address.Database, run.TextOf(Match), run.Has(DryRun), run.Has(Delete));
        if (scope.Match?.Length == 0) throw new CommandException($"{Match.Name} must not be empty.", ExitCode.Usage);

        var report = new ImportReport(run);
        using var writer = new KeyWriter(run.Node, times, run.Output.Progress);
        return await Interruption.RunAsync(run.Output, State, stop => CopyAsync(run, address, scope, report, writer, times, stop), cancel);

        string? State() => scope.IsDryRun ? null : report.StateWith(writer.OtherKeys);
    }

    /// <summary>A source needs no scheme, so a file would be taken for a host. A host can have the name of a folder, too.</summary>
    private static void RefuseFile(string source)
    {
        var path = source.StartsWith("file://", StringComparison.OrdinalIgnoreCase) ? source["file://".Length..] : source;
        var isPath = path.AsSpan().IndexOfAny("/\\") >= 0;
        var isOfData = Path.GetExtension(path).ToUpperInvariant() is ".RDB" or ".AOF" or ".CSV" or ".JSON" or ".JSONL" or ".GZ";
        var isFile = File.Exists(path) && (isPath || isOfData || FileKinds.OfForeign(path) is not null);
        var isFolder = Directory.Exists(path) && (isPath || path == "appendonlydir");
        if (isFile || isFolder)
            throw new CommandException($"This command copies from a running server. {FileKinds.OfAny(path)}", ExitCode.Usage);
        if (isOfData && !path.Contains(':', StringComparison.Ordinal) && !path.Contains('@', StringComparison.Ordinal))
            throw new CommandException($"This command copies from a running server, and there is no file {path} either.", ExitCode.Usage);
    }

    private static async Task<int> CopyAsync(
        CommandRun run, SourceAddress address, ImportScope scope, ImportReport report, KeyWriter writer, RetryTimes times,
        CancellationToken cancel)
    {
        await using var target = await RedisTarget.ConnectAsync(run.Node, writer, run.TextOf(RedisTarget.Address), times, cancel);
        await using var source = await RedisSource.ConnectAsync(address, times, cancel);

        // Nothing on a replica shows how far it is behind its primary.
        var lag = $"The source {address} is a replica, so it may lack the last writes.";
        if (source.IsReplica && scope.Deletes) throw new CommandException($"{lag} Nothing was imported. With --delete, name its primary.");
        if (source.IsReplica) run.Output.Progress($"{lag} Before you switch, import from its primary.");
        if (!scope.IsDryRun) await LoadNotice.SendAsync(run.Node, cancel);
        source.Keys.ReadsStreams = run.Has(Atomic);
        using var import = new RedisImport(source, run.Has(Atomic) ? target.Atomic : target, scope, report);
        try
        {
            await import.RunAsync(cancel);
        }
        catch (RedisServerException refused)
        {
            throw new CommandException($"The import was refused: {refused.Message}");
        }

        return report.End(scope);
    }
}
