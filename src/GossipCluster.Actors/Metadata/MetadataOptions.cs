using System.ComponentModel.DataAnnotations;

namespace GossipCluster.Actors.Metadata;

/// <summary>How this node exchanges ring, bucket types and node facts with others. Nodes may have different settings.</summary>
public sealed record MetadataOptions
{
    /// <summary>Where these settings are.</summary>
    public const string Section = "gossip-cluster:metadata";

    /// <summary>How long the first seed waits for the other seeds to answer before it forms a cluster.</summary>
    /// <value>0 to 10 minutes. Default: 2 s. It goes on earlier if all seeds have answered.</value>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan SeedTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How soon a node without a ring asks its seeds again. The interval doubles each time, up to 4 s.</summary>
    /// <value>10 ms to 1 minute. Default: 250 ms, so that nodes that start together find each other within a second.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan ContactInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long after a change this node compares digests with its peers. The change itself is sent at once; digests find what was lost.</summary>
    /// <value>10 ms to 1 minute. Default: 1 s.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan ExchangeDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How often this node sends a digest to one peer even if nothing has changed.</summary>
    /// <value>100 ms to 1 hour. Default: 15 s. A digest has about 50 bytes.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan ExchangeInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How many peers get a digest after a change.</summary>
    /// <value>1 to 1024. Default: 8: all peers in a small cluster, and enough to reach everybody in a large one.</value>
    [Range(1, 1024)]
    public int ExchangeFanout { get; init; } = 8;

    /// <summary>How long a change of bucket types or bucket properties waits until all reachable nodes confirm that it is in force there.</summary>
    /// <value>0 to 1 minute. Default: 2 s, the time in which a node is found to be unreachable.</value>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan SpreadWait { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether metadata also travels through Akka.DistributedData.</summary>
    /// <value>Default: on. It is a second route, useful if two nodes have no link.</value>
    public bool DistributedData { get; init; } = true;
}
