using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Paths;

namespace GossipCluster.Cli.Backup;

/// <summary>The arguments that say where the backups are, and which key opens them.</summary>
internal static class FolderArguments
{
    private const string KeyVariable = "GOSSIPCLUSTER_BACKUP_KEY";
    private const string KeyFileVariable = KeyVariable + "_FILE";

    private static readonly CommandArgument Folder =
        new("DIR", "The folder of the backups: a path on this machine, or s3://bucket/prefix.") { IsRequired = true };

    private static readonly CommandArgument Endpoint =
        new("--endpoint", "The URL of an S3-compatible server. [default: AWS_ENDPOINT_URL, or Amazon S3]");

    private static readonly CommandArgument KeyFile = new(
        "--key-file", $"A file with the encryption key, from 'gossip secret'. [default: {KeyFileVariable}, or the key in {KeyVariable}]");

    public delegate Task<int> Handler(CommandRun run, BackupFolder folder, CancellationToken cancel);

    /// <summary>Defines a command that works with the folder.</summary>
    public static CommandDefinition Command(string name, string description, Handler handler, params CommandArgument[] arguments)
    {
        return new CommandDefinition(name, description, RunAsync, [Folder, .. arguments, KeyFile, Endpoint]);

        async Task<int> RunAsync(CommandRun run, CancellationToken cancel)
        {
            var keys = KeysOf(run);
            using var storage = StorageOf(run);
            return await handler(run, new BackupFolder(storage, keys), cancel);
        }
    }

    private static IBackupStorage StorageOf(CommandRun run)
    {
        var location = run.TextOf(Folder)!;
        if (S3Address.TryParse(location) is { } address)
            return new S3Storage(S3Objects.Connect(address, run.TextOf(Endpoint)), run.Output.Progress);
        if (run.Has(Endpoint)) throw new CommandException($"With {Endpoint.Name}, {Folder.Name} must begin with s3://.", ExitCode.Usage);
        return new LocalStorage(LocalPath.Of(Folder.Name, location, "Use a local or mounted folder, or s3://bucket/prefix."));
    }

    /// <summary>An empty variable is an error, so that a secret that failed to load does not turn encryption off.</summary>
    private static IReadOnlyList<EncryptionKey> KeysOf(CommandRun run)
    {
        if (run.TextOf(KeyFile) is { } given) return KeysIn(given, KeyFile.Name);
        if (Environment.GetEnvironmentVariable(KeyFileVariable) is { } file) return KeysIn(file, KeyFileVariable);
        return Environment.GetEnvironmentVariable(KeyVariable) is { } text ? EncryptionKey.ParseAll(text, KeyVariable) : [];
    }

    /// <summary>The errors do not show the path, because somebody may have written the key itself there.</summary>
    private static IReadOnlyList<EncryptionKey> KeysIn(string file, string source)
    {
        try
        {
            var text = TextFile.Read(LocalPath.Of(source, file, "Keep the key apart from the backups."));
            return EncryptionKey.ParseAll(text, $"The file of {source}");
        }
        catch (IOException failed)
        {
            throw new CommandException($"{source} must name a file that you can read. {failed.Message}");
        }
    }
}
