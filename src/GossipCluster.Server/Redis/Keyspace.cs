using System.Globalization;
using System.Text;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Settings;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Runs Redis commands on the store.</summary>
internal sealed class Keyspace(NodeStore store, ClusterDirectory directory, HttpOptions options, MemoryRoom memory, TimeProvider clock)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<SchemaReply>> _creations = new(StringComparer.Ordinal);

    public NodeStatus Status => store.Status;

    public int PartitionCount => directory.View.Ring.PartitionCount;

    public string EvictionPolicy => directory.Find(BucketType.Redis.Name) is { Properties.Evict: true } ? "volatile-ttl" : "noeviction";

    /// <summary>As in <c>/cluster/self</c>; null while the node is in no cluster.</summary>
    public string? ClusterId => directory.Table.Find(MetadataName.Cluster) is { } entry
        ? ClusterFacts.FromValue(entry.Value.Span)?.Id.ToString("x16", CultureInfo.InvariantCulture)
        : null;

    /// <summary>The time to live of keys that are written without one; null if they do not expire.</summary>
    public TimeSpan? DefaultTimeToLive =>
        directory.Find(BucketType.Redis.Name)?.Properties.TimeToLive is { } time && time != TimeToLive.Never ? time : null;

    private static RedisCommandException Incomplete => new("TRYAGAIN Some keys have no reachable copy, so the list would be incomplete.");

    public bool RefusesMultiKey(string bucket) =>
        directory.Find(BucketType.Redis.Name) is { } type && directory.PropertiesOf(type, bucket).RefusesMultiKey;

    /// <summary>Runs the calls of different keys at the same time, and gives them their replies.</summary>
    /// <returns>Whether a decision was refused; null if no group had to decide.</returns>
    public async ValueTask<bool?> RunAsync(
        string bucket, KeyGroup[] groups, TimeSpan timeout, bool waitsForMajority, IRequestSource? source = null)
    {
        var (startedAt, isRefused) = (clock.GetTimestamp(), default(bool?));
        while (true)
        {
            WriteCommand[]? commands = null;
            var offered = TypeOf(groups is [{ IsAtomic: true }]);
            var replies = directory.Find(offered.Name) is null && await CreateTypeAsync(offered, Left()) is { } noType
                ? Enumerable.Repeat(noType, groups.Length).ToArray()
                : await new OnLoop<WriteReply[]>(
                    store.WriteAllAsync(commands = Admit(offered, bucket, ref groups, Left(), waitsForMajority, source)),
                    options.AnswersOnLoop);
            List<KeyGroup>? again = null;
            for (var i = 0; i < groups.Length; i++)
            {
                // A plain request, or one that no shard has begun, is offered again while there is time for a certain result.
                var (isUnavailable, decides) = (IsWorthRetry(replies[i]), commands?[i].Deciding == Deciding.Always);
                var isUndecided = replies[i] is WriteReply.Unavailable { IsUndecided: true };
                if (isUnavailable && !isUndecided && (waitsForMajority || !decides) && Left() >= (timeout / 8) + RetryPause)
                {
                    (again ??= []).Add(groups[i]);
                    continue;
                }

                groups[i].Complete(replies[i]);
                if (decides) isRefused = isRefused == true || (isUnavailable && Status.IsReady);
            }

            if (again is null) return isRefused;
            groups = [.. again];
            await Task.Delay(RetryPause, clock);
        }

        TimeSpan Left() => TimeSpan.FromMilliseconds(Math.Max(1, (timeout - clock.GetElapsedTime(startedAt)).TotalMilliseconds));
    }

    /// <summary>The partitions in which a database can have keys.</summary>
    public IEnumerable<int> PartitionsOf(string bucket, bool isAtomic) => isAtomic
        ? [directory.View.Ring.PartitionOf(Key.OfAtomicBucket(BucketType.RedisAtomic.Name, bucket).PlacementHash)]
        : Enumerable.Range(0, PartitionCount);

    /// <summary>The keys in a partition. One that was just deleted may be among them.</summary>
    public async Task<List<ReadOnlyMemory<byte>>> ListAsync(
        string bucket, int partition, PartitionWalk walk, CancellationToken cancel, bool isAtomic = false)
    {
        var keys = new List<ReadOnlyMemory<byte>>();
        if (!Status.IsReady) throw Incomplete;
        await foreach (var part in store.NamesInAsync(TypeOf(isAtomic).Name, bucket, partition, walk, cancel))
        {
            keys.AddRange((part ?? throw Incomplete).Select(name => RedisText.FromStored(Encoding.UTF8.GetBytes(name))));
        }

        return keys;
    }

    public async Task<IReadOnlyList<string>> DatabasesAsync(bool isAtomic, CancellationToken cancel)
    {
        if (isAtomic && directory.Find(BucketType.RedisAtomic.Name) is { IsRedis: false }) return [];
        return (Status.IsReady ? await store.BucketsAsync(TypeOf(isAtomic).Name, cancel) : null) ?? throw Incomplete;
    }

    private static bool IsWorthRetry(WriteReply reply) => reply is WriteReply.Unavailable { IsMemoryFull: false };

    private static BucketType TypeOf(bool isAtomic) => isAtomic ? BucketType.RedisAtomic : BucketType.Redis;

    /// <summary>Makes a command for the store of each group. Those that must not run fail, and are removed.</summary>
    private WriteCommand[] Admit(
        BucketType offered, string bucket, ref KeyGroup[] groups, TimeSpan timeout, bool waitsForMajority, IRequestSource? source)
    {
        var type = directory.Find(offered.Name)!;
        var properties = directory.PropertiesOf(type, bucket);
        var badType = Resolve(type, properties.Quorums, out var read, out var write);
        var commands = new WriteCommand[groups.Length];
        var count = 0;
        var isShort = !memory.TakesData;
        foreach (var group in groups)
        {
            if (isShort && group.Grows) group.Fail(RedisMemory.RefusalIn(memory).Message);
            else if (badType is not null) group.Fail($"ERR {badType}");
            else if (group.IsAtomic) commands[count++] = CommandOf(Key.OfAtomicBucket(type.Name, bucket), group);
            else if (!Key.TryCreate(type.Name, bucket, group.Key, out var key, out var badKey)) group.Fail($"ERR {badKey}");
            else commands[count++] = CommandOf(key, group);
        }

        if (count == groups.Length) return commands;
        groups = Array.FindAll(groups, group => !group.HasFailed);
        return commands[..count];

        WriteCommand CommandOf(Key key, KeyGroup group) =>
            new(key, DataType.Map, group.ToOperation(read.R), group.OnlyReads ? write with { Pw = 0, NodeConfirms = 0 } : write)
            {
                Timeout = timeout,
                Source = source,
                Deciding = properties.DecidesAll ? Deciding.Always : group.Deciding,
                WaitsForMajority = waitsForMajority || (group.Deciding == Deciding.IfPossible && !properties.DecidesAll),
                TimeToLive = new TimeToLive(type.Properties.TimeToLive),
            };
    }

    /// <returns>Null, or why no command can run in this bucket.</returns>
    private static string? Resolve(BucketType type, QuorumProperties quorums, out ReadQuorum read, out WriteQuorum write)
    {
        var errors = new List<QuorumError>();
        _ = ReadQuorum.TryResolve(type.N, QuorumParameters.None, quorums, errors, out read);
        _ = WriteQuorum.TryResolve(type.N, QuorumParameters.None, quorums, errors, out write);
        write = write with { InAllRegions = type.Properties.WaitsForRegions };
        if (type.IsRedis) return errors is [var error, ..] ? error.Sentence : null;
        var atomic =
            type.Name == BucketType.RedisAtomic.Name ? ", and to be atomic" : type.IsAtomic ? ", and not to be atomic" : string.Empty;
        return $"This cluster has a bucket type '{type.Name}' for other data. "
            + $"Redis clients need it to have the data type map and the property ttl{atomic}.";
    }

    /// <summary>The type is not built in, because a cluster without Redis clients may have another one with its name.</summary>
    /// <returns>Null if the type exists now.</returns>
    private async Task<WriteReply?> CreateTypeAsync(BucketType type, TimeSpan timeout)
    {
        if (Status is { IsReady: false } status) return new WriteReply.Unavailable(status.RecoveryProgress, RetryPause);
        Task<SchemaReply> creation;
        lock (_gate)
        {
            if (directory.Find(type.Name) is not null) return null;
            if (_creations.GetValueOrDefault(type.Name) is not { IsCompleted: false })
                _creations[type.Name] = directory.PutTypeAsync(type, default).AsTask();
            creation = _creations[type.Name];
        }

        await ((Task)creation).WaitAsync(timeout / 2, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (directory.Find(type.Name) is not null) return null;
        var refusal = creation.IsCompleted ? (await creation).Refusal : null;
        return new WriteReply.Unavailable(refusal ?? $"The disk has not stored the bucket type '{type.Name}' yet.", RetryPause);
    }
}
