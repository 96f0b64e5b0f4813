using System.Collections;
using System.CommandLine;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>The command line of the program.</summary>
internal static class NodeCommand
{
    /// <summary>If this is the only argument, the program checks the health of a node instead of running one.</summary>
    public const string HealthFlag = "--health";

    /// <summary>The environment variable with the node's HTTP address.</summary>
    public const string HttpVariable = "GOSSIPCLUSTER__HTTP";

    /// <summary>The options of the command line. Each is a key of <c>gossip-cluster</c>.</summary>
    private static readonly (string Key, string Description)[] Keys =
    [
        ("name", "The name of this node. It must stay the same when the node restarts."),
        ("http", "The address at which this node serves HTTP. Default: http://127.0.0.1:8098."),
        ("http-certificate", "A PEM file with the certificate for HTTPS. The node reads it again once a minute."),
        ("http-key", "A PEM file with the private key of that certificate."),
        ("redis", "IP:PORT at which this node serves Redis clients, such as 127.0.0.1:6379. It uses TLS if HTTP does. Default: off."),
        ("redis-atomic", "IP:PORT of a second port for Redis clients, whose databases 0 to 15 are the atomic ones. Default: off."),
        ("remote", "HOST:PORT at which other nodes reach this node. Default: 127.0.0.1:4053."),
        ("seeds", "HOST:PORT,... of nodes through which this node joins the cluster, in the same order on every node. The first one creates the cluster."),
        ("seeds-to-form", "How many seeds must know no cluster before the first one creates it. In production, all of them. Default: 1."),
        ("data", "The data directory. Default: data."),
        ("profile", "Timeouts for one machine (local), one data centre (lan), several (wan) or more than 50 nodes (large). Default: lan."),
        ("zone", "The failure zone of this node, such as a rack. Copies of the data are placed in different zones if possible."),
        ("region", "The data centre of this node, such as eu. Each region holds all copies of every key, and serves its own requests."),
        ("weight", "The weight of this node when it first joins. With twice the weight it gets about twice the data. Default: 100."),
        ("partitions", "The number of partitions of the data. It cannot be changed later. Default: the cluster's; 64 for a new one."),
        ("cluster-name", "The name of the cluster, the same on all nodes. Default: gossip."),
        ("remove-dead-after", "How long a member must be unreachable before the cluster removes it, such as 15m. Default: off."),
        ("storage-provider", "sqlite or postgresql. Default: sqlite."),
        ("remote-bind", "HOST or HOST:PORT on which to listen for other nodes, if it differs from --remote."),
        ("log-format", "line for text, or json for one JSON object on each line. Default: line."),
        ("parent", "The id of a process. The node stops when that process ends."),
    ];

    /// <summary>Creates the command line. <paramref name="run"/> receives the parsed options.</summary>
    public static RootCommand Create(Func<ParseResult, CancellationToken, Task<int>> run)
    {
        var command = new RootCommand("Runs a node of a GossipCluster. You can also set every option by an environment variable, such as GOSSIPCLUSTER__NAME. Secrets are set only in the environment: GOSSIPCLUSTER__CLUSTER_SECRET, or GOSSIPCLUSTER__CLUSTER_SECRET_FILE with the name of a file that contains it.");
        foreach (var (key, description) in Keys) command.Options.Add(new Option<string>($"--{key}") { Description = description });
        command.Options.Add(new Option<string>("--config") { Description = "A HOCON file with settings for gossip-cluster and akka." });

        // Program checks for this flag before it parses anything. It is here only for the help.
        command.Options.Add(new Option<bool>(HealthFlag) { Description = $"Checks whether the node at the address in {HttpVariable} is alive and exits with 0 or 1. Use it without other options." });
        command.SetAction(run);
        return command;
    }

    /// <summary>Loads and validates the settings of all sources. Returns null and adds one message for each error.</summary>
    public static NodeSettings? Load(ParseResult parsed, IDictionary environment, ICollection<string> errors)
    {
        var given =
            from key in Keys
            let value = parsed.GetValue<string>($"--{key.Key}")
            where value is not null
            select Setting.Of(key.Key, value);
        return NodeSettings.Load(parsed.GetValue<string>("--config"), given, environment, errors);
    }
}
