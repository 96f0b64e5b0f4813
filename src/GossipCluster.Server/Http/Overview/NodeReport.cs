using System.Text.Json.Serialization;
using GossipCluster.Commands.Doctor;
using GossipCluster.Node.Http.Cluster;
using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node.Http.Overview;

/// <summary>What one node says about itself for the overview.</summary>
/// <param name="Node">Its name.</param>
internal sealed record NodeReport(string Node)
{
    /// <summary>Its clock, in Unix seconds.</summary>
    public long Now { get; init; }

    /// <summary>Why it does not serve requests itself; null if it does.</summary>
    public string? NotReady { get; init; }

    /// <summary>A shard did not respond in time, so requests wait, and the figures about replicas are missing.</summary>
    public bool Stalled { get; init; }

    public bool DiskRefusesWrites { get; init; }

    public bool MemoryIsFull { get; init; }

    /// <summary>The other nodes that its links reach.</summary>
    public IReadOnlyList<string> Reaches { get; init; } = [];

    public IReadOnlyList<Lag> Lags { get; init; } = [];

    /// <summary>The partitions that it has not fully received yet.</summary>
    public IReadOnlyList<int> Receiving { get; init; } = [];

    /// <summary>How many replicas it holds for other nodes.</summary>
    public int HandingOff { get; init; }

    public IReadOnlyList<TrafficSample> Traffic { get; init; } = [];

    /// <summary>The time since its start. Older versions send neither this nor the figures below.</summary>
    public long? UptimeSeconds { get; init; }

    /// <summary>Null if the cluster never had a verified backup, and from an older node.</summary>
    public BackupAnswer? LastBackup { get; init; }

    /// <summary>Null unless the cluster waits for the first backup of a schedule.</summary>
    public BackupAnswer? ExpectedBackup { get; init; }

    /// <summary>The keys in all its replicas; null if its shards did not answer.</summary>
    public long? Keys { get; init; }

    public Usage? Memory { get; init; }

    public Usage? Disk { get; init; }

    /// <summary>How far the other regions are behind; null if there are none.</summary>
    public IReadOnlyList<RegionReport>? Regions { get; init; }

    /// <summary>The replicas of which it is a primary, but that cannot vote on decisions yet.</summary>
    public IReadOnlyList<NonVoter> NonVoters { get; init; } = [];

    /// <inheritdoc cref="DiskPace.SlowWriteMs"/>
    public long? SlowWriteMs { get; init; }

    /// <inheritdoc cref="TrafficHistory.RecentErrors"/>
    public long? RecentErrors { get; init; }

    /// <summary>Its plans for the unreachable members of its region; null if it has none.</summary>
    public IReadOnlyList<PlannedRemoval>? Removals { get; init; }

    /// <summary>True if a client has sent it a request that needs a majority since its start. Null from an older node.</summary>
    public bool? UsesDecisions { get; init; }

    /// <summary>The same for writes to limits.</summary>
    public bool? UsesLimits { get; init; }
}

/// <summary>A replica that cannot vote.</summary>
internal sealed record NonVoter(int NVal, int Partition);

/// <summary>The changes of one replica that another node has not confirmed.</summary>
internal sealed record Lag(string Node, int NVal, int Partition, long Changes);

/// <summary>A node in the overview.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Report">Null if it does not answer over HTTP.</param>
internal sealed record NodeOverview(string Name, NodeReport? Report)
{
    public bool HasLeft { get; init; }

    public string? Version { get; init; }

    [JsonIgnore]
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    public string? Zone { get; init; }

    public string? Region { get; init; }

    /// <summary>True if it has sent a report, or if another node has a link to it.</summary>
    public bool Running { get; init; }

    /// <summary>How many changes it has not confirmed. While it is away, this can include changes that it has.</summary>
    public long Behind { get; init; }

    /// <summary>When it will have them, at the present speed; null unless it is catching up.</summary>
    public long? EqualInSeconds { get; init; }

    /// <summary>Adds what the other nodes say about each node.</summary>
    /// <param name="nodes">The nodes with their reports.</param>
    /// <param name="before">An earlier result, to estimate the speed of repairs; may be empty.</param>
    /// <param name="elapsed">The time since that result.</param>
    public static NodeOverview[] Compare(IReadOnlyList<NodeOverview> nodes, IReadOnlyList<NodeOverview> before, TimeSpan elapsed)
    {
        var reports = nodes.Select(node => node.Report).OfType<NodeReport>().ToList();
        var lags = reports.SelectMany(report => report.Lags).ToLookup(lag => lag.Node, StringComparer.Ordinal);

        // The figures also fall if a node stops reporting.
        var isComparable = before.Count(node => node.Report is { Stalled: false }) == reports.Count(report => !report.Stalled);
        return
        [
            .. from node in nodes

               // The other replicas of a partition usually report the same changes.
               let behind = lags[node.Name].GroupBy(lag => (lag.NVal, lag.Partition)).Sum(replica => replica.Max(lag => lag.Changes))
               let repaired = before.FirstOrDefault(earlier => earlier.Name == node.Name)?.Behind - behind
               select node with
               {
                   Running = node.Report is not null || reports.Exists(report => report.Reaches.Contains(node.Name, StringComparer.Ordinal)),
                   Behind = behind,
                   EqualInSeconds = isComparable && behind > 0 && repaired > 0 ? (long)Math.Ceiling(elapsed.TotalSeconds * behind / repaired.Value) : null,
               },
        ];
    }
}
