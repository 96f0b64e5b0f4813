using System.Collections.Immutable;
using System.Globalization;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks the memory, disks, certificates and access of the nodes.</summary>
internal static class MachineChecks
{
    private const long FullBelowBytes = 16 << 20;

    private static readonly TimeSpan CertificateMin = TimeSpan.FromDays(10);
    private static readonly TimeSpan CertificateSoon = TimeSpan.FromDays(3);
    private static readonly TimeSpan LossShownFor = TimeSpan.FromDays(7);

    public static ImmutableArray<Check> All { get; } =
    [
        new("disk-fails", "Every node can write to its disk.", DiskFails),
        new("disk-full", "Every disk has at least 10 % or 20 GiB free, whichever is less.", DiskFull),
        new("node-slow", $"Every node writes to its disk within {Headroom.SlowWriteMs} ms, and its shards answer within 1 s.", Slow),
        new("memory-short", $"Every node uses at most {Headroom.MemoryPercentMax} % of its memory.", MemoryShort),
        new("log-shortened", "No node's SQLite or PostgreSQL database has lost committed writes in the last 7 days.", LogShortened),
        new("certificate-ends", "The HTTPS certificate of every node is valid for at least 10 more days.", Certificates),
        new("open", "No node has turned authentication off with the setting 'open'.", Open),
    ];

    private static IEnumerable<Finding> DiskFails(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        where node.DiskFails
        let disk = node.Self!.Disk
        select new Finding(
            "disk-fails", Gravity.Data, [node.Name],
            $"{node.Name} cannot write to its disk{(disk.FreeBytes < FullBelowBytes ? ", which is full" : string.Empty)}. {disk.Trouble}",
            "It still serves reads and passes writes on to other nodes. New writes have one copy fewer, and it does not vote on decisions.",
            $"On its machine: df -h {disk.Folder}; journalctl -k | grep -i 'i/o error'. With PostgreSQL, check the database server.",
            "The node recovers by itself as soon as the disk works again. "
                + "If the disk is broken, start a node with the same name on another disk.")
        {
            Headline = Headline(snapshot, node, one => one.DiskFails, party => new("disk", $"{party} cannot write to disk.")),
        };

    private static IEnumerable<Finding> DiskFull(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        where IsDiskShort(node)
        let disk = node.Self!.Disk
        select new Finding(
            "disk-full", Gravity.Service, [node.Name],
            $"The disk of {node.Name} is almost full: {Units.Bytes(disk.FreeBytes!.Value)} of {Units.Bytes(disk.TotalBytes!.Value)} "
                + $"are free.{ColdChecks.Describe(node)}",
            "When the disk is full, the node accepts no more writes. Other nodes accept them instead, and their disks fill faster.",
            $"Find out what uses the space: du -xh --max-depth=2 \"$(df --output=target {disk.Folder} | tail -n 1)\" | sort -h | tail",
            CanPassDataOn(snapshot)
                ? $"Give the node less data: gossip ring weight {node.Name} WEIGHT. Or start another node."
                : "Delete keys, give the node a larger disk, or add nodes until there are more nodes than copies.")
        {
            Headline = Headline(
                snapshot, node, IsDiskShort, party => new("disk-short", $"{party.With("is", "are")} running out of disk space.")),
        };

    /// <summary>With no more members than copies, each member has every key, whatever its weight.</summary>
    private static bool CanPassDataOn(ClusterSnapshot snapshot) => snapshot.Types.Any(type => type.NVal < snapshot.Members.Count());

    private static bool IsDiskShort(NodeSnapshot node) =>
        node.Self?.Disk is { Trouble.Length: 0, FreeBytes: { } free, TotalBytes: { } total } && Headroom.IsDiskShort(free, total);

    private static IEnumerable<Finding> Slow(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        where node.IsMember && (HasSlowDisk(node) || IsStalled(node))
        select HasSlowDisk(node) ? SlowDisk(snapshot, node) : Stalled(snapshot, node);

    // A disk that is slower still refuses writes, which is a finding of its own.
    private static bool HasSlowDisk(NodeSnapshot node) => node is { DiskFails: false, Service.SlowWriteMs: not null };

    private static bool IsStalled(NodeSnapshot node) => node.Service.Stalled && !HasSlowDisk(node);

    private static Finding SlowDisk(ClusterSnapshot snapshot, NodeSnapshot node) => new(
        "node-slow", Gravity.Service, [node.Name],
        $"{node.Name} is slow: a write to its disk takes {Units.Duration(TimeSpan.FromMilliseconds(node.Service.SlowWriteMs!.Value))}.",
        "Writes that its own clients send can wait that long. So do all writes that need its copy, for example if another node fails.",
        "On its machine, check the disk and the programs that use it: iostat -x 1. With PostgreSQL, check the database server.",
        $"If the disk stays slow, remove the node: gossip cluster leave {node.Name} --wait")
    {
        Impact = Impact.Delays,
        Headline = Headline(snapshot, node, HasSlowDisk, party => new("slow", $"Writes to {party} are delayed by a slow disk.")),
    };

    private static Finding Stalled(ClusterSnapshot snapshot, NodeSnapshot node) => new(
        "node-slow", Gravity.Service, [node.Name], $"{node.Name} is slow: a shard needs more than a second to answer.",
        "Requests for the keys of that shard wait that long.",
        "On its machine, check whether the process lacks CPU time or is swapped out: top")
    {
        Impact = Impact.Delays,
        Headline = Headline(snapshot, node, IsStalled, party => new("stalled", $"Requests to {party} are delayed.")),
    };

    private static IEnumerable<Finding> MemoryShort(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        where IsMemoryShort(node) || node.Service.MemoryIsFull
        let isFull = node.Service.MemoryIsFull
        select new Finding(
            "memory-short", Gravity.Service, [node.Name],
            isFull ? $"The memory of {node.Name} is full." : $"{node.Name} uses {node.Self!.MemoryPercent} % of its memory.",
            "When a node uses 75 % of its memory, it refuses writes that add data. Reads and deletes still work. "
                + "Keys of bucket types with evict, such as cache entries, may be deleted right after they are written.",
            CanPassDataOn(snapshot)
                ? "Delete keys, give the node more memory, or start another node. "
                    + $"To give it less data: gossip ring weight {node.Name} WEIGHT"
                : "Delete keys, give the node more memory, or add nodes until there are more nodes than copies.")
        {
            Headline = isFull
                ? Headline(snapshot, node, one => one.Service.MemoryIsFull, party =>
                    new("memory", $"{party.With("has", "have")} too little free memory."))
                : Headline(snapshot, node, IsMemoryShort, party =>
                    new("memory-short", $"{party.With("is", "are")} running out of memory.")),
        };

    private static bool IsMemoryShort(NodeSnapshot node) =>
        node is { Service.MemoryIsFull: false, Self.MemoryPercent: > Headroom.MemoryPercentMax };

    /// <summary>All members with the same trouble share one headline. A node that has left the ring gets none.</summary>
    private static Statement? Headline(
        ClusterSnapshot snapshot, NodeSnapshot node, Func<NodeSnapshot, bool> hasTrouble, Func<Party, Statement> say) =>
        node.IsMember ? say(Party.Of(snapshot.Members.Where(hasTrouble))) : null;

    private static IEnumerable<Finding> LogShortened(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        let age = snapshot.At + node.Clock.Offset - node.Self!.LogShortenedAt
        where age < LossShownFor
        select new Finding(
            "log-shortened", Gravity.Data, [node.Name],
            $"The log of {node.Name} became shorter {Units.Duration(age.Value)} ago: its database lost writes that it had confirmed.",
            "Other nodes have sent it the writes that they had. Writes that only this database had are lost.",
            "Check whether PostgreSQL crashed with fsync off, failed over to a standby that lagged, or was restored from a backup.",
            $"To end this finding, delete the file log-shortened in {node.Self!.Disk.Folder}.");

    private static IEnumerable<Finding> Certificates(ClusterSnapshot snapshot)
    {
        var now = snapshot.Now;
        var near = snapshot.Answering.Where(node => node.Self!.CertificateEnd - now < CertificateMin).OrderBy(node => node.Self!.CertificateEnd).ToArray();
        if (near.Length == 0) yield break;
        var first = near[0].Self!.CertificateEnd!.Value;
        yield return new Finding(
            "certificate-ends", first - now < CertificateSoon ? Gravity.Service : Gravity.Care, Names(near.Select(node => node.Name)),
            Ends(near, end => end <= now ? string.Create(CultureInfo.InvariantCulture, $"expired at {end:u}") : $"expires in {Units.Duration(end - now)}, at {end.ToString("u", CultureInfo.InvariantCulture)}"),
            "Clients and other nodes refuse HTTPS connections to a node whose certificate has expired.",
            "Replace the files that --http-certificate and --http-key name. The node uses new files within a minute.");
    }

    private static IEnumerable<Finding> Open(ClusterSnapshot snapshot)
    {
        var open = Names(snapshot.Answering.Where(node => node.Self!.Open).Select(node => node.Name));
        if (open.IsEmpty) yield break;
        yield return new Finding(
            "open", Gravity.Care, open, $"Everybody who reaches {List(open)} may read and change all data: the setting 'open' is on.",
            "That is safe only in a network in which you trust everybody.",
            "Create a secret with 'gossip secret', set GOSSIPCLUSTER__CLUSTER_SECRET to it on every node, remove GOSSIPCLUSTER__OPEN, and give each client a token: gossip token create NAME PERMISSION");
    }

    private static string Ends(NodeSnapshot[] nodes, Func<DateTimeOffset, string> say) =>
        $"The certificate of {string.Join("; that of ", nodes.Select(node => $"{node.Name} {say(node.Self!.CertificateEnd!.Value)}"))}.";
}
