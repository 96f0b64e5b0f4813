using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Tests.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Membership;

/// <summary>Nodes that run <see cref="DeadNodeRemoval"/> in virtual time, one second at a step. It checks every removal.</summary>
/// <remarks>A node reaches those from which messages arrive, so a one-way cut gives two nodes different views.</remarks>
internal sealed class RemovalWorld
{
    public const int RemoveAfter = 10;
    public const int Copies = 3;

    // How long a node still counts as reachable after its last message.
    private const int Silence = 2;

    // Longer than a report may be on its way and count.
    private const int Outdated = 9;

    private readonly Random _random;
    private readonly int _partitions;
    private readonly RemovalRules _rules;
    private readonly List<(Node From, Node To, RemovalReport Report)> _reports = [];

    // Every entry that any node has written.
    private MetadataTable _all = MetadataTable.Empty;

    public RemovalWorld(IReadOnlyList<RingMember> members, int partitions = 16, int seed = 0, RemovalRules? rules = null)
    {
        _random = new Random(seed);
        _partitions = partitions;
        _rules = rules ?? RemovalRules.Standard;
        foreach (var member in members)
        {
            Assert.True(_all.TryAdd(member, mayReturn: false, member.Name, out var entry, out _));
            _all = _all.Merge(entry!);
        }

        Nodes = [.. members.Select(member => new Node(member, _all, _all.Ring(partitions)))];
        foreach (var node in Nodes) Start(node);
    }

    public IReadOnlyList<Node> Nodes { get; }

    /// <inheritdoc cref="RemovalView.IsLarge"/>
    public bool IsLarge { get; set; }

    public int ReportsSent { get; private set; }

    public int Now { get; private set; }

    /// <summary>The directions in which no message arrives.</summary>
    public HashSet<(Node From, Node To)> Cuts { get; } = [];

    /// <summary>The probability that a report, or an entry in one exchange of metadata, is lost.</summary>
    public double Loss { get; set; }

    /// <summary>The longest handoff after a change of the ring, in seconds.</summary>
    public int HandoffMax { get; set; }

    /// <summary>The memory of each partition. A node has 10,000 bytes, and needs 500 of them for itself.</summary>
    public long PartitionBytes { get; set; }

    /// <summary>Is called with the author of each removal, before any other node has the entry.</summary>
    public Action<Node>? OnRemoval { get; set; }

    public int Removals { get; private set; }

    public int Returns { get; private set; }

    public int Refutations { get; private set; }

    /// <summary>The guards that a removal has broken.</summary>
    public HashSet<RemovalGuard> Broken { get; } = [];

    public static RemovalWorld Of(int nodes) =>
        new([.. Enumerable.Range(1, nodes).Select(number => new RingMember(NodeName.Of($"n{number}")))]);

    /// <summary>Starts or restarts a node. Only its metadata survives.</summary>
    public void Start(Node node, bool removes = true)
    {
        node.Removal = new DeadNodeRemoval(node.Name, removes ? TimeSpan.FromSeconds(RemoveAfter) : null, _rules);
        node.StartedAt = Now;
        node.HeardAt.Clear();
    }

    public void Split(IReadOnlyCollection<Node> side)
    {
        foreach (var inside in side)
        {
            foreach (var outside in Nodes.Except(side)) Cuts.UnionWith([(inside, outside), (outside, inside)]);
        }
    }

    /// <summary>Writes an entry on one node.</summary>
    public void Write(Node node, MetadataEntry entry)
    {
        _all = _all.Merge(entry);
        Learn(node, node.Table.Merge(entry));
    }

    public void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Now++;
            foreach (var node in Nodes.Where(node => node.IsRunning)) Listen(node);
            DeliverReports();
            foreach (var node in Nodes.Where(node => node is { IsRunning: true })) Check(node);
        }
    }

    /// <summary>The guards that forbid a removal whatever the time, given the nodes that another one reaches.</summary>
    public IEnumerable<RemovalGuard> Forbidding(Node judge, Node dead)
    {
        var region = RegionOf(judge);
        var reached = region.Where(node => Reaches(judge, node)).ToList();
        if (reached.Count <= region.Count / 2) yield return RemovalGuard.Minority;
        if (region.Count - 1 < Copies) yield return RemovalGuard.TooFewMembers;
        if (!reached.Exists(node => node.Member.Zone == dead.Member.Zone)) yield return RemovalGuard.WholeZone;

        Assert.True(judge.Ring.TryWithout(dead.Name, out var after, out _));
        var shared = Enumerable.Range(0, _partitions).Where(partition => judge.Ring.PreferenceList(partition).IsPrimary(dead.Name, Copies));
        var lists = shared.SelectMany(partition => new[] { judge.Ring.PreferenceList(partition), after.PreferenceList(partition) });
        if (lists.Any(list => reached.Count(node => list.IsPrimary(node.Name, Copies)) < 2)) yield return RemovalGuard.PartitionMajority;
        if (region.Exists(node => node != dead && IsFilled(node, judge.Ring, after))) yield return RemovalGuard.Memory;
    }

    private bool IsFilled(Node node, Ring before, Ring after)
    {
        var held = Enumerable.Range(0, _partitions).Where(partition => after.IsPrimary(node.Name, partition, Copies)).ToList();
        return held.Exists(partition => !before.IsPrimary(node.Name, partition, Copies)) && 500 + (held.Count * PartitionBytes) > 7_000;
    }

    private Dictionary<NodeName, MemoryReport> MemoryFor(Node node) => PartitionBytes == 0
        ? []
        : MemoryEstimatorTests.ReportsOf(node.Ring, (_, _) => PartitionBytes, Copies);

    private List<Node> RegionOf(Node judge) =>
        [.. Nodes.Where(node => node.Member.Region == judge.Member.Region && judge.Ring.Contains(node.Name))];

    private bool Reaches(Node from, Node to) => from == to || (from.HeardAt.TryGetValue(to, out var at) && Now - at <= Silence);

    private bool Carries(Node from, Node to) => from.IsRunning && to.IsRunning && !Cuts.Contains((from, to));

    private void Listen(Node node)
    {
        foreach (var peer in Nodes.Where(peer => peer != node))
        {
            if (Now - node.HeardAt.GetValueOrDefault(peer, node.StartedAt) >= RemoveAfter) node.MissedForLong.Add(peer);
            if (!Reaches(node, peer)) node.HeardSince[peer] = Now;
            if (!Carries(peer, node)) continue;

            node.HeardAt[peer] = Now;
            if (peer.Table.Digest == node.Table.Digest || _random.NextDouble() < Loss) continue;
            var arrived = peer.Table.Entries.Where(_ => _random.NextDouble() >= Loss);
            Learn(node, arrived.Aggregate(node.Table, (table, entry) => table.Merge(entry)));
        }
    }

    private void Learn(Node node, MetadataTable table)
    {
        if (ReferenceEquals(table, node.Table)) return;
        node.Table = table;
        var ring = table.Ring(_partitions);
        if (ring.Version == node.Ring.Version) return;

        node.Ring = ring;
        node.MovesSince = Now;
        node.MovesUntil = Now + _random.Next(HandoffMax + 1);
    }

    private void DeliverReports()
    {
        foreach (var (from, to, report) in _reports)
        {
            if (Carries(from, to) && _random.NextDouble() >= Loss / 4) to.Removal!.Receive(from.Name, report, TimeSpan.FromSeconds(Now));
        }

        _reports.Clear();
    }

    private void Check(Node node)
    {
        var reachable = Nodes.Where(peer => peer != node && Reaches(node, peer)).Select(peer => peer.Name).ToHashSet();
        var view = new RemovalView(node.Table, node.Ring, [Copies], reachable)
        {
            IsMoving = Now < node.MovesUntil,
            DiskTakesWrites = node.DiskTakesWrites,
            IsLarge = IsLarge,
            Memory = MemoryFor(node),
            Unmeasured = [.. Nodes.Where(peer => peer.IsUnmeasured).Select(peer => peer.Name)],
        };
        foreach (var effect in node.Removal!.Check(view, TimeSpan.FromSeconds(Now))) Run(node, effect);
    }

    private void Run(Node node, RemovalEffect effect)
    {
        switch (effect)
        {
            case RemovalEffect.Send send:
                ReportsSent++;
                var report = RemovalReport.FromBytes(send.Report.ToBytes())!;
                _reports.AddRange(Nodes.Where(peer => send.To.Contains(peer.Name)).Select(peer => (node, peer, report)));
                break;
            case RemovalEffect.Announce line:
                node.Log.Add(line.Sentence);
                break;
            default:
                JudgeAndWrite(node, Assert.IsType<RemovalEffect.Write>(effect).Entry);
                break;
        }
    }

    private void JudgeAndWrite(Node author, MetadataEntry entry)
    {
        var subject = Nodes.FirstOrDefault(node => MetadataName.Ring(node.Name) == entry.Name);
        var isRemoval = subject is not null && subject != author;
        if (isRemoval) JudgeRemoval(author, subject!, entry);
        if (subject == author && author.Ring.Contains(author.Name)) Refutations++;
        if (subject == author && !author.Ring.Contains(author.Name))
        {
            Assert.True(Now >= author.MovesUntil, $"{author.Name} joined before it had handed off its data");
            Returns++;
        }

        Write(author, entry);
        if (isRemoval) OnRemoval?.Invoke(author);
    }

    private void JudgeRemoval(Node author, Node dead, MetadataEntry entry)
    {
        Removals++;
        Assert.Equal(author.Member.Region, dead.Member.Region);
        Broken.UnionWith(Forbidding(author, dead));
        var region = RegionOf(author);
        if (region.Count(node => node.MissedForLong.Contains(dead)) <= region.Count / 2) Broken.Add(RemovalGuard.Minority);

        var reached = region.Where(node => Reaches(author, node)).ToList();
        if (reached.Exists(node => node.IsRunning && Reaches(node, dead) && Now - node.HeardSince[dead] > Outdated))
            Broken.Add(RemovalGuard.Unconfirmed);
        if (reached.Exists(node => Now < node.MovesUntil && Now - node.MovesSince > Outdated)) Broken.Add(RemovalGuard.Handoff);

        var takesEffect = _all.StandingOf(dead.Name) == RingStanding.Member && entry.Beats(_all.Find(entry.Name));
        if (takesEffect && region.Exists(node => _all.StandingOf(node.Name) == RingStanding.Left)) Broken.Add(RemovalGuard.OtherRemoval);
    }

    internal sealed class Node(RingMember member, MetadataTable table, Ring ring)
    {
        public RingMember Member => member;

        public NodeName Name => member.Name;

        /// <summary>Null while the node is down.</summary>
        public DeadNodeRemoval? Removal { get; set; }

        public bool IsRunning => Removal is not null;

        public bool IsUnmeasured { get; set; }

        public bool DiskTakesWrites { get; set; } = true;

        public MetadataTable Table { get; set; } = table;

        public Ring Ring { get; set; } = ring;

        public List<string> Log { get; } = [];

        public int StartedAt { get; set; }

        public int MovesSince { get; set; }

        public int MovesUntil { get; set; }

        public Dictionary<Node, int> HeardAt { get; } = [];

        public Dictionary<Node, int> HeardSince { get; } = [];

        /// <summary>The nodes that it has once missed for <see cref="RemoveAfter"/>.</summary>
        public HashSet<Node> MissedForLong { get; } = [];

        public void Kill() => Removal = null;
    }
}
