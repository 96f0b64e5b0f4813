using System.Globalization;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>Finds a moment at which a replica has only whole transactions of its atomic buckets, so that a backup can copy it.</summary>
/// <remarks>
/// A sync brings single keys, so it can bring half of a transaction. The clock of a deciding read ends between two transactions, and so
/// does that of each commit. The replica is whole once it has all of such an <em>end</em>, and no change of the type beyond it.
/// </remarks>
internal sealed class BucketCut(ShardContext shard, HostedReplica hosted, KeyRequests requests)
{
    private const int EndsMax = 256;

    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);
    private static readonly Operation Nothing = new AtomicBatch(DataType.Map, steps: []);

    private readonly Dictionary<string, Progress> _types = shard.View.AtomicTypes
        .Where(type => type.N == hosted.Address.N && BucketRules.In(hosted.Replica.Options).ExportsWaitForCut)
        .ToDictionary(type => type.Name, _ => new Progress(), StringComparer.Ordinal);

    /// <summary>True if the durable state may be copied now.</summary>
    public bool IsReached => _types.Values.All(type => type.HasNoMajority || IsWhole(type));

    /// <summary>True if a type has no majority. A copy that may be torn is then better than none.</summary>
    public bool IsUnconfirmed => _types.Values.Any(type => type.HasNoMajority);

    /// <summary>Reads each type for which no known end can fit.</summary>
    public void Continue()
    {
        foreach (var (name, type) in _types)
        {
            if (type.HasNoMajority || type.IsReading || shard.Now < type.ReadsAt || IsWhole(type)) continue;

            type.IsReading = true;
            type.ReadsAt = shard.Now + AskAgainAfter;
            requests.Begin(type, ReadOf(name), hosted.Address, trace: null);
        }
    }

    /// <summary>A proposer has sent a request to this replica.</summary>
    public void Note(VoteRequest request)
    {
        if (request is { Step: VoteStep.Commit, Ballot.Slot: { } chosen } && _types.TryGetValue(request.Ballot.Type, out var type))
            type.AddEnd(request.Basis.Union(chosen.Dots));
    }

    /// <summary>A batch of the replica is durable.</summary>
    public void Note(Batch batch)
    {
        // A transfer does not say which keys it has changed.
        foreach (var name in batch.IsAlone ? _types.Keys.ToArray() : []) _types[name] = new Progress();
        foreach (var entry in batch.LogEntries.Where(entry => entry.Key.IsAtomic))
        {
            if (_types.TryGetValue(entry.Key.Type, out var type)) entry.AddDotsTo(type.Arrived, hosted.Replica.Table);
        }
    }

    /// <summary>The first read covers what the replica had before, which <see cref="Progress.Arrived"/> lacks.</summary>
    private bool IsWhole(Progress type)
    {
        var replica = hosted.Replica;
        if (type.FirstRead is not { } first || !replica.HasAll(first)) return false;

        var later = replica.Resolve(type.Arrived.ToSet()).Except(replica.Resolve(first));
        return type.Ends.Any(end => replica.HasAll(end) && replica.Resolve(end).Dominates(later));
    }

    /// <summary>Any bucket of the partition will do, because all buckets of a type have one proposer there.</summary>
    private WriteCommand ReadOf(string type)
    {
        var bucket = Enumerable.Range(0, int.MaxValue)
            .Select(number => Key.OfAtomicBucket(type, number.ToString(CultureInfo.InvariantCulture)))
            .First(key => shard.View.Ring.PartitionOf(key.PlacementHash) == hosted.Address.Partition);
        _ = WriteQuorum.TryResolve(hosted.Address.N, QuorumParameters.None, QuorumProperties.Standard, [], out var quorum);
        return new WriteCommand(bucket, DataType.Map, Nothing, quorum) { Deciding = Deciding.Always, TimeToLive = null };
    }

    private sealed class Progress : IReply<WriteReply>
    {
        /// <summary>The dots of the type's keys that have become durable since the first read began.</summary>
        public DotSet.Builder Arrived { get; } = new();

        public Queue<DotSet> Ends { get; } = [];

        public DotSet? FirstRead { get; private set; }

        public bool HasNoMajority { get; private set; }

        public bool IsReading { get; set; }

        public TimeSpan ReadsAt { get; set; }

        public void AddEnd(DotSet end)
        {
            Ends.Enqueue(end);
            if (Ends.Count > EndsMax) Ends.Dequeue();
        }

        public void Send(WriteReply reply)
        {
            IsReading = false;
            HasNoMajority = reply is not WriteReply.Written;
            if (reply is not WriteReply.Written read) return;

            FirstRead ??= read.Clock;
            AddEnd(read.Clock);
        }
    }
}
