using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>Sends Redis commands for an atomic bucket again if their outcome is unknown, such as when the proposer has died.</summary>
/// <remarks>
/// Redis clients have no idempotency keys, and many workers exit at an error. So this node gives each request a <see cref="RequestId"/>,
/// with which it takes effect once. Each attempt is a request of its own, so that a late answer to an earlier one counts for nothing.
/// </remarks>
internal sealed class Repeats(ShardContext shard, KeyRequests requests) : ShardPart, IHasRequests
{
    // A last attempt needs some time for its vote.
    private static readonly TimeSpan AttemptTimeMin = TimeSpan.FromMilliseconds(100);

    private readonly Stack<ulong> _freeSessions = [];
    private readonly Queue<Attempts> _due = [];

    public override bool IsBusy => _due.Count > 0;

    public int RequestCount => _due.Count;

    public void Begin(IReply<WriteReply> client, WriteCommand command, ReplicaAddress address, IWriteTrace? trace)
    {
        var session = _freeSessions.TryPop(out var free) ? free : shard.Random();
        var id = new RequestId(session, shard.NextNumber(), IsRepeat: false);
        Begin(new Attempts(this, client, command, address, id, shard.Now + command.Timeout), trace);
    }

    public override void Tick()
    {
        for (var left = _due.Count; left > 0; left--) Begin(_due.Dequeue(), trace: null);
    }

    private void Begin(Attempts attempts, IWriteTrace? trace)
    {
        var id = attempts.Id with { IsRepeat = attempts.Doubt is not null };
        var operation = (Operation.RunInBucket)attempts.Command.Operation with { Id = id };
        var timeout = KeyRequest.AtLeastTimeoutMin(attempts.EndsAt - shard.Now);
        requests.Begin(attempts, attempts.Command with { Operation = operation, Timeout = timeout }, attempts.Address, trace);
    }

    private void Ended(Attempts attempts, WriteReply reply)
    {
        attempts.Doubt ??= reply as WriteReply.Unsatisfied is { IsUnapplied: false } ? reply : null;
        var isDecided = reply is WriteReply.Written or WriteReply.Refused { Error.Problem: OperationProblem.TooLarge };
        var isUnknown = attempts.Doubt is not null && !isDecided;
        if (isUnknown && shard.Now + AttemptTimeMin < attempts.EndsAt)
        {
            _due.Enqueue(attempts);
            return;
        }

        _freeSessions.Push(attempts.Id.Session);
        attempts.Client.Send(isUnknown ? attempts.Doubt! : reply);
    }

    private sealed record Attempts(
        Repeats Owner, IReply<WriteReply> Client, WriteCommand Command, ReplicaAddress Address, RequestId Id, TimeSpan EndsAt)
        : IReply<WriteReply>
    {
        /// <summary>The reply to the first attempt that may have taken effect; null if there is none.</summary>
        public WriteReply? Doubt { get; set; }

        public void Send(WriteReply reply) => Owner.Ended(this, reply);
    }
}
