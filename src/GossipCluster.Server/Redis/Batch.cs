using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The commands that a connection has read and not answered. It reserves memory for replies before it asks for them.</summary>
/// <remarks>
/// First all commands run at once, each with a little room for its reply. A command that needs more reports its size, and it runs
/// again when its reply is next and the memory is free. The later commands of its key wait with it.
/// </remarks>
internal sealed class Batch(RedisListener server, ReplyBuffer output)
{
    // Enough for a number or a short value.
    private const int RoomMin = 256;

    // Commands that run again do so together, up to this size.
    private const int RoundBytesMax = 4 << 20;

    private readonly Queue<CommandPlan> _plans = [];
    private long _lent;
    private ReplyMemory.Reservation? _reserved;

    // The last decision was refused. Further ones do not wait for a majority, because plain commands would wait behind them.
    private bool _lacksMajority;

    public ReplyDeadline Deadline { get; } = new(server.TimeoutDefault, server.Clock);

    /// <summary>The fewest disks that a write has reached since the last WAIT; null if there was no write.</summary>
    public int? FewestCopies { get; set; }

    public CommandCounts Counts { get; } = new();

    /// <summary>The client; null during one of the <see cref="Listings"/>.</summary>
    public IRequestSource? Source { get; set; }

    /// <inheritdoc cref="RedisConnection.Tracking"/>
    public TrackingSession? Tracking { get; set; }

    public int Count => _plans.Count;

    /// <summary>The size of the commands.</summary>
    public long Bytes { get; private set; }

    public bool IsFull => Count >= RedisLimits.BatchCommandsMax || Bytes >= RedisLimits.BatchBytesMax;

    public void Add(CommandPlan plan, long bytes = 0)
    {
        Tracking?.Add(plan);
        _plans.Enqueue(plan);
        Bytes += bytes;
    }

    /// <summary>Runs all commands that need little room. Then call <see cref="NextAsync"/> for each, and <see cref="End"/>.</summary>
    public ValueTask BeginAsync(string bucket)
    {
        var calls = new List<KeyCall>(Count);
        foreach (var plan in _plans) calls.AddRange(plan.Calls.AsSpan());
        if (calls.Count(call => call.NeedsRoom) is > 0 and var count)
        {
            _lent = server.Memory.Lend();
            var room = Math.Max(RoomMin, Math.Clamp(_lent, ReplyMemory.SmallBytes, RedisLimits.ReplyBytesMax) / count);
            foreach (var call in calls) call.Room = call.NeedsRoom ? room : 0;
        }

        return RunAsync(bucket, calls, waited: TimeSpan.Zero);
    }

    /// <summary>Runs what is left of the first command, and removes it.</summary>
    public async ValueTask<CommandPlan> NextAsync(string bucket)
    {
        var first = _plans.Peek();
        while (Array.Exists(first.Calls, call => !call.IsDone))
        {
            var bytes = first.Calls.Sum(call => call.IsDone ? call.Reply.Size : call.Needed);
            var isTooLarge = bytes > Math.Max(RedisLimits.ReplyBytesMax, server.Memory.Replies.BytesMax);
            if (isTooLarge && (first.Access == Access.Read || first.HasSeveralKeys)) Fail(first, CommandPlan.TooLarge());
            else await RunAgainAsync(bucket, first, CallsOfRound());
        }

        foreach (var call in first.Calls)
        {
            if (call.Use != KeyUse.Read) FewestCopies = Math.Min(call.Copies, FewestCopies ?? int.MaxValue);
            else Counts.AddRead(call.Reply);
            if (call.Reply is RedisReply.Failure failure)
                server.Statistics.CountIfUnsupported(new Arguments(call.Words).Name, failure.Text);
        }

        Tracking?.NoteDone(first);
        return _plans.Dequeue();
    }

    /// <summary>All replies of the batch are in the output.</summary>
    public void End()
    {
        server.Memory.Return(_lent);
        (_lent, Bytes) = (0, 0);
        Counts.MoveTo(server.Statistics.Counts);
        Tracking?.EndBatch();
        ReleaseWhenSent();
    }

    private async ValueTask RunAsync(string bucket, List<KeyCall> calls, TimeSpan waited)
    {
        var all = KeyGroup.ByKey(calls);
        for (var from = 0; from < all.Length; from += RedisLimits.BatchCommandsMax)
        {
            var count = Math.Min(all.Length - from, RedisLimits.BatchCommandsMax);
            var groups = count == all.Length ? all : all[from..(from + count)];
            var (startedAt, timeout) = (server.Clock.GetTimestamp(), Deadline.Left - waited);
            bool? isRefused = null;
            Tracking?.Prepare(bucket, groups);
            if (timeout > TimeSpan.Zero) isRefused = await server.Keyspace.RunAsync(bucket, groups, timeout, !_lacksMajority, Source);
            else Array.ForEach(groups, group => group.Fail("TRYAGAIN An earlier command timed out, so this one did not run."));
            _lacksMajority = isRefused ?? _lacksMajority;
            Deadline.Note(startedAt, timeout, hasFailed: isRefused != true && Array.Exists(groups, group => group.HasFailed));
        }
    }

    /// <summary>The calls that are left of the first command, and of as many further commands as fit.</summary>
    private List<KeyCall> CallsOfRound()
    {
        var (calls, bytes) = (new List<KeyCall>(), 0L);
        foreach (var plan in _plans)
        {
            var left = Array.FindAll(plan.Calls, call => !call.IsDone);
            if ((bytes += left.Sum(call => call.Room)) > RoundBytesMax && calls.Count > 0) break;
            calls.AddRange(left);
        }

        return calls;
    }

    private static void Fail(CommandPlan plan, string error)
    {
        foreach (var call in plan.Calls.Where(call => !call.IsDone)) call.Fail(error);
    }

    private async ValueTask RunAgainAsync(string bucket, CommandPlan first, List<KeyCall> calls)
    {
        var (bytes, startedAt, patience) = (calls.Sum(call => call.Room), server.Clock.GetTimestamp(), Deadline.Left / 2);
        if (bytes > ReplyMemory.SmallBytes && patience > TimeSpan.Zero)
        {
            ReleaseWhenSent();
            _reserved = await server.Memory.Replies.ReserveAheadAsync(bytes, patience, output.Abort);
            if (_reserved is null)
            {
                RedisLimits.Count("memory");
                Fail(first, "OOM This node is sending too many large replies. Try again, or add memory.");
                Deadline.Note(startedAt, patience, hasFailed: true);
                return;
            }
        }

        await RunAsync(bucket, calls, server.Clock.GetElapsedTime(startedAt));
    }

    private void ReleaseWhenSent()
    {
        _reserved?.BeginSending();
        if (_reserved is not null) output.ReleaseWhenSent(_reserved);
        _reserved = null;
    }
}
