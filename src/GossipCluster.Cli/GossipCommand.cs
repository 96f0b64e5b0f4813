using System.CommandLine;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Bench;
using GossipCluster.Cli.Dev;
using GossipCluster.Cli.Kubernetes;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Processes;
using GossipCluster.Cli.Shell;
using GossipCluster.Cli.Transfer;

namespace GossipCluster.Cli;

/// <summary>The root command <c>gossip</c>. It adds the subcommands.</summary>
internal static class GossipCommand
{
    /// <summary>Creates the root command.</summary>
    /// <param name="node">The node that receives the commands without <c>--node</c>; null for the default.</param>
    /// <param name="isRemote">True to include only the commands that send requests to a node, and not those that work on this machine.</param>
    public static RootCommand Create(Uri? node = null, bool isRemote = false)
    {
        var target = NodeOption.Create(node);
        var root = new RootCommand("Runs, operates and benchmarks GossipCluster, a store for counters, sets, maps and other replicated data types. Without a command, it starts an interactive shell.") { target };
        root.SetAction((parsed, _) => NodeShell.RunAsync(parsed.GetValue(target)!, other => Create(other, isRemote: true)));
        if (!isRemote)
        {
            root.Add(DevCommand.Create());
            root.Add(ServeCommand.Create([]));
            root.Add(BenchCommand.Create());
            root.Add(SecretCommand.Create());
        }

        var palettes = Commands.Catalog.Palettes.All.Select(DeleteCommand.AddTo).Append(BackupPalette.Create());
        if (!isRemote) palettes = palettes.Append(KubernetesPalette.Create());
        foreach (var command in palettes.SelectMany(palette => PaletteCommand.Of(palette, target))) root.Add(command);
        foreach (var command in TransferCommands.Create(target)) root.Add(command);
        return root;
    }

    /// <summary>Runs a command line. A node may be given before the command, with or without <c>--node</c>.</summary>
    public static Task<int> RunAsync(string[] args)
    {
        if (args is [ServeCommand.Name, .. var ofNode])
            return CommandRunner.RunAsync([ServeCommand.Create(ofNode)], [ServeCommand.Name], CancellationToken.None);
        if (args is [var first, ..] && NodeOption.Parse(first) is not null) args = ["--node", .. args];
        return CommandRunner.RunAsync(Create(isRemote: args is ["--node", ..]), args, CancellationToken.None);
    }
}
