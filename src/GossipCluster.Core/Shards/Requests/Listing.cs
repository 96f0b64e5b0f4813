using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Lists keys and buckets: one partition after another, from the reachable nodes that hold it, each name once.</summary>
/// <remarks>Other regions are asked only if no primary of the own one has answered, or if one of them is still being filled.</remarks>
internal sealed class Listing(ShardContext shard, HostedReplicas replicas, SlicedWork work, Inquiries inquiries) : ShardPart
{
    private const int NamesBytesMax = 48 << 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // A member without an inventory is asked for each partition.
    private static readonly RoundTerms InventoryTerms = new() { Patience = TimeSpan.FromSeconds(1) };

    // After this time, nobody waits for the names in a partition any more.
    private static readonly TimeSpan WalkTimeMax = TimeSpan.FromMinutes(1);

    private readonly List<RunningList> _running = [];

    public override bool IsBusy => _running.Count > 0;

    /// <summary>A client of this node lists the keys of a bucket, or the buckets of a type, in all partitions or in one.</summary>
    /// <remarks>Without a scope, a listing of one partition asks every member for its names.</remarks>
    public void Begin(IListReply reply, int n, string type, string? bucket, int? partition, ListingScope? scope = null)
    {
        var list = new RunningList(reply, n, type, bucket)
        {
            Partition = partition ?? shard.Index,
            LastPartition = partition,
            Scope = scope ?? (partition is null ? new ListingScope() : null),
        };
        _running.Add(list);
        BeginPartition(list);
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.ListNames>(Answer);
        routes.On<CoordinationMessage.NamesListed>((at, answer) => Received(at.From, answer));

        // A node reports, before its names, that it may lack some.
        routes.On<CoordinationMessage.NotTaken>((at, refusal) =>
            _running.Find(list => list.Call == refusal.Call)?.IsPrimaryBehind |= shard.IsPrimary(at.Replica, at.From));
    }

    public override void Tick()
    {
        foreach (var list in _running.ToArray()) Continue(list);
    }

    /// <summary>Another node requests the names in this node's replica.</summary>
    private void Answer(Arrival at, CoordinationMessage.ListNames question)
    {
        if (IsBehind(at.Replica))
            shard.Effects.Send(at.From, at.Replica, new CoordinationMessage.NotTaken(question.Call, RefusalReason.NotSynced));
        FindNames(at.Replica, question, answer => shard.Effects.Send(at.From, at.Replica, answer), isWanted: () => true);
    }

    private void Received(NodeName from, CoordinationMessage.NamesListed answer)
    {
        if (_running.Find(list => list.Call == answer.Call) is not { } list) return;
        Deliver(list, answer.Names);
        list.Round!.Prolong();
        if (!answer.IsLast) return;

        list.HasPrimary |= shard.IsPrimary(list.Address, from);
        list.Round.Receive(from, DotSet.Empty);
        Continue(list);
    }

    private void BeginPartition(RunningList list)
    {
        if (list.Partition >= shard.View.Ring.PartitionCount || list.Partition > list.LastPartition)
        {
            _running.Remove(list);
            list.Reply.End();
            return;
        }

        var regions = shard.View.Ring.PreferenceList(list.Partition).RegionsFor(shard.Self).ToArray();
        var region = regions.FirstOrDefault([]);
        list.Call = shard.NextNumber();
        list.AwaitsInventories = list.Scope?.IsCurrent(shard.View.Ring.Version, shard.Now) == false;
        if (list.AwaitsInventories)
        {
            AskForInventories(list, list.Scope!, region.Length > list.Address.N ? region : []);
            return;
        }

        list.HasPrimary = false;
        list.IsPrimaryBehind = IsBehind(list.Address);
        list.Farther = [.. regions.Skip(1).SelectMany(nodes => nodes)];
        list.Seen.Clear();
        var holders = region.Where(node => list.Scope?.MayHold(node, list.Address) != false);
        BeginRound(list, holders.Union([shard.Self]));
    }

    private void AskForInventories(RunningList list, ListingScope scope, IEnumerable<NodeName> members)
    {
        var call = list.Call;
        scope.StartOver(shard.View.Ring.Version, shard.Now);
        list.Round = new Round(shard, members.Except([shard.Self]), InventoryTerms, node => inquiries.Ask(node, Receive));
        Continue(list);

        void Receive(Inventory inventory)
        {
            if (list.Call != call || !list.Round!.Receive(inventory.Node, DotSet.Empty)) return;
            scope.Add(inventory);
            if (list.Round.HasEnded) Continue(list);
        }
    }

    private void BeginRound(RunningList list, IEnumerable<NodeName> nodes)
    {
        var question = list.Question;
        list.Round = new Round(shard, nodes, new RoundTerms { Patience = Patience }, Ask);
        Continue(list);

        void Ask(NodeName node)
        {
            if (node != shard.Self) shard.Effects.Send(node, list.Address, question);
            else FindNames(list.Address, question, answer => Received(node, answer), isWanted: () => list.Call == question.Call);
        }
    }

    /// <summary>Nodes that do not answer are left out. Either the others have the same names, or no reachable node has them.</summary>
    private void Continue(RunningList list)
    {
        if (!list.Round!.HasEnded)
        {
            list.Round.Continue();
            return;
        }

        if (list.AwaitsInventories)
        {
            BeginPartition(list);
            return;
        }

        if (list.Farther is [_, ..] farther && (list.IsPrimaryBehind || !list.HasPrimary))
        {
            list.Farther = [];
            BeginRound(list, farther);
            return;
        }

        if (!list.HasPrimary) list.Reply.Add(null);
        list.Partition += shard.Count;
        BeginPartition(list);
    }

    private bool IsBehind(ReplicaAddress address) => shard.View.HasRing && shard.IsPrimary(address, shard.Self)
        && replicas.Find(address)?.Protocol.Role is not { IsPrimary: true, IsUpToDate: true };

    private static void Deliver(RunningList list, IEnumerable<string> names)
    {
        string[] fresh = [.. names.Where(list.Seen.Add)];
        if (fresh.Length > 0) list.Reply.Add(fresh);
    }

    private void FindNames(ReplicaAddress address, CoordinationMessage.ListNames question, Action<CoordinationMessage.NamesListed> send, Func<bool> isWanted)
    {
        var prefix = new WireWriter(64);
        prefix.WritePrefixed(Encoding.UTF8.GetBytes(question.Type));
        if (question.Bucket is not null) prefix.WritePrefixed(Encoding.UTF8.GetBytes(question.Bucket));
        var buckets = new HashSet<string>(StringComparer.Ordinal);
        var (part, bytes, sentAt) = (new List<string>(), 0, shard.Now);
        work.AddWalk(Walk, shard.Now + WalkTimeMax);

        async Sliced Walk(Slicer slicer)
        {
            // Without a last part, the coordinator asks another node.
            if (replicas.Find(address) is { } hosted && !await hosted.Replica.FindKeys(prefix.ToArray(), Add, GoesOn, slicer)) return;
            Send(isLast: true);
        }

        bool GoesOn()
        {
            // Even an empty part shows that this node is still searching.
            if (shard.Now - sentAt >= Patience / 5) Send(isLast: false);
            return isWanted();
        }

        void Add(Key key)
        {
            var name = question.Bucket is null ? key.Bucket : key.Name;
            if (question.Bucket is null && !buckets.Add(name)) return;
            part.Add(name);
            if ((bytes += name.Length + 2) >= NamesBytesMax) Send(isLast: false);
        }

        void Send(bool isLast)
        {
            send(new CoordinationMessage.NamesListed(question.Call, part, isLast));
            (part, bytes, sentAt) = ([], 0, shard.Now);
        }
    }

    private sealed class RunningList(IListReply reply, int n, string type, string? bucket)
    {
        public IListReply Reply { get; } = reply;

        public string Type { get; } = type;

        /// <summary>The bucket whose keys are listed; null if buckets are listed.</summary>
        public string? Bucket { get; } = bucket;

        public int Partition { get; set; }

        public int? LastPartition { get; init; }

        public ListingScope? Scope { get; init; }

        /// <summary>True while the round asks for inventories, and not for names.</summary>
        public bool AwaitsInventories { get; set; }

        public ReplicaAddress Address => new(n, Partition);

        /// <summary>The number of the request for the current partition.</summary>
        public ulong Call { get; set; }

        /// <summary>True once a primary of the partition has answered completely. Names that it lacks need not exist.</summary>
        public bool HasPrimary { get; set; }

        /// <summary>A node has answered when it has sent its last name.</summary>
        public Round? Round { get; set; }

        public HashSet<string> Seen { get; } = new(StringComparer.Ordinal);

        /// <summary>The members of other regions, until they are asked.</summary>
        public NodeName[] Farther { get; set; } = [];

        /// <summary>True if a primary is not up to date.</summary>
        public bool IsPrimaryBehind { get; set; }

        public CoordinationMessage.ListNames Question => new(Call, Type, Bucket);
    }
}
