using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Redis;

/// <summary>Runs Redis commands on the store.</summary>
internal sealed class Keyspace(NodeStore store, ClusterDirectory directory, HttpOptions options, MemoryRoom memory, TimeProvider clock)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private Task? _creation;

    public NodeStatus Status => store.Status;

    public int PartitionCount => directory.View.Ring.PartitionCount;

    private static RedisCommandException Incomplete => new("TRYAGAIN Some keys have no reachable copy, so the list would be incomplete.");

    public static RedisCommandException OutOfMemory()
    {
        RedisLimits.Count("memory");
        return new RedisCommandException("OOM This node is short of memory. Delete keys, or add memory or nodes.");
    }

    /// <summary>Gives each call its reply. The calls of one key are one request, which keeps their order. Different keys run at the same time.</summary>
    /// <returns>The fewest disks that a write has reached; null if there was no write.</returns>
    public async ValueTask<int?> RunAsync(string bucket, List<CommandPlan> plans)
    {
        if (plans is [{ Calls: [var only] }]) return await RunKeyAsync(bucket, [only]);
        var byKey = new Dictionary<string, List<KeyCall>>(plans.Count, StringComparer.Ordinal);
        foreach (var call in plans.SelectMany(plan => plan.Calls)) (CollectionsMarshal.GetValueRefOrAddDefault(byKey, call.Key, out _) ??= []).Add(call);
        var copies = new List<int?>(byKey.Count);
        foreach (var keys in byKey.Values.Chunk(RedisLimits.BatchCommandsMax)) copies.AddRange(await Task.WhenAll(Array.ConvertAll(keys, calls => RunKeyAsync(bucket, calls, holdsReplies: copies.Count > 0))));
        return copies.Min();
    }

    /// <summary>The keys in a partition. One that was just deleted may be among them.</summary>
    public async Task<List<ReadOnlyMemory<byte>>> ListAsync(string bucket, int partition, CancellationToken cancel)
    {
        var keys = new List<ReadOnlyMemory<byte>>();
        if (!Status.IsReady) throw Incomplete;
        await foreach (var part in store.KeysInAsync(BucketType.Redis.Name, bucket, partition, cancel))
        {
            keys.AddRange((part ?? throw Incomplete).Select(name => RedisText.FromStored(Encoding.UTF8.GetBytes(name))));
        }

        return keys;
    }

    public async Task<IReadOnlyList<string>> DatabasesAsync(CancellationToken cancel) => (Status.IsReady ? await store.BucketsAsync(BucketType.Redis.Name, cancel) : null) ?? throw Incomplete;

    private static string ErrorOf(WriteReply reply, bool onlyReads) => reply switch
    {
        WriteReply.Refused refused => $"ERR {refused.Error.Sentence}",
        WriteReply.Unavailable unavailable => $"TRYAGAIN {unavailable.Sentence}",
        WriteReply.Unsatisfied unmet => onlyReads ? $"TRYAGAIN {unmet.Sentence}" : $"UNCERTAIN The command may have taken effect: {unmet.Sentence}",
        _ => throw new UnreachableException(reply.GetType().Name),
    };

    /// <summary>Runs the calls of one key. If the client <paramref name="holdsReplies"/> of earlier requests, reads need free memory too.</summary>
    private async Task<int?> RunKeyAsync(string bucket, List<KeyCall> calls, bool holdsReplies = false)
    {
        var (onlyReads, startedAt) = (calls.TrueForAll(call => call.Use == KeyUse.Read), clock.GetTimestamp());
        int? copies = null;
        try
        {
            while (true)
            {
                if (!memory.Has(0) && calls.Exists(call => call.Grows || (holdsReplies && onlyReads))) throw OutOfMemory();
                var type = directory.Find(BucketType.Redis.Name) ?? await CreateTypeAsync();
                var reply = type is null ? new WriteReply.Unavailable("This node is starting.", RetryPause)
                    : await new OnLoop<WriteReply>(store.WriteAsync(CommandOf(type, bucket, calls, onlyReads)), options.AnswersOnLoop);
                if (reply is WriteReply.Written { Replies: { } replies } written)
                {
                    for (var i = 0; i < replies.Count; i++) (calls[i].Reply, calls[i].HasRun) = (replies[i], true);
                    if (!onlyReads) copies = Math.Min(copies ?? written.Copies, written.Copies);
                    if (replies.Count == calls.Count) return copies;
                    (calls, holdsReplies, startedAt) = (calls[replies.Count..], true, clock.GetTimestamp());
                    continue;
                }

                // Redis clients do not retry. After this reply nothing was applied, so the node does it for them.
                if (reply is not WriteReply.Unavailable || clock.GetElapsedTime(startedAt) > options.TimeoutDefault) throw new RedisCommandException(ErrorOf(reply, onlyReads));
                await Task.Delay(RetryPause, clock);
            }
        }
        catch (RedisCommandException error)
        {
            foreach (var call in calls) call.Reply = new RedisReply.Failure(error.Message);
            return onlyReads ? null : 0;
        }
    }

    private WriteCommand CommandOf(BucketType type, string bucket, List<KeyCall> calls, bool onlyReads)
    {
        if (!type.IsRedis) throw new RedisCommandException("ERR This cluster has a bucket type 'redis' for other data. Redis clients need it to have the data type map and the property ttl.");
        if (!Key.TryCreate(type.Name, bucket, calls[0].Key, out var key, out var badKey)) throw new RedisCommandException($"ERR {badKey}");
        var (quorums, errors) = (directory.PropertiesOf(type, bucket).Quorums, new List<QuorumError>());
        if (!ReadQuorum.TryResolve(type.N, QuorumParameters.None, quorums, errors, out var read) || !WriteQuorum.TryResolve(type.N, QuorumParameters.None, quorums, errors, out var write))
            throw new RedisCommandException($"ERR {errors[0].Sentence}");
        var operation = new Operation.RunCommands(calls.ConvertAll(call => call.Words), onlyReads, read.R, (ulong)Random.Shared.NextInt64(), calls[0].IsInTransaction);
        return new WriteCommand(key, DataType.Map, operation, onlyReads ? write with { Pw = 0, NodeConfirms = 0 } : write)
        {
            Timeout = options.TimeoutDefault,
            TimeToLive = new TimeToLive(type.Properties.TimeToLive!.Value),
        };
    }

    /// <summary>The type is not built in, because it must not exist while a node of version 0.1 is a member. Returns null while the node starts.</summary>
    private async Task<BucketType?> CreateTypeAsync()
    {
        if (!Status.IsReady) return null;
        Task creation;
        lock (_gate) creation = _creation is { IsCompleted: false } ? _creation : _creation = PutAsync();
        await creation;
        return directory.Find(BucketType.Redis.Name);

        async Task PutAsync()
        {
            if (directory.Find(BucketType.Redis.Name) is not null) return;
            var reply = await directory.PutTypeAsync(BucketType.Redis, CancellationToken.None);
            if (reply.Refusal is { } refusal && directory.Find(BucketType.Redis.Name) is null) throw new RedisCommandException($"TRYAGAIN {refusal}");
        }
    }
}
