using System.Collections.Immutable;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Doctor;

/// <summary>The state of a cluster at one moment, as its nodes reported it. The checks work on this.</summary>
/// <param name="Nodes">Members and nodes that have left the ring, by name.</param>
/// <param name="Types">The bucket types of the node that received the command.</param>
internal sealed record ClusterSnapshot(ImmutableArray<NodeSnapshot> Nodes, ImmutableArray<TypeAnswer> Types)
{
    /// <summary>When the snapshot was taken, by the operator's clock.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>For each partition, the primaries of all regions for the greatest n_val. Empty if they are not known.</summary>
    public ImmutableArray<string[]> Primaries { get; init; } = [];

    /// <summary>The estimates of the node that received the command.</summary>
    public RingMemory Memory { get; init; } = new();

    /// <summary>The median of the nodes' clocks. The operator's own clock may be wrong and is not trusted.</summary>
    public DateTimeOffset Now => Answering.Select(node => node.Clock.Offset).Order().ToArray() is { Length: > 0 } offsets ? At + offsets[(offsets.Length - 1) / 2] : At;

    /// <summary>The members of the ring.</summary>
    public IEnumerable<NodeSnapshot> Members => Nodes.Where(node => node.IsMember);

    /// <summary>The nodes that answered.</summary>
    public IEnumerable<NodeSnapshot> Answering => Nodes.Where(node => node.Self is not null);

    /// <summary>The members that are ready, and those that other nodes reach although they did not answer.</summary>
    public IEnumerable<NodeSnapshot> Serving =>
        Members.Where(node => node.Self?.Ready ?? Answering.Any(other => other.Reaches(node.Name)));

    /// <summary>Pairs of serving members without a working connection.</summary>
    public IEnumerable<(NodeSnapshot From, NodeSnapshot To)> Broken =>
        Serving.SelectMany(node => node.Peers.Where(peer => !peer.Reachable), (node, peer) => (From: node, To: peer.Name))
            .Join(Serving, link => link.To, other => other.Name, (link, other) => (link.From, other), StringComparer.Ordinal);

    /// <summary>Members that did not answer and that no answering node can reach.</summary>
    public IEnumerable<NodeSnapshot> Down => Members.Where(node => node.Self is null && !Answering.Any(other => other.Reaches(node.Name)));

    /// <summary>The members that some node does not reach.</summary>
    public IEnumerable<string> Away => Phrases.Names(Down.Concat(Broken.Select(link => link.To)).Select(node => node.Name));

    /// <summary>How long a node has been running, by its own clock; null if it did not report its start.</summary>
    public TimeSpan? Uptime(NodeSnapshot node) => node.Self is { Starts: [.., var last] } && At + node.Clock.Offset - last is { Ticks: >= 0 } time ? time : null;
}

/// <summary>The state of one node.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsMember">True for a member of the ring, false for a node that has left it.</param>
internal sealed record NodeSnapshot(string Name, bool IsMember = true)
{
    /// <summary>Its region, also if it did not answer; null in a cluster without regions.</summary>
    public string? Region { get; init; }

    /// <summary>Its zone, also if it did not answer; empty for none.</summary>
    public string Zone { get; init; } = string.Empty;

    /// <summary>Why it did not answer over HTTP; null if it did.</summary>
    public string? Error { get; init; }

    /// <summary>True if its machine accepts connections but the node does not answer.</summary>
    public bool IsHanging { get; init; }

    /// <summary>True if it answered with status 401.</summary>
    public bool RefusesToken { get; init; }

    /// <summary>What the node reports about itself; null if it did not answer.</summary>
    public SelfAnswer? Self { get; init; }

    /// <summary>The difference between its clock and the operator's, and the possible error of that difference.</summary>
    public (TimeSpan Offset, TimeSpan Error) Clock { get; init; }

    /// <summary>The node as it sees itself: address, version and features.</summary>
    public Member Member { get; init; } = new(Name);

    /// <summary>The other members as this node sees them.</summary>
    public ImmutableArray<Member> Peers { get; init; } = [];

    /// <summary>Its replicas; null if it could not report them.</summary>
    public ReplicasSnapshot? Replicas { get; init; }

    /// <summary>The result of the invariant check of its replicas; null if the node could not run it or took too long.</summary>
    public InvariantsAnswer? Rules { get; init; }

    /// <summary>The number of partitions whose last audit repaired a difference, and of those whose last audit left one.</summary>
    public (int Repaired, int Differing) Audits { get; init; }

    /// <summary>Its bucket types, each with data type and n_val.</summary>
    public ImmutableSortedSet<string> Types { get; init; } = [];

    /// <summary>The commands of Redis clients that it has refused since its start.</summary>
    public ImmutableArray<RefusedCommand> RefusedCommands { get; init; } = [];

    /// <summary>How it serves its clients. An older node reports only a part of this.</summary>
    public ServiceAnswer Service { get; init; } = new();

    /// <summary>Its slow requests, hot keys and near limits; null from an older node.</summary>
    public Top.TopReport? Top { get; init; }

    /// <summary>True if it has reported that its disk accepts no writes.</summary>
    public bool DiskFails => Self?.Disk.Trouble.Length > 0;

    /// <summary>This node, and those to which it has a working connection.</summary>
    public HashSet<string> Reached() => [Name, .. Peers.Where(peer => peer.Reachable).Select(peer => peer.Name)];

    /// <summary>Whether it has a working connection to the other node.</summary>
    public bool Reaches(string other) => Peers.Any(peer => peer.Name == other && peer.Reachable);
}

/// <summary>Totals over all replicas of one node.</summary>
internal sealed record ReplicasSnapshot
{
    /// <summary>Replicas for which the node is a primary but has not received all data yet.</summary>
    public int Unsynced { get; init; }

    /// <summary>Replicas for which the node is a primary but cannot vote on decisions yet.</summary>
    public ImmutableArray<(int N, int Partition)> NonVoters { get; init; } = [];

    /// <summary>Changes that reachable peers lack although this node has them.</summary>
    public ImmutableArray<LackingSnapshot> Lacking { get; init; } = [];

    /// <summary>Keys received by running full transfers, now and in the previous sample.</summary>
    public (long Before, long Now) TransferKeys { get; init; }

    /// <summary>The memory of the logs of changes that some primary may lack.</summary>
    public long LogBytes { get; init; }

    /// <summary>The memory of notes about removes, and of idempotency keys.</summary>
    public long UnsettledBytes { get; init; }

    public HintStatus Hints { get; init; } = new();

    /// <summary>Null if the node has kept the idempotency key of every write.</summary>
    public DroppedIdempotencyKeys? Dropped { get; init; }

    /// <summary>How far the other regions are behind, in the partitions that this node counts.</summary>
    public ImmutableArray<RegionPair> Regions { get; init; } = [];
}

/// <summary>A reachable node that lacks changes that another one has.</summary>
/// <param name="Name">The node that lacks them.</param>
/// <param name="Dots">The number of changes in the previous sample and now.</param>
/// <param name="Age">For how long at least it has lacked them.</param>
internal sealed record LackingSnapshot(string Name, (long Before, long Now) Dots, TimeSpan Age);

/// <summary>The part of <c>/cluster/report</c> that says how a node serves its clients.</summary>
internal sealed record ServiceAnswer
{
    private const int SampleSeconds = 10;

    /// <summary>True if a shard did not answer in time.</summary>
    public bool Stalled { get; init; }

    public bool MemoryIsFull { get; init; }

    /// <summary>Null from an older node.</summary>
    public MemoryAnswer? Memory { get; init; }

    /// <summary>How long a write to its disk takes; null unless the disk is slow.</summary>
    public long? SlowWriteMs { get; init; }

    /// <summary>The failures of the last sample, without those from before another node came back. Null from an older node.</summary>
    public long? RecentErrors { get; init; }

    /// <summary>The newest sample is the last.</summary>
    public TrafficAnswer[] Traffic { get; init; } = [];

    public double Failures => RecentErrors ?? (Traffic is [.., var last] ? SampleSeconds * last.ErrorsPerSecond : 0);

    public double Requests => Traffic is [.., var last] ? SampleSeconds * (last.ReadsPerSecond + last.WritesPerSecond) : 0;
}

/// <summary>The memory that a node uses, and may use.</summary>
internal sealed record MemoryAnswer(long UsedBytes, long LimitBytes);

/// <summary>The requests of one node in one sample.</summary>
internal sealed record TrafficAnswer(double ReadsPerSecond = 0, double WritesPerSecond = 0, double ErrorsPerSecond = 0);

/// <summary>The answer of <c>/cluster/self</c>.</summary>
internal sealed record SelfAnswer
{
    public string Node { get; init; } = string.Empty;

    public bool Ready { get; init; } = true;

    /// <summary>If it is not ready: the reason.</summary>
    public string WaitsFor { get; init; } = string.Empty;

    public string RingVersion { get; init; } = string.Empty;

    public int Partitions { get; init; }

    public ClusterIdentity Cluster { get; init; } = new(string.Empty, null, string.Empty);

    public DateTimeOffset Now { get; init; }

    /// <summary>True while the node does not use the clock of its machine.</summary>
    public bool UsesClusterTime { get; init; }

    /// <summary>True if an operator had removed it from the ring before it was started.</summary>
    public bool StartedOutsideRing { get; init; }

    /// <summary>True if it would form a new cluster on an empty disk, without an answer from any other node.</summary>
    public bool FormsAlone { get; init; }

    public int SeedCount { get; init; }

    /// <summary>The times of its last starts, which it keeps on disk.</summary>
    public DateTimeOffset[] Starts { get; init; } = [];

    public DiskStatus Disk { get; init; } = new("/", string.Empty, null, null);

    public int MemoryPercent { get; init; }

    /// <summary>When its database last lost writes that it had confirmed.</summary>
    public DateTimeOffset? LogShortenedAt { get; init; }

    public long HintBytesMax { get; init; }

    /// <summary>Whether everybody who reaches the node may do everything.</summary>
    public bool Open { get; init; }

    public DateTimeOffset? CertificateEnd { get; init; }

    /// <summary>Null if the cluster never had a verified backup, and from an older node.</summary>
    public BackupAnswer? LastBackup { get; init; }

    /// <summary>Null unless the cluster waits for the first backup of a schedule.</summary>
    public BackupAnswer? ExpectedBackup { get; init; }

    /// <summary>The backup whose restore has begun and not ended; null if there is none.</summary>
    public string? UnfinishedRestore { get; init; }
}

/// <summary>The cluster to which a node belongs.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Null if the node is not in a cluster yet.</param>
/// <param name="Secret">A fingerprint of the cluster secret.</param>
internal sealed record ClusterIdentity(string Name, string? Id, string Secret);

/// <summary>The disk of a node.</summary>
/// <param name="Folder">The data directory.</param>
/// <param name="Trouble">Why the node cannot write to it; empty if it can.</param>
/// <param name="FreeBytes">Free disk space; null if unknown.</param>
/// <param name="TotalBytes">The size of the disk; null if unknown.</param>
internal sealed record DiskStatus(string Folder, string Trouble, long? FreeBytes, long? TotalBytes)
{
    /// <summary>False if the node keeps all values in memory, whatever their bucket types say. Null from an older node.</summary>
    public bool? TakesValues { get; init; }
}

/// <summary>The answer of <c>/cluster/invariants</c>.</summary>
/// <param name="Items">The number of live items checked.</param>
/// <param name="Breaches">The violations found, up to a limit.</param>
internal sealed record InvariantsAnswer(long Items, BrokenRule[] Breaches)
{
    /// <summary>True if nothing was checked, because the token may only observe.</summary>
    public bool IsForbidden { get; init; }
}

/// <summary>One violated invariant.</summary>
/// <param name="Rule">The name of the invariant in the HTTP API.</param>
/// <param name="Partition">The partition of the affected replica.</param>
/// <param name="Key">An affected key; null if the violation is not about single keys.</param>
/// <param name="Peer">The node whose report reveals the violation; null if the replica alone reveals it.</param>
internal sealed record BrokenRule(string Rule, int Partition, string? Key = null, string? Peer = null);

/// <summary>One bucket type in the answer of <c>/types</c>.</summary>
internal sealed record TypeAnswer(string Name, string Datatype = "set", int NVal = 3, bool Retired = false, string? Regions = null)
{
    /// <summary>The region that votes on its decisions; empty in a cluster without regions, and null if it is not known.</summary>
    public string? Home { get; init; }

    /// <summary>The word <c>disk</c>; null if its values are in memory.</summary>
    public string? Storage { get; init; }
}

/// <summary>One entry of <c>refused</c> in the answer of <c>/cluster/redis</c>.</summary>
internal sealed record RefusedCommand(string Command, long Count, double SecondsAgo, string Reason, bool NeedsAtomic = false);
