namespace GossipCluster.MultiNode.TestKit;

/// <summary>How to start the nodes of a cluster.</summary>
/// <remarks>
/// A node runs in the process of the tests, unless it is one of <see cref="Processes"/> or cannot share a process: because it has another
/// program, a launcher, a network or a disk of its own, or an environment variable that is no setting, such as a limit of the heap.
/// </remarks>
public sealed record ClusterPlan
{
    /// <summary>A value for <see cref="Processes"/> that names all nodes, also those that the test adds.</summary>
    public static IReadOnlyCollection<string> EveryNode { get; } = ["*"];

    /// <summary>Names of nodes that need a process of their own: because the test kills or pauses them, or reads their metrics.</summary>
    public IReadOnlyCollection<string> Processes { get; init; } = [];

    /// <summary>Whether the test makes parts of a node fail. Otherwise it fails if a part restarts.</summary>
    public bool PartsMayFail { get; init; }

    /// <summary>Whether tests can cut <see cref="ProcessCluster.Links"/>. If not, nodes run as in production.</summary>
    public bool LinkFaults { get; init; }

    /// <summary>Whether the nodes serve Redis clients, at <see cref="ClusterNode.RedisPort"/>.</summary>
    public bool Redis { get; init; }

    /// <summary>Whether nodes and their clients allow a minute for a request. Only for a test that is about something slow.</summary>
    public bool IsPatient { get; init; }

    /// <summary>A network in which each node is a host and tests can cut links. Null: all nodes use loopback.</summary>
    public NamespaceNetwork? Network { get; init; }

    /// <summary>The address of all nodes, if there is no <see cref="Network"/>.</summary>
    public string Loopback { get; init; } = "127.0.0.1";

    /// <summary>A separate disk for one node. Null: all nodes use the same disk.</summary>
    public OwnDisk? Disk { get; init; }

    /// <summary>A command that prepares the surroundings of a node, and then replaces itself with its arguments.</summary>
    public Func<ClusterNode, IReadOnlyList<string>>? LauncherOf { get; init; }

    /// <summary>Extra arguments for every node.</summary>
    public IReadOnlyList<string> Extra { get; init; } = [];

    /// <summary>Extra arguments for one node, by its name.</summary>
    public Func<string, IReadOnlyList<string>>? ExtraOf { get; init; }

    /// <summary>How many nodes are seeds, counted from the first node. Null: all nodes.</summary>
    public int? Seeds { get; init; }

    /// <summary>Names of nodes to start later, with <see cref="ClusterNode.RestartAsync"/>.</summary>
    public IReadOnlyCollection<string> Later { get; init; } = [];

    /// <summary>Extra environment for one node, by its name.</summary>
    public Func<string, IReadOnlyDictionary<string, string>>? EnvironmentOf { get; init; }

    /// <summary>Environment of all nodes. <c>GOSSIPCLUSTER__MEMBERSHIP__SPLIT_AFTER</c> sets <c>gossip-cluster.membership.split-after</c>.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);
}
