using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>A transaction of Redis commands on an atomic bucket, and what its client knows of it.</summary>
internal sealed class BucketCall(Simulation world, string commands) : IReply<WriteReply>
{
    public static readonly Key Bucket = Key.OfAtomicBucket("redis", "16");

    /// <summary>The name under which it is in the log; null if it only reads.</summary>
    public string? Name { get; init; }

    /// <inheritdoc cref="RunInBucket.Room"/>
    public long Room { get; init; }

    /// <inheritdoc cref="OnBucket.WaitTime"/>
    public TimeSpan Patience { get; init; }

    /// <inheritdoc cref="OnBucket.Grows"/>
    public bool Grows { get; init; }

    /// <summary>How many primaries must have its changes.</summary>
    public int Pw { get; init; }

    /// <summary>True if an error of a command is a reply like any other.</summary>
    public bool MayFail { get; init; }

    public TimeSpan Start { get; } = world.Now;

    /// <summary>When the client got a result; never if it was refused or stays uncertain.</summary>
    public TimeSpan End { get; private set; } = TimeSpan.MaxValue;

    public WriteReply? Reply { get; private set; }

    public bool IsAnswered => End < TimeSpan.MaxValue;

    public bool IsRefused => Reply is WriteReply.Unavailable or WriteReply.Refused;

    /// <summary>The reply to each command.</summary>
    public string[] Seen { get; private set; } = [];

    public BucketCall SendTo(SimNode node)
    {
        var n = world.Plan.N;
        var majority = (n / 2) + 1;
        var words = commands.Split("; ").Select(command => Operation.Utf8(command.Split(' ')));
        var run = new RunInBucket([.. words], Seed: 1, IsTransaction: true)
        {
            OnlyReads = Name is null, Room = Room, WaitTime = Patience, Grows = Grows,
        };
        var command = new WriteCommand(Bucket, DataType.Map, run, new WriteQuorum(n, majority, majority, Pw, 0))
        {
            Timeout = TimeSpan.FromSeconds(2), TimeToLive = new TimeToLive(TimeToLive.Never), Deciding = Deciding.Always,
        };
        world.Trace($"{node.Name} gets {this}");
        if (node.IsAlive) node.Do(shard => shard.Write(this, command, new ReplicaAddress(n, 0), trace: null));
        else Reply = new WriteReply.Unavailable("The node is down.", TimeSpan.Zero);
        return this;
    }

    public BucketCall Await()
    {
        world.AdvanceUntil(() => Reply is not null);
        return this;
    }

    public void Send(WriteReply reply)
    {
        Check.That(Reply is null, $"{this} is answered twice");
        Reply = reply;
        if (reply is WriteReply.Written { Replies: { } replies })
        {
            End = world.Now;
            Seen = [.. replies.Select(TextOf)];
        }

        world.Trace($"{this} is answered: {(IsAnswered ? string.Join("; ", Seen) : reply.ToString())}");
    }

    public override string ToString() => $"'{commands[..Math.Min(commands.Length, 200)]}' of {Start.TotalMilliseconds:0.0}";

    private string TextOf(RedisReply reply) =>
        MayFail && reply is RedisReply.Failure failure ? failure.Text : string.Join(' ', Call.TextsOf(reply));
}
