namespace GossipCluster.Commands.Nodes;

// The answers of the HTTP API of which commands read more than one or two members. docs/develop/http.md describes the members.

/// <summary>The answer of <c>/cluster/members</c>.</summary>
internal sealed record ClusterAnswer(string Node, Member[] Members, Member[] Left)
{
    /// <summary>The members of the ring, and the nodes that have left it.</summary>
    public IEnumerable<Member> All => Members.Concat(Left).OrderBy(node => node.Name, StringComparer.Ordinal);
}

/// <summary>When the cluster removes an unreachable member, or which guard holds that back.</summary>
internal sealed record RemovalAnswer(long DueInMs, string? HeldBy, string Sentence);

/// <summary>A node as another one sees it.</summary>
internal sealed record Member(string Name, bool Reachable = true, bool Self = false)
{
    public int Weight { get; init; } = 100;

    public string Zone { get; init; } = string.Empty;

    /// <summary>Null in a cluster without regions.</summary>
    public string? Region { get; init; }

    /// <summary><c>member</c>, or <c>left</c> if it has left the ring.</summary>
    public string Standing { get; init; } = "member";

    /// <summary>Null unless it is unreachable, in the region of the answering node, and <c>remove-dead-after</c> is set.</summary>
    public RemovalAnswer? Removal { get; init; }

    /// <summary>Its HTTP address; null if it has not reported one.</summary>
    public string? Http { get; init; }

    /// <summary>What it shows at <c>/health/live</c>; null if the answering node cannot forward requests to it.</summary>
    public string? Tag { get; init; }

    /// <summary>Its address for other nodes; null if it is not known.</summary>
    public string? Remote { get; init; }

    public string? Version { get; init; }

    /// <summary>Features that older versions lack.</summary>
    public string[] Capabilities { get; init; } = [];

    /// <summary>Null if it never reported its load.</summary>
    public MemberLoad? Load { get; init; }

    /// <summary>How long the answering node has not reached it; null if that is not known.</summary>
    public long? UnreachableMs { get; init; }

    /// <summary>Older nodes do not say that, but they get a load report from each member every few seconds.</summary>
    public long? AwayMs => UnreachableMs ?? Load?.AgeMs;

    public AkkaStatus Akka { get; init; } = new("up", true);
}

/// <summary>The load of a member.</summary>
/// <param name="AgeMs">How long ago the member reported it.</param>
internal sealed record MemberLoad(long AgeMs);

/// <summary>The status of a node in Akka.Cluster. The data does not depend on it.</summary>
internal sealed record AkkaStatus(string Status, bool Reachable);

/// <summary>The answer of <c>/cluster/members/NAME/handoff</c>.</summary>
internal sealed record HandoffAnswer(string Standing, string RingVersion, HandoffAmount Outgoing, HandoffAmount Incoming);

/// <summary>What has to move.</summary>
internal sealed record HandoffAmount(long Replicas, long Keys);

/// <summary>The answer of <c>/cluster/entropy</c>.</summary>
internal sealed record EntropyAnswer(long Dots, bool Synced, RepairStatus Repair, HintStatus Hints, Replica[] Replicas)
{
    public RegionPair[] Regions { get; init; } = [];

    public DroppedIdempotencyKeys? DroppedIdempotencyKeys { get; init; }
}

/// <summary>Writes that a node has applied without their idempotency keys since its start, and the last of them.</summary>
internal sealed record DroppedIdempotencyKeys(long Count, string LastKey, long SecondsAgo);

/// <summary>The synchronizations of a node.</summary>
internal sealed record RepairStatus(long Running, long Due, long BytesPerSecond);

/// <summary>The hints that a node keeps: writes for nodes that are away.</summary>
internal sealed record HintStatus(bool Paused = false, long Bytes = 0, long KeysDropped = 0, long Refused = 0);

/// <summary>One replica of a partition.</summary>
internal sealed record Replica(bool Primary = true, bool Synced = true)
{
    public int N { get; init; }

    public int Partition { get; init; }

    public bool Voter { get; init; } = true;

    public long LogEntries { get; init; }

    public long LogBytes { get; init; }

    public long UnsettledBytes { get; init; }

    public long HintDots { get; init; }

    public double HintAgeSeconds { get; init; }

    /// <summary>The full transfer that it receives; null if there is none.</summary>
    public Transfer? Transfer { get; init; }

    /// <summary>The other nodes that hold the partition.</summary>
    public ReplicaPeer[] Peers { get; init; } = [];
}

/// <summary>A full transfer, and how many keys have arrived.</summary>
internal sealed record Transfer(string From, long Keys);

/// <summary>How a replica differs from the one on another node.</summary>
internal sealed record ReplicaPeer(string Node, bool Reachable, long DotsLacking, long DotsAhead = 0, double OldestAgeSeconds = 0);
