using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Node.Security;
using GossipCluster.Redis;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace GossipCluster.Node.Redis;

/// <summary>One client. Runs the commands that have arrived as one batch, sends their replies in order, and then reads again.</summary>
/// <remarks>
/// A SET goes from <see cref="CommandInput"/> into the <see cref="Redis.Batch"/> as a <see cref="KeyCall"/>. The calls of each key become
/// a <see cref="KeyGroup"/>, and <see cref="Keyspace"/> passes all of them to the store. The reply goes into <see cref="Output"/>.
/// At the second port, <paramref name="firstDatabase"/> is the first atomic database. The client calls it 0.
/// </remarks>
internal sealed class RedisConnection(RedisListener server, ConnectionContext connection, long id, int firstDatabase) : IRequestSource
{
    // Larger replies are not encoded on an event loop.
    private const int LargeReplyBytes = 64 << 10;

    private static readonly RedisReply Queued = new RedisReply.Status("QUEUED");

    private readonly CommandInput _input = new(connection.Transport.Input, server.Memory, server.Clock, server.Stopping);
    private RedisCommand? _lastCommand;
    private CommandTotals? _totals;
    private Subscriber? _subscriber;
    private Queue<Publication>? _unpublished;
    private long _heldBytes;

    // After LOADING, redis-py and go-redis repeat a whole pipeline. So this changes only between pipelines, and never back.
    private bool _isLoading = true;

    public RedisListener Server => server;

    public long Id => id;

    public IPAddress? Address => (connection.RemoteEndPoint as IPEndPoint)?.Address;

    public ReplyBuffer Output { get; } = new(connection, server.Memory, server.Clock);

    public Subscriber Subscriber => _subscriber ??= new Subscriber(this);

    /// <summary>Unlike <see cref="Subscriber"/>, it is for any thread.</summary>
    public int SubscriptionCount => _subscriber?.Count ?? 0;

    /// <summary>Null until the client has sent a valid token.</summary>
    public Caller? Caller { get; set; } = server.Tokens.AreRequired ? null : Caller.Anybody;

    /// <summary>The token of <see cref="Caller"/>, for questions to other nodes; null if none is needed.</summary>
    public string? Token { get; set; }

    public ReadOnlyMemory<byte>? Name { get; set; }

    public string? ClientAddress => connection.RemoteEndPoint?.ToString();

    public string ClientName => Name is { } name ? Encoding.ASCII.GetString(name.Span) : Caller?.Name ?? string.Empty;

    /// <summary>The name and the version of the client's library, if it has sent them.</summary>
    public (string Name, string Version) Library { get; set; } = (string.Empty, string.Empty);

    public ConnectionContext Context => connection;

    public long OpenedAt { get; } = server.Clock.GetTimestamp();

    /// <summary>When the client last sent something.</summary>
    public long ActiveAt { get; private set; } = server.Clock.GetTimestamp();

    public RedisCommand? LastCommand => _lastCommand;

    /// <summary>The full name of <see cref="LastCommand"/>, such as <c>client|list</c>; null if it has no subcommands.</summary>
    public string? LastSubcommand { get; private set; }

    /// <summary>True while a blocking command waits.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>That of the last blocking command.</summary>
    public BlockTimeout? BlockTimeout { get; set; }

    public ReplySwitch Replies { get; } = new();

    /// <summary>The number that the operating system has for the socket.</summary>
    public long Descriptor { get; } = connection.Features.Get<IConnectionSocketFeature>()?.Socket.Handle ?? -1;

    /// <summary>Since when the client has to send a token.</summary>
    public long AnonymousSince { get; set; } = server.Clock.GetTimestamp();

    /// <summary>The number that this node uses for the client's database 0.</summary>
    public int FirstDatabase => firstDatabase;

    /// <summary>How many databases the client can select.</summary>
    public int DatabaseCount => (2 * RedisLimits.Databases) - firstDatabase;

    /// <summary>The selected database, as the client numbers it.</summary>
    public int Database { get; private set; }

    /// <summary>The bucket of the selected database.</summary>
    public string Bucket { get; private set; } = firstDatabase.ToString(CultureInfo.InvariantCulture);

    public bool IsAtomic => firstDatabase + Database >= RedisLimits.Databases;

    /// <summary>The bucket type of the selected database.</summary>
    public string TypeName => IsAtomic ? BucketType.RedisAtomic.Name : BucketType.Redis.Name;

    /// <summary>Keys of atomic databases are never evicted. Job queues check that.</summary>
    public string EvictionPolicy => IsAtomic ? "noeviction" : server.Keyspace.EvictionPolicy;

    /// <summary>Not null between MULTI and EXEC.</summary>
    public Transaction? Transaction { get; set; }

    public Watch? Watched { get; set; }

    /// <summary>Not null while CLIENT TRACKING is on.</summary>
    public TrackingSession? Tracking
    {
        get;
        set => field = Batch.Tracking = value;
    }

    /// <inheritdoc cref="CommandInput.HasMore"/>
    public bool HasMoreInput => _input.HasMore;

    /// <summary>Cancelled when the client has closed the connection.</summary>
    public CancellationToken Closed => connection.ConnectionClosed;

    public Batch Batch => field ??= new Batch(server, Output) { Source = this };

    public bool HasQuit { get; set; }

    /// <summary>True if the client could not tell a reply from a message.</summary>
    public bool OnlyListens => !Output.IsResp3 && Subscriber.Count > 0;

    public async Task RunAsync()
    {
        for (var isNewPipeline = true; !HasQuit;)
        {
            var unfinished = _input.HeldBytes + (Transaction?.Bytes ?? 0);
            _input.Take(unfinished > RedisMemory.SmallBytes ? await WaitWithAsync(unfinished) : await _input.WaitAsync());
            if (isNewPipeline) BeginPipeline();
            while (Next() is { } words) await TakeAsync(words);
            await RunBatchAsync(isFollowed: false);
            isNewPipeline = !_input.HasMore;
            Batch.Counts.MoveTo(server.Statistics.Counts);
            Output.Flush();

            // If the node reads its disk again for a long time, a client changes to another node only when it loses the connection.
            HasQuit |= _input.HasEnded || Output.IsClosed || server.Stopping.IsCancellationRequested
                || (isNewPipeline && Batch.Deadline.IsLate && !server.Keyspace.Status.IsReady);
        }
    }

    /// <summary>Sends the last replies, and releases what the connection has reserved.</summary>
    public async Task EndAsync()
    {
        TrackingCommands.TurnOff(this);
        Batch.End();
        server.Memory.TryHold(ref _heldBytes, 0);
        await Output.DrainAsync();
        await _input.EndAsync();
    }

    public void Select(int database)
    {
        Database = database;
        Bucket = (firstDatabase + database).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Throws unless the client has a permission. An empty bucket stands for all databases.</summary>
    public void Require(Access access, string bucket, Caller? caller = null)
    {
        var type = access == Access.Admin ? string.Empty : BucketType.Redis.Name;
        if (AccessRequirement.MissingOf(caller ?? Caller!, access, type, bucket) is not { } missing) return;
        server.Audit.Refused(Address, Caller, "Redis", "command", $"needs {missing}");
        throw new RedisCommandException($"NOPERM The access token does not allow this. It needs the permission {missing}.");
    }

    /// <summary>Runs one step of a command that runs alone, and so has the batch to itself.</summary>
    public async Task<RedisReply> RunAsync(CommandPlan plan, string? bucket = null)
    {
        bucket ??= Bucket;
        plan = Admit(plan, bucket);
        Batch.Add(plan);
        await Batch.BeginAsync(bucket);
        await Batch.NextAsync(bucket);
        await Task.Yield();
        var reply = plan.Reply();
        Batch.End();
        return reply is RedisReply.Failure failure ? throw new RedisCommandException(failure.Text) : reply;
    }

    /// <summary>Runs a command that runs alone. An error becomes its reply.</summary>
    public async ValueTask<RedisReply?> ReplyOfAsync(RedisCommand command, Arguments args)
    {
        try
        {
            command.Admit?.Invoke(this);
            return await command.Run!(this, args);
        }
        catch (RedisCommandException error)
        {
            return Refuse(args, error);
        }
    }

    /// <summary>Takes a message of a script, which has checked its size and the permission.</summary>
    public void PublishBeforeReply(Publication message) => (_unpublished ??= []).Enqueue(message);

    /// <summary>A client that stops in a large command or transaction is disconnected when others need its memory.</summary>
    private async ValueTask<ReadResult> WaitWithAsync(long heldBytes)
    {
        using var holder = server.Memory.Clients.Open(Output.Abort);
        holder.Take(heldBytes);
        return await _input.WaitAsync();
    }

    private CommandPlan Admit(CommandPlan plan, string bucket)
    {
        if (plan.Calls.Length > 0) Require(plan.Access, bucket);
        return Watched?.Observe(bucket, plan) ?? plan;
    }

    private RedisReply.Failure Refuse(Arguments args, RedisCommandException error)
    {
        if (Caller is not null) server.Statistics.CountIfUnsupported(args.Name, error.Message);
        return new RedisReply.Failure(error.Message);
    }

    private void BeginPipeline()
    {
        _isLoading &= !server.Keyspace.Status.IsReady;
        Batch.Deadline.Reset();
        ActiveAt = server.Clock.GetTimestamp();
    }

    private ReadOnlyMemory<byte>[]? Next()
    {
        try
        {
            if (HasQuit || Output.IsClosed || server.Stopping.IsCancellationRequested) return null;
            return _input.Next(Caller is null ? RedisLimits.SmallCommandBytesMax : RedisLimits.CommandBytesMax);
        }
        catch (RedisCommandException error)
        {
            Batch.Add(CommandPlan.Of(new RedisReply.Failure(error.Message)));
            HasQuit = true;
            return null;
        }
    }

    /// <summary>If memory is short, large commands are refused, and small ones run in smaller batches.</summary>
    private ValueTask TakeAsync(ReadOnlyMemory<byte>[] words)
    {
        var (args, wasSkipped) = (new Arguments(words), words.Length == 0);
        var fits = !wasSkipped && server.Memory.TryHold(ref _heldBytes, Batch.Bytes + (Transaction?.Bytes ?? 0) + _input.CommandBytes);
        CommandTotals? totals = null;
        Tracking?.NoteCommand(words);
        try
        {
            if (wasSkipped || (!fits && _input.CommandBytes > RedisMemory.SmallBytes)) throw server.Memory.Refusal();
            var command = Find(words[0].Span, args);
            totals = _totals!;
            Check(command, args);
            if (LastSubcommand is { } subcommand) totals = server.Statistics.TotalsOf(subcommand);
            Batch.Counts.AddCommand();
            if (Transaction is null ? command.RunsAlone(args) : command.AlsoRuns.HasFlag(ClientState.InTransaction))
                return RunAloneAsync(command, args, totals);
            if (!fits && Transaction is not null) throw server.Memory.Refusal();
            Transaction?.Add(command, args, _input.CommandBytes);
            var plan = Transaction is null ? Admit(command.PlanOf(this, args), Bucket) : CommandPlan.Of(Queued);
            plan.Totals = totals;
            Batch.Add(plan, Transaction is null ? _input.CommandBytes : 0);
        }
        catch (RedisCommandException error)
        {
            totals?.AddRejected();
            Transaction?.HasFailed = true;
            Batch.Add(CommandPlan.Of(Refuse(args, error)));
        }

        return !fits || Batch.IsFull ? RunBatchAsync(isFollowed: false) : default;
    }

    private RedisCommand Find(ReadOnlySpan<byte> name, Arguments args)
    {
        // After SELECT, which is the same everywhere, the next other command is looked up for the new database.
        if (_lastCommand is not null && Ascii.EqualsIgnoreCase(name, _lastCommand.Name)) return _lastCommand;

        _lastCommand = RedisCommand.Find(args, IsAtomic);
        _totals = server.Statistics.TotalsOf(_lastCommand.Name);
        return _lastCommand;
    }

    /// <summary>Throws unless the client may send this command now.</summary>
    private void Check(RedisCommand command, Arguments args)
    {
        if (args.Left > 0 && command.Name == "EXEC") throw Transaction.AbortForArguments(this);
        args.CheckArity(command.Arity);
        LastSubcommand = command.Subcommands?.Check(args);
        if (_isLoading && !command.AlsoRuns.HasFlag(ClientState.Loading))
            throw new RedisCommandException("LOADING This node is starting. Use another node, or try again in a moment.");
        if (Caller is null && !command.AlsoRuns.HasFlag(ClientState.Anonymous)) throw new RedisCommandException("NOAUTH Authentication required. Use an access token as the password.");
        if (OnlyListens && !command.AlsoRuns.HasFlag(ClientState.Subscribed))
        {
            throw new RedisCommandException($"ERR Can't execute '{LastSubcommand ?? command.Name.ToLowerInvariant()}': "
                + "only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }

        if (Transaction is not null && command is { HasPlan: false, FollowsKeys: false }
            && !command.AlsoRuns.HasFlag(ClientState.InTransaction))
            throw Transaction.Refusal(command.Name);
    }

    private async ValueTask RunAloneAsync(RedisCommand command, Arguments args, CommandTotals totals)
    {
        await RunBatchAsync(isFollowed: true);
        var startedAt = server.Clock.GetTimestamp();
        var earlierTimeout = BlockTimeout;
        var isListing = Listings.Include(command);
        if (isListing) Batch.Source = null;
        var reply = await ReplyOfAsync(command, args);
        Batch.Source = this;

        // The client of a blocking command wants it to take long.
        var took = BlockTimeout == earlierTimeout ? server.Clock.GetElapsedTime(startedAt) : TimeSpan.Zero;
        totals.Add(calls: 1, took);
        if (reply is RedisReply.Failure) totals.AddFailed();
        if (isListing) Listings.Record(this, command, took);

        if (reply is not null) await ReplyAsync(reply, isFollowed: false);
        else _ = Replies.Pass();
        if (Output.IsFull || Caller is null) await Output.DrainAsync();
    }

    /// <param name="isFollowed">True if a command that is not in the batch was read already.</param>
    private async ValueTask RunBatchAsync(bool isFollowed)
    {
        if (Batch.Count > 0)
        {
            var startedAt = server.Clock.GetTimestamp();
            await Batch.BeginAsync(Bucket);
            var timeOfEach = server.Clock.GetElapsedTime(startedAt) / Batch.Count;
            while (Batch.Count > 0)
            {
                var plan = await Batch.NextAsync(Bucket);
                if (plan.Calls is [_, _, ..] or [{ Reply.Size: > LargeReplyBytes }]) await Task.Yield();
                var reply = plan.Reply();
                if (plan.Totals is { } totals) Batch.Counts.AddCall(totals, timeOfEach, reply);
                await ReplyAsync(reply, isFollowed || Batch.Count > 0);
            }

            Batch.End();
        }

        if (!isFollowed) server.Memory.TryHold(ref _heldBytes, Transaction?.Bytes ?? 0);
    }

    private async ValueTask ReplyAsync(RedisReply reply, bool isFollowed)
    {
        if (reply is RedisReply.Failure && (isFollowed || _input.HasMore)) reply = CommandPlan.WithoutRetry(reply);
        if (reply is RedisReply.Failure error) server.Statistics.CountError(error.Text);
        if (reply.Size > LargeReplyBytes || _unpublished?.Count > 0) await Task.Yield();
        while (_unpublished?.TryDequeue(out var message) == true) await server.Channels.PublishAsync(message);
        if (Tracking is { } tracking) tracking.Reply(Replies.Pass() ? reply : null);
        else if (Replies.Pass()) Output.Add(reply);
        if (Output.IsFull || Caller is null) await Output.DrainAsync();
    }
}
