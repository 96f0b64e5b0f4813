using System.CommandLine;
using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Commands.Security;

namespace GossipCluster.Cli;

/// <summary>The command <c>gossip secret</c>: prints a new cluster secret, or makes sure that a file has one.</summary>
internal static class SecretCommand
{
    private const string Description = "Creates a cluster secret. Set GOSSIPCLUSTER__CLUSTER_SECRET to it on every node of the cluster.";

    public static Command Create()
    {
        var file = new Option<string?>("--file")
        {
            Description = "Write the secret to this file. If the file already has a secret, the file stays unchanged.",
        };
        var variable = new Option<string?>("--from-env")
        {
            Description = "With --file: the name of an environment variable. If it has a value, that replaces the secret in the file.",
        };
        var command = new Command("secret", Description) { file, variable };
        command.SetAction(parsed => Console.WriteLine(Run(parsed.GetValue(file), parsed.GetValue(variable))));
        return command;
    }

    private static string Run(string? file, string? variable)
    {
        if (file is null && variable is null) return ClusterSecret.Create();
        if (string.IsNullOrWhiteSpace(file)) throw new CommandException("--file must name a file.", ExitCode.Usage);

        var path = LocalPath.Of("--file", file, "Create the file here, and copy it.");
        var given = variable is null ? null : SecretInVariable(variable);
        var stored = File.Exists(path) ? SecretInFile(path) : null;
        var secret = given ?? stored ?? ClusterSecret.Create();
        if (secret == stored) return $"{path} keeps its secret.";

        using var whole = new WholeFile(path);
        whole.Text.WriteLine(secret);
        whole.Complete(mayReplace: stored is not null);
        return given is null ? $"{path} has a new secret." : $"{path} has the secret from {variable}.";
    }

    private static string? SecretInVariable(string name)
    {
        var text = Environment.GetEnvironmentVariable(name);
        return string.IsNullOrWhiteSpace(text) ? null : Checked(text, name);
    }

    private static string SecretInFile(string path)
    {
        try
        {
            return Checked(TextFile.Read(path), path);
        }
        catch (IOException failed)
        {
            throw new CommandException($"{path} cannot be read. {failed.Message}");
        }
    }

    private static string Checked(string text, string source) => ClusterSecret.TryParse(text) is null
        ? throw new CommandException($"{source} does not contain a secret that 'gossip secret' created. Nothing was changed.")
        : text.Trim();
}
