using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards;

/// <summary>Lists keys and buckets: one partition after another, from every reachable node, each name once.</summary>
internal sealed class Listing(ShardContext shard, HostedReplicas replicas)
{
    private const int NamesBytesMax = 48 << 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly List<RunningList> _running = [];

    public int Count => _running.Count;

    /// <summary>A client of this node lists the keys of a bucket, or the buckets of a type, in all partitions or in one.</summary>
    public void Begin(ulong request, int n, string type, string? bucket, int? partition)
    {
        var list = new RunningList(request, n, type, bucket) { Partition = (partition ?? shard.Index) - shard.Count, LastPartition = partition };
        _running.Add(list);
        Continue(list);
    }

    /// <summary>Another node requests the names in this node's replica.</summary>
    public void Answer(NodeName from, ReplicaAddress address, CoordinationMessage.ListNames question)
    {
        foreach (var part in NamesOf(address, question.Type, question.Bucket)) shard.Effects.Send(from, address, new CoordinationMessage.NamesListed(question.Call, part, false));
        shard.Effects.Send(from, address, new CoordinationMessage.NamesListed(question.Call, [], true));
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
        while (list.Open.Count == 0)
        {
            if (list.Call != 0 && !list.HasPrimary) shard.Effects.ReplyPart(list.Request, null);
            list.Partition += shard.Count;
            if (list.Partition >= shard.View.Ring.PartitionCount || list.Partition > list.LastPartition)
            {
                _running.Remove(list);
                shard.Effects.Reply(list.Request, null);
                return;
            }

            list.Call = shard.NextNumber();
            list.HasPrimary = shard.IsPrimary(list.Address, shard.Self);
            list.Seen.Clear();
            list.EndsAt = shard.Now + Patience;
            list.Open.UnionWith(shard.Reachable.Where(shard.View.Ring.Contains));
            foreach (var node in list.Open) shard.Effects.Send(node, list.Address, new CoordinationMessage.ListNames(list.Call, list.Type, list.Bucket));
            foreach (var part in NamesOf(list.Address, list.Type, list.Bucket)) Deliver(list, part);
        }
    }

    private void Deliver(RunningList list, IEnumerable<string> names)
    {
        string[] fresh = [.. names.Where(list.Seen.Add)];
        if (fresh.Length > 0) shard.Effects.ReplyPart(list.Request, fresh);
    }

    private IEnumerable<List<string>> NamesOf(ReplicaAddress address, string type, string? bucket)
    {
        if (replicas.Find(address) is not { } hosted) yield break;
        var prefix = new WireWriter(64);
        prefix.WritePrefixed(Encoding.UTF8.GetBytes(type));
        if (bucket is not null) prefix.WritePrefixed(Encoding.UTF8.GetBytes(bucket));
        var start = prefix.ToArray();
        var buckets = new HashSet<string>(StringComparer.Ordinal);
        var part = new List<string>();
        var bytes = 0;
        foreach (var key in hosted.Replica.Keys)
        {
            if (!key.Flat.StartsWith(start)) continue;
            var name = bucket is null ? key.Bucket : key.Name;
            if (bucket is null && !buckets.Add(name)) continue;
            part.Add(name);
            bytes += name.Length + 2;
            if (bytes < NamesBytesMax) continue;
            yield return part;
            (part, bytes) = ([], 0);
        }

        if (part.Count > 0) yield return part;
    }

    private sealed class RunningList(ulong request, int n, string type, string? bucket)
    {
        public ulong Request { get; } = request;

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

        public TimeSpan EndsAt { get; set; }
    }
}
