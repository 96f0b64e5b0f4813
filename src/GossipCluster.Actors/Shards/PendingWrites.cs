using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Shards;

/// <summary>A client's write, or its Redis commands on one key.</summary>
internal sealed class PendingWrite(WriteCommand command, ReplicaAddress address) : PendingRequest<WriteReply>(Interrupted(command))
{
    private const string Restarting = "A part of the node is restarting.";

    // Not "unavailable", which promises that nothing was written.
    private static readonly WriteReply InterruptedWrite =
        new WriteReply.Unsatisfied($"{Restarting} The write may have been applied. Try again.");
    private static readonly WriteReply InterruptedRead = new WriteReply.Unavailable($"{Restarting} Try again.", TimeSpan.FromSeconds(1));

    private readonly long _since = Stopwatch.GetTimestamp();
    private readonly ActivityContext _trace = Spans.Here;

    /// <summary>The reply if the shard stops. Redis reads and deciding reads also travel as writes.</summary>
    public static WriteReply Interrupted(WriteCommand command) => command.Operation
        is { IsRead: true } or Operation.Conditional { Inner: null }
        ? InterruptedRead
        : InterruptedWrite;

    public override void Start(Shard shard, Outbox outbox)
    {
        var reply = TimedReply<WriteReply>.Begin(this, outbox.Recorder, ProfiledRequest.Of(command), _since);
        shard.Write(reply, command, address, WriteTrace.Begin(_trace, address, outbox));
    }

    protected override void Answered(WriteReply reply) => StoreMetrics.Ended(reply, Stopwatch.GetElapsedTime(_since), command);
}

/// <summary>Several writes of a client. Each shard gets its part of them in one message.</summary>
internal sealed class PendingWrites(WriteCommand[] commands, Ring ring, ImmutableArray<IActorRef> shards)
    : TaskCompletionSource<WriteReply[]>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private readonly WriteReply[] _replies = new WriteReply[commands.Length];
    private readonly TimeSpan _sentAt = NodeClock.Now;
    private readonly ActivityContext _trace = Spans.Here;
    private int _open = commands.Length;

    public void Send()
    {
        Span<bool> isTold = stackalloc bool[shards.Length];
        for (var i = 0; i < commands.Length; i++)
        {
            var shard = ShardOf(i);
            if (!isTold[shard]) shards[shard].Tell(new Part(this, shard), ActorRefs.NoSender);
            isTold[shard] = true;
        }
    }

    /// <summary>Ends the writes of one shard, or of all.</summary>
    public void Abandon(int? shard = null)
    {
        for (var i = 0; i < commands.Length; i++)
        {
            if (shard is null || shard == ShardOf(i)) Answer(i, PendingWrite.Interrupted(commands[i]), NodeClock.Now);
        }
    }

    private int ShardOf(int index) => ring.PartitionOf(commands[index].Key.PlacementHash) % shards.Length;

    private void Start(int number, Shard shard, Outbox outbox)
    {
        for (var i = 0; i < commands.Length; i++)
        {
            if (ShardOf(i) != number) continue;
            var address = new ReplicaAddress(commands[i].Quorum.N, ring.PartitionOf(commands[i].Key.PlacementHash));
            outbox.Recorder?.Begin(RequestAt(i));
            shard.Write(new Reply(this, i, outbox.Recorder, shard.Clock), commands[i], address, WriteTrace.Begin(_trace, address, outbox));
            shard.RunEffects();
        }
    }

    private ProfiledRequest RequestAt(int index) => ProfiledRequest.Of(commands[index]);

    private void Answer(int index, WriteReply reply, TimeSpan now)
    {
        if (Interlocked.CompareExchange(ref _replies[index], reply, null) is not null) return;
        StoreMetrics.Ended(reply, now - _sentAt, commands[index]);
        if (Interlocked.Decrement(ref _open) == 0) SetResult(_replies);
    }

    private sealed class Part(PendingWrites writes, int number) : IPendingRequest
    {
        public bool IsAnswered => writes.Task.IsCompleted;

        public void Start(Shard shard, Outbox outbox) => writes.Start(number, shard, outbox);

        public void Abandon() => writes.Abandon(number);
    }

    /// <summary>Unlike a <see cref="TimedReply{T}"/>, it adds no object and no reading of the clock to each command.</summary>
    private sealed class Reply(PendingWrites writes, int index, RequestRecorder? recorder, InputClock clock)
        : RequestTimer(clock), IReply<WriteReply>
    {
        public void Send(WriteReply reply)
        {
            var now = NodeClock.Now;
            recorder?.End(writes.RequestAt(index), this, writes._sentAt, now);
            writes.Answer(index, reply, now);
        }
    }
}
