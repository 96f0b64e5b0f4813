using System.ComponentModel.DataAnnotations;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Testing;

/// <summary>Settings for tests of GossipCluster. The node refuses to start with them unless <see cref="Variable"/> is 1.</summary>
public sealed record TestingOptions
{
    /// <summary>Where these settings are.</summary>
    public const string Section = "gossip-cluster:testing";

    /// <summary>The environment variable that must be 1.</summary>
    public const string Variable = "GOSSIPCLUSTER_TESTING";

    /// <summary>Whether all traffic between nodes goes through an adapter that tests can cut and throttle.</summary>
    /// <value>Default: off: no adapter and no test endpoint. Must be the same on all nodes, because addresses change with it.</value>
    public bool LinkFaults { get; init; }

    /// <summary>Nodes that this one cannot reach, and that cannot reach it, from its start on.</summary>
    /// <value>HOST:PORT, separated by commas. Default: none.</value>
    public string Cut { get; init; } = string.Empty;

    /// <summary>The promise that this node breaks on purpose, so that checks of histories have something to find.</summary>
    /// <value>none, drop-acknowledged or resurrect. Default: none.</value>
    public Mutant Mutant { get; init; }

    /// <summary>How many pages of 4 KiB the commit log's file may have. Above that, the node behaves as with a full disk. SQLite only. See <see cref="SmallLog"/>.</summary>
    /// <value>0 to 1 million. Default: 0, no limit.</value>
    [Range(0, 1_000_000)]
    public int LogPagesMax { get; init; }

    /// <summary>Capabilities that this node does not support, as if it ran an earlier version. Names as in <c>/cluster/members</c>.</summary>
    /// <value>Separated by commas. Default: none.</value>
    public string Without { get; init; } = string.Empty;

    /// <summary>The capabilities that the node supports.</summary>
    public Capabilities Capabilities => Names().Aggregate(Capabilities.All, (all, name) => Capabilities.TryParse(name, out var capability) ? all.Without(capability) : all);

    /// <summary>Names in <see cref="Without"/> that are no capabilities.</summary>
    public IEnumerable<string> UnknownCapabilities => Names().Where(name => !Capabilities.TryParse(name, out _));

    private string[] Names() => Without.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}

/// <summary>A promise that a node breaks on purpose. See <see cref="MutantStore"/>.</summary>
public enum Mutant
{
    /// <summary>None.</summary>
    None,

    /// <summary>Some writes are acknowledged but not carried out.</summary>
    DropAcknowledged,

    /// <summary>Removed elements come back.</summary>
    Resurrect,
}
