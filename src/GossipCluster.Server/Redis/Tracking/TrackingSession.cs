using System.Globalization;
using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>A connection while it has tracking on. It tells the <see cref="Tracker"/> of its requests and replies.</summary>
/// <remarks>
/// A call goes through <see cref="Add"/>, <see cref="Prepare"/>, <see cref="NoteDone"/> and <see cref="Reply"/>. Only
/// <see cref="Deliver"/> is for other threads. The lock of the output is taken before that of the hub, and never two of outputs.
/// </remarks>
internal sealed class TrackingSession(RedisConnection client, TrackingHub hub)
{
    /// <summary>For all clients of a node together, because each changed key is compared with every prefix.</summary>
    public const int NodePrefixesMax = 1000;

    private readonly TrackingClient _cache = new();

    // The calls of the command whose reply comes next.
    private readonly List<TrackedCall> _done = [];
    private string? _callerId;
    private bool _followsClientCommand;
    private bool _invalidatesAfterReply;
    private bool _isInBatch;

    // With NOLOOP: a write runs, so it is not known yet which of the waiting invalidations it has caused.
    private volatile bool _isHeld;

    public TrackingOptions Options { get; private set; } = new();

    public InvalidationSender Sender { get; } = new(client);

    public IReadOnlyCollection<string> Prefixes => _cache.Prefixes;

    /// <summary>True from CLIENT CACHING to the end of the next command or transaction.</summary>
    public bool HasOpted { get; set; }

    private bool IsCaching => Options.OptsIn ? HasOpted : !(Options.OptsOut && HasOpted);

    /// <summary>Replaces the options. As in Redis, the prefixes are added to the earlier ones.</summary>
    public void Use(TrackingOptions options)
    {
        var added = options is { Broadcasts: true, Prefixes: [] } ? [string.Empty] : options.Prefixes;
        lock (hub.Gate)
        {
            var all = hub.Tracker.Prefixes;
            RedisLimits.Check(all.Count + added.Count(prefix => !all.Contains(prefix)), NodePrefixesMax, "tracked prefixes on this node");

            Options = options;
            Sender.IsBroken = false;
            _cache.IgnoresOwnWrites = options.IgnoresOwnWrites;
            _cache.Redirects = options.Redirect != 0;
            UseCaller();
            hub.Add(_cache, this);
            foreach (var prefix in added) all.Add(_cache, prefix);
        }
    }

    public void End() => hub.Remove(_cache);

    public void InvalidateAfterReply() => _invalidatesAfterReply = true;

    /// <summary>A command has arrived. CLIENT CACHING outlasts other CLIENT commands, and applies to a whole transaction.</summary>
    public void NoteCommand(ReadOnlyMemory<byte>[] words)
    {
        if (!_followsClientCommand && client.Transaction is null) HasOpted = false;
        _followsClientCommand = words is [var name, ..] && Ascii.EqualsIgnoreCase(name.Span, "CLIENT");
    }

    /// <summary>The last command adds a plan to the batch.</summary>
    public void Add(CommandPlan plan)
    {
        var isStep = client.LastCommand is { Run: not null, Name: not "EXEC" and var name }
            && !(BucketCommand.All.TryGetValue(name, out var command) && Footprint.IsRead(name, command.Use));
        foreach (var call in plan.Calls) call.Tracking = new TrackedCall { IsStep = isStep, IsCached = IsCaching && !isStep };
    }

    /// <summary>These groups are sent next.</summary>
    public void Prepare(string bucket, KeyGroup[] groups)
    {
        _isInBatch = true;
        if (Options.IgnoresOwnWrites && !Array.TrueForAll(groups, group => group.OnlyReads)) _isHeld = true;

        foreach (var group in groups)
        {
            var request = hub.Begin(_cache, bucket, group);
            for (var (call, place) = (group.First, 0); call is not null; call = call.Next, place++)
            {
                call.Tracking!.Request = request;
                call.Tracking.Place = place;
            }
        }
    }

    /// <summary>All calls of a plan have ended.</summary>
    public void NoteDone(CommandPlan plan)
    {
        _invalidatesAfterReply |= Array.Exists(plan.Calls, IsUncertain);
        _done.AddRange(plan.Calls.Where(call => call.HasRun).Select(call => call.Tracking!));
        if (_done is not [{ IsStep: true }, ..]) return;

        AnswerDone();
        hub.Deliver();
    }

    /// <summary>Adds a reply and the invalidations that it causes, so that the client gets them at once.</summary>
    /// <param name="reply">Null if the client wants none.</param>
    public void Reply(RedisReply? reply)
    {
        using (client.Output.AddTogether())
        {
            if (reply is not null) client.Output.Add(reply);
            AnswerDone();
            if (Options.Redirect == 0 && Take() is { } invalidation) Sender.Add(invalidation, Options);
        }

        hub.Deliver();
        Release();
    }

    public void EndBatch()
    {
        _isInBatch = false;
        Release();
    }

    /// <summary>Sends the invalidations that wait.</summary>
    public void Deliver()
    {
        var options = Options;
        Invalidation? invalidation;
        ReplyBuffer? output = null;

        // Otherwise the reply to a write could pass an invalidation that was taken, and is not in the output yet.
        using (client.Output.AddTogether())
        {
            invalidation = Take();
            if (invalidation is null) return;
            if (options.Redirect == 0) output = Sender.Add(invalidation, options);
        }

        // The replies so far go first.
        if (output is null) client.Output.Flush();
        Sender.Flush(output ?? Sender.Add(invalidation, options));
    }

    private static bool IsUncertain(KeyCall call) =>
        call is { HasRun: false, Reply: RedisReply.Failure error } && error.Text.StartsWith("UNCERTAIN", StringComparison.Ordinal);

    private Invalidation? Take()
    {
        lock (hub.Gate) return _isHeld && !_cache.HasUrgent ? null : hub.Tracker.Take(_cache);
    }

    private void Release()
    {
        if (!_isHeld || _isInBatch || _done.Count > 0) return;

        _isHeld = false;
        Deliver();
    }

    private void AnswerDone()
    {
        // CLIENT CACHING in a transaction runs after the commands on keys, and then applies to all of them.
        var hasOptedInLate = client.LastCommand?.Name == "EXEC" && IsCaching;
        lock (hub.Gate)
        {
            foreach (var call in _done) hub.Tracker.Answer(call.Request!, call.Place, call.IsCached || hasOptedInLate, hub.Now);
            if (client.Caller?.Id != _callerId)
            {
                UseCaller();
                _invalidatesAfterReply = true;
            }

            if (_invalidatesAfterReply) hub.Tracker.InvalidateAll(_cache);
        }

        _invalidatesAfterReply = false;
        _done.Clear();
        if (_done.Capacity > RedisLimits.BatchCommandsMax) _done.Capacity = 0;
    }

    private void UseCaller()
    {
        _callerId = client.Caller!.Id;
        _cache.Databases = Enumerable.Range(client.FirstDatabase, Options.Broadcasts ? client.DatabaseCount : 0)
            .Select(number => (IsAtomic: number >= RedisLimits.Databases, Bucket: number.ToString(CultureInfo.InvariantCulture)))
            .Where(database => client.Caller.May(Access.Read, BucketType.Redis.Name, database.Bucket))
            .ToHashSet();
    }
}
