using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards;

/// <summary>Lists keys and buckets: one partition after another, from every reachable node, each name once.</summary>
/// <remarks>Other regions are asked only if no primary of the own one has answered, or if one of them is still being filled.</remarks>
internal sealed class Listing(ShardContext shard, HostedReplicas replicas, SlicedWork work)
{
    private const int NamesBytesMax = 48 << 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // After this time, nobody waits for the names in a partition any more.
    private static readonly TimeSpan WalkTimeMax = TimeSpan.FromMinutes(1);

    private readonly List<RunningList> _running = [];

    public int Count => _running.Count;

    /// <summary>A client of this node lists the keys of a bucket, or the buckets of a type, in all partitions or in one.</summary>
    public void Begin(IListReply reply, int n, string type, string? bucket, int? partition)
    {
        var list = new RunningList(reply, n, type, bucket)
            { Partition = (partition ?? shard.Index) - shard.Count, LastPartition = partition };
        _running.Add(list);
        Continue(list);
    }

    /// <summary>Another node requests the names in this node's replica.</summary>
    public void Answer(NodeName from, ReplicaAddress address, CoordinationMessage.ListNames question)
    {
        if (shard.View.Ring.Regions.Length > 1 && !IsUpToDate(address))
            shard.Effects.Send(from, address, new CoordinationMessage.NotTaken(question.Call, RefusalReason.NotSynced));
        FindNames(address, question, answer => shard.Effects.Send(from, address, answer), isWanted: () => true);
    }

    /// <summary>A node reports, before its names, that it may lack some.</summary>
    public void NotTaken(NodeName from, ulong call)
    {
        if (_running.Find(list => list.Call == call) is { } list) list.IsRegionBehind |= shard.IsPrimary(list.Address, from);
    }

    public void Received(NodeName from, CoordinationMessage.NamesListed answer)
    {
        if (_running.Find(list => list.Call == answer.Call) is not { } list) return;
        Deliver(list, answer.Names);
        list.EndsAt = shard.Now + Patience;
        list.HasPrimary |= answer.IsLast && shard.IsPrimary(list.Address, from);
        if (answer.IsLast && list.Open.Remove(from)) Continue(list);
    }

    public void Tick()
    {
        foreach (var list in _running.Where(list => list.EndsAt <= shard.Now).ToArray())
        {
            // Nodes that do not answer are left out. Either the others have the same names, or no reachable node has them.
            list.Open.Clear();
            Continue(list);
        }
    }

    private void Continue(RunningList list)
    {
        if (list.Open.Count == 0 && (list.IsRegionBehind || !list.HasPrimary))
        {
            Ask(list, list.OtherRegions);
            list.OtherRegions = [];
        }

        if (list.Open.Count > 0) return;
        if (list.Call != 0 && !list.HasPrimary) list.Reply.Add(null);
        list.Partition += shard.Count;
        if (list.Partition >= shard.View.Ring.PartitionCount || list.Partition > list.LastPartition)
        {
            _running.Remove(list);
            list.Reply.End();
            return;
        }

        var regions = shard.View.Ring.PreferenceList(list.Partition).RegionsFor(shard.Self).ToArray();
        (list.Call, list.HasPrimary, list.OtherRegions) = (shard.NextNumber(), false, [.. regions.Skip(1).SelectMany(nodes => nodes)]);
        list.IsRegionBehind = shard.IsPrimary(list.Address, shard.Self) && !IsUpToDate(list.Address);
        list.Seen.Clear();
        Ask(list, regions.FirstOrDefault([]));
        list.Open.Add(shard.Self);
        var question = list.Question;
        FindNames(list.Address, question, answer => Received(shard.Self, answer), isWanted: () => list.Call == question.Call);
    }

    private void Ask(RunningList list, IEnumerable<NodeName> nodes)
    {
        list.EndsAt = shard.Now + Patience;
        list.Open.UnionWith(nodes.Where(shard.Reachable.Contains));
        foreach (var node in list.Open) shard.Effects.Send(node, list.Address, list.Question);
    }

    private bool IsUpToDate(ReplicaAddress address) => replicas.Find(address)?.Protocol.Role is { IsPrimary: true, IsUpToDate: true };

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
            if (replicas.Find(address) is { } hosted) await hosted.Replica.FindKeys(prefix.ToArray(), Add, GoesOn, slicer);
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

        public ReplicaAddress Address => new(n, Partition);

        /// <summary>The number of the request for the current partition; 0 before the first.</summary>
        public ulong Call { get; set; }

        /// <summary>True once a primary of the partition has answered completely. Names that it lacks need not exist.</summary>
        public bool HasPrimary { get; set; }

        /// <summary>Nodes that have not answered completely.</summary>
        public HashSet<NodeName> Open { get; } = [];

        public HashSet<string> Seen { get; } = new(StringComparer.Ordinal);

        /// <summary>The members of other regions, until they are asked.</summary>
        public NodeName[] OtherRegions { get; set; } = [];

        /// <summary>True if a primary is not up to date.</summary>
        public bool IsRegionBehind { get; set; }

        public CoordinationMessage.ListNames Question => new(Call, Type, Bucket);

        public TimeSpan EndsAt { get; set; }
    }
}
