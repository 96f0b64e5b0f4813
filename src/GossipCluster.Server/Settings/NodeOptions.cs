using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Node.Settings;

/// <summary>The settings of a node. <c>hocon/reference.conf</c> explains each of them.</summary>
internal sealed record NodeOptions
{
    /// <summary>The configuration section of these settings.</summary>
    public const string Section = "gossip-cluster";

    /// <summary>The name of the node. It stays the same when the node restarts, even at another address.</summary>
    /// <value>A node name. No default, because another name means another node.</value>
    public string Name { get; init; } = string.Empty;

    /// <summary>The address at which the node serves HTTP.</summary>
    /// <value>An http address. Default: loopback, so that other machines have access only if you allow it.</value>
    public string Http { get; init; } = "http://127.0.0.1:8098";

    /// <summary>The certificate for HTTPS: a PEM file that also has the certificates of intermediate authorities. It is read again while the node runs.</summary>
    /// <value>Required if <see cref="Http"/> is an https address.</value>
    public string HttpCertificate { get; init; } = string.Empty;

    /// <summary>The private key of <see cref="HttpCertificate"/>: a PEM file.</summary>
    public string HttpKey { get; init; } = string.Empty;

    /// <summary>The address at which the node serves Redis clients. It uses TLS if <see cref="Http"/> does.</summary>
    /// <value>IP:PORT. Default: none.</value>
    public string Redis { get; init; } = string.Empty;

    /// <summary>A second address for Redis clients, at which the databases 0 to 15 are the atomic ones.</summary>
    /// <value>IP:PORT. Default: none.</value>
    public string RedisAtomic { get; init; } = string.Empty;

    /// <summary>The address at which other nodes reach this node.</summary>
    /// <value>HOST:PORT; port 0 selects a free port. Default: loopback.</value>
    public string Remote { get; init; } = "127.0.0.1:4053";

    /// <summary>The address on which to listen for other nodes, if it differs from <see cref="Remote"/>.</summary>
    /// <value>HOST or HOST:PORT. Default: the same as <see cref="Remote"/>.</value>
    public string RemoteBind { get; init; } = string.Empty;

    /// <summary>The nodes through which this node joins the cluster, in the same order on every node. The first one creates the cluster.</summary>
    /// <value>A list of HOST:PORT. Default: none, which creates a cluster with only this node.</value>
    public ImmutableArray<string> Seeds { get; init; } = [];

    /// <summary>How many seeds, the first one included, must answer that they know no cluster before the first one creates it.</summary>
    /// <value>1 to the number of seeds. Default: 1, so that the first seed can start alone.</value>
    [Range(1, 1024)]
    public int SeedsToForm { get; init; } = 1;

    /// <summary>The data directory.</summary>
    /// <value>Default: <c>data</c> in the working directory.</value>
    public string Data { get; init; } = "data";

    /// <summary>Selects timeouts for one machine, one data centre, or several data centres.</summary>
    /// <value>local, lan, wan or large. Default: lan.</value>
    public string Profile { get; init; } = "lan";

    /// <summary>The name of the cluster, the same on all of its nodes.</summary>
    /// <value>A cluster name. Default: gossip.</value>
    public string ClusterName { get; init; } = ClusterIdentity.NameDefault;

    /// <summary>What the nodes of the cluster know and nobody else: only who knows it can join, and read or change anything between nodes.</summary>
    /// <value>
    /// A secret that <c>gossip secret</c> created, the same on every node; or several, separated by commas, while it is replaced. Required if other machines can reach the node.
    /// Default: none, enough for nodes on loopback addresses.
    /// </value>
    public string ClusterSecret { get; init; } = string.Empty;

    /// <summary>Whether everybody who reaches the node may do everything over HTTP, and, without a <see cref="ClusterSecret"/>, join the cluster.</summary>
    /// <value>Default: off. A node that other machines can reach then needs a secret, and its clients need access tokens.</value>
    public bool Open { get; init; }

    /// <summary>Whether other machines may reach the node over HTTP without TLS. Set it if a proxy or a service mesh encrypts the connections.</summary>
    /// <value>Default: off, because tokens and data could be read on the way.</value>
    public bool HttpPlain { get; init; }

    /// <summary>The number of partitions. It cannot be changed during the life of a cluster.</summary>
    /// <value>0 to 65,536. Default: 0, the number that the cluster has, or 64 for a new one.</value>
    [Range(0, Core.Cluster.Placement.Partitions.CountMax)]
    public int Partitions { get; init; }

    /// <summary>The number of partitions of a cluster that this node forms.</summary>
    internal int PartitionsOfNewCluster => Partitions == 0 ? Core.Cluster.Placement.Partitions.CountDefault : Partitions;

    /// <summary>The weight of the node when it first joins. A node with twice the weight gets about twice the data.</summary>
    /// <value>1 to 10,000. Default: 100.</value>
    [Range(RingMember.WeightMin, RingMember.WeightMax)]
    public int Weight { get; init; } = RingMember.WeightDefault;

    /// <summary>The failure zone of the node, such as a rack. Nodes in one zone may fail together.</summary>
    /// <value>Up to 64 characters. Default: none.</value>
    public string Zone { get; init; } = string.Empty;

    /// <summary>The data centre of the node. Each region holds all copies of every key, and serves its own requests.</summary>
    /// <value>Up to 64 characters. Default: none.</value>
    public string Region { get; init; } = string.Empty;

    /// <summary>How long a member must be unreachable before the cluster removes it, and makes new copies of its keys.</summary>
    /// <value>off, or 5 s to 30 days. Default: off, because a cluster of three has no node for the new copies.</value>
    public string RemoveDeadAfter { get; init; } = "off";

    /// <summary>The database for the node's data.</summary>
    /// <value>sqlite or postgresql. Default: sqlite, which needs no installation.</value>
    public string StorageProvider { get; init; } = "sqlite";

    /// <summary>The connection string for PostgreSQL.</summary>
    /// <value>Default: none.</value>
    public string StorageConnectionString { get; init; } = string.Empty;

    /// <summary>The format of the log.</summary>
    /// <value>line for text, or json for one JSON object on each line. Default: line.</value>
    public string LogFormat { get; init; } = Logging.LineFormatter.Format;

    /// <summary>A process to follow: the node stops when that process ends.</summary>
    /// <value>A process id. Default: 0, none.</value>
    [Range(0, int.MaxValue)]
    public int Parent { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"node {Name} of {ClusterName} at {Remote}";
}
