using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using GossipCluster.Simulation.Tests.Atomic;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Tracking;

/// <summary>A pipeline of a tracking client, such as <c>GET k; SET k 1</c>. In a plain database, all its commands have one key.</summary>
internal sealed class CachedCall(Simulation world, string pipeline) : IReply<WriteReply>
{
    private readonly string[][] _commands = [.. pipeline.Split("; ").Select(command => command.Split(' '))];
    private Action<RedisReplies>? _answer;

    public int R { get; init; } = 1;

    public int W { get; init; } = world.Plan.W;

    public bool Decides { get; init; }

    /// <summary>The time between the reply of the shard and that to the client.</summary>
    public TimeSpan Delay { get; init; }

    public WriteReply? Reply { get; private set; }

    /// <summary>The first reply; null if there is none.</summary>
    public string? Text => Reply is WriteReply.Written { Replies: [not RedisReply.Failure and var first, ..] } ? TextOf(first) : null;

    public void SendFor(TrackingNode node, SimCache cache, SimNode? replica = null)
    {
        var request = node.Tracker.Begin(cache.Client, world.Plan.HasAtomicBucket, partition: 0);
        var before = cache.Values.GetValueOrDefault(_commands[0][1]);
        _answer = replies =>
        {
            request.Footprint = replies.Footprint!;
            foreach (var (place, reply) in replies.Items.Index())
            {
                if (_commands[place] is ["GET" or "SCARD", var key] && reply is not RedisReply.Failure)
                    cache.Values[key] = new(TextOf(reply));
                node.Tracker.Answer(request, place, isCached: true, world.Now);
                node.Deliver();
            }

            if (_commands is not [["SET", var written, _]] || Text is null || before is null || !node.IsConnected) return;

            var isDropped = !ReferenceEquals(cache.Values.GetValueOrDefault(written), before);
            world.Checks.That(CachingClients.SeeOwnWrites, isDropped, $"{CachingClients.Stale} after its own '{pipeline}'");
        };
        SendTo(replica ?? node.Node);
    }

    public CachedCall SendTo(SimNode node)
    {
        var isAtomic = world.Plan.HasAtomicBucket;
        var onlyReads = Array.TrueForAll(_commands, words => words[0] is "GET" or "SCARD");
        var sent = _commands.Select(words => Operation.Utf8(isAtomic ? words : [words[0], .. words[2..]]));
        Operation run = isAtomic
            ? new RunInBucket([.. sent], Seed: 1, IsTransaction: false) { OnlyReads = onlyReads, WantsFootprint = true }
            : new RunCommands([.. sent], onlyReads, R, Seed: 1) { WantsFootprint = true };
        var key = isAtomic ? BucketCall.Bucket : Key.Of("redis", "0", _commands[0][1]);
        var command = new WriteCommand(key, DataType.Map, run, new WriteQuorum(world.Plan.N, W, W, 0, 0))
        {
            Timeout = TimeSpan.FromSeconds(2),
            TimeToLive = new TimeToLive(TimeToLive.Never),
            Deciding = isAtomic || Decides ? Deciding.Always : Deciding.Never,
        };

        world.Trace($"{node.Name} gets '{pipeline}'");
        node.Do(shard => shard.Write(this, command, new ReplicaAddress(world.Plan.N, 0), trace: null));
        return this;
    }

    public void Send(WriteReply reply)
    {
        Reply = reply;
        if (reply is not WriteReply.Written { Result: RedisReplies replies }) return;

        world.Trace($"'{pipeline}' is answered: {Text} at {replies.Footprint!.Clock}");
        if (_answer is { } answer) world.After(Delay, () => answer(replies));
    }

    private static string TextOf(RedisReply reply) => string.Join(' ', Call.TextsOf(reply));
}
